#include "runtime/adoption/row_mover.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "base/try.hpp"
#include "runtime/adoption/row_event.hpp"
#include "store/adoption/statements.hpp"

namespace postrider::adoption {
namespace {

/// These bound the keys that one search reads in a backlog.
constexpr std::size_t max_searched_rows = 100 * max_batch_rows;
constexpr std::size_t max_searched_bytes = 4U << 20U;
/// The batch may have failed because its own time was over.
constexpr std::chrono::seconds set_aside_timeout{10};

/// PostgreSQL's codes for RAISE in a trigger of the application, and for a missing large object.
bool is_refusal_of_a_row(const Error& error) {
  return error.origin == "postgres" &&
         (error.native_code == "P0001" || error.native_code == "42704");
}

std::string halted_problem(const EventId& id) {
  return fmt::format(
      "its event {} is a dead letter, for which later events of its aggregate wait. Send it with "
      "`postrider dead retry`, and mark the row as sent.",
      id.value().to_string());
}

}  // namespace

RowMover::RowMover(AdoptionRecord record, Random& random)
    : record_(std::move(record)),
      isolator_({.max_items = max_batch_rows}, random),
      generator_(system_clock(), random) {}

MovedBatch RowMover::move(Database& database, const Clock& clock, Deadline deadline) {
  Attempt attempt{clock.steady()};
  bool is_repeated = false;
  const auto done = database.transact(deadline, [&](const SagaTransaction& open) {
    if (std::exchange(is_repeated, true)) search_ = {};  // The rollback has undone its progress.
    attempt = {clock.steady()};
    Tables tables(open.session());
    return move_in(tables, attempt);
  });
  if (!done) return after_failure(database, attempt, done.error(), clock.steady());
  if (attempt.is_idle) isolator_.on_idle();
  isolator_.on_success(attempt.moved, clock.steady());
  if (table_ && table_->row_security() > RowSecurity::sees_all) {
    attempt.batch.failure = adoption_refused(
        "row level security may keep rows from the relay's user, and they are not sent. " +
            row_security_remedy(*table_),
        ErrorCode::permission_denied);
  }
  return attempt.batch;
}

Result<void> RowMover::move_in(Tables& tables, Attempt& attempt) {
  if (tables.dialect() != SqlDialect::sqlite) {
    if (auto set = tables.run("adoption_limit_waits"); !set) return set.error();
  }
  if (!table_) {
    auto opened = open_adopted_table(tables, record_);
    if (!opened) return opened.error();
    table_ = std::move(opened).value();
  }
  // The turn costs a write, so an idle poll does without. A long search is not worth it without.
  const bool turn_first = looks_far_ || !search_.rows.empty();
  auto turn = turn_first ? take_turn(tables) : Result<bool>(true);
  if (!turn || !*turn) return turn ? Result<void>() : turn.error();
  UnsentRows unsent(tables, *table_);
  const bool looked_far = looks_far_;
  if (auto found = search(unsent, tables.dialect()); !found) return found;
  attempt.is_idle = search_.rows.empty();
  if (attempt.is_idle) return {};
  if (!turn_first) turn = take_turn(tables);
  if (!turn || !*turn) {
    search_ = {};
    return turn ? Result<void>() : turn.error();
  }

  while (!search_.rows.empty() && attempt.chosen.empty()) {
    if (auto chosen = choose_from_front(unsent, attempt); !chosen) return chosen;
  }
  if (attempt.chosen.empty()) {
    const bool is_old = !search_.last_moved_key.empty();
    attempt.batch.is_blocked = !is_old && search_.has_held_rows;
    attempt.batch.more = is_old || (search_.is_cut && !looked_far);
    return {};
  }
  attempt.batch.more = !search_.rows.empty() || search_.is_cut || search_.has_held_rows;
  return move_chosen(tables, unsent, attempt);
}

Result<void> RowMover::search(UnsentRows& unsent, SqlDialect dialect) {
  // If that row is unsent again, the table's keys have started over and name other rows now.
  if (!search_.rows.empty() && !search_.last_moved_key.empty()) {
    const auto reused = unsent.count_unsent({search_.last_moved_key});
    if (!reused) return reused.error();
    if (*reused == 0) return {};
  }
  // SQLite uses keys again by default. On other databases, this statement could wait for a writer.
  if (dialect == SqlDialect::sqlite) {
    if (auto done = unsent.forget_finished_skips(); !done) return done;
  }
  const auto limit = looks_far_ ? max_searched_rows : max_batch_rows;
  auto rows = unsent.find(limit);
  if (!rows) return rows.error();
  search_ = {};
  std::size_t bytes = 0;
  for (auto& row : *rows) {
    if (bytes >= max_searched_bytes) break;
    bytes += row.key.size() + row.skip_key.size();
    search_.rows.push_back(std::move(row));
  }
  search_.is_cut = rows->size() == limit || search_.rows.size() < rows->size();
  looks_far_ = rows->size() >= max_batch_rows;
  return {};
}

Result<bool> RowMover::take_turn(Tables& tables) {
  const auto turn = tables.run("adoption_lock", {{":table", record_.table},
                                                 {":method", method_word(record_.method)},
                                                 {":mapping", record_.stored_mapping()}});
  if (!turn) return turn.error();
  if (turn->rows.empty()) return false;
  if (tables.dialect() == SqlDialect::mariadb) {
    if (auto set = tables.run("adoption_skip_ordering"); !set) return set.error();
  }
  return true;
}

Result<void> RowMover::choose_from_front(UnsentRows& unsent, Attempt& attempt) {
  auto& rows = search_.rows;
  const auto end =
      rows.begin() + static_cast<std::ptrdiff_t>(std::min(max_batch_rows, rows.size()));
  std::vector<UnsentRow> front(std::make_move_iterator(rows.begin()), std::make_move_iterator(end));
  rows.erase(rows.begin(), end);
  if (auto locked = unsent.lock(front); !locked) return locked;

  auto& held = search_.held_aggregates;
  const auto hold = [&](const UnsentRow& row) {
    search_.has_held_rows = true;
    if (!row.ordering_key.empty()) held.insert(row.ordering_key);
  };
  std::vector<UnsentRow*> free_rows;
  std::vector<core::BatchItem> items;
  for (auto& row : front) {
    if (!row.is_unsent) continue;
    if (!row.is_ours || held.contains(row.ordering_key)) {
      hold(row);
      continue;
    }
    free_rows.push_back(&row);
    items.push_back({row.skip_key, row.ordering_key, row.bytes});
  }
  for (const auto at : isolator_.choose(items, attempt.now))
    attempt.chosen.push_back(*std::exchange(free_rows[at], nullptr));
  std::erase(free_rows, nullptr);
  // If none was chosen, the search goes on, and later rows must not overtake these.
  for (auto row = free_rows.rbegin(); row != free_rows.rend(); ++row) {
    if (attempt.chosen.empty()) {
      hold(**row);
    } else {
      rows.push_front({(*row)->key, (*row)->skip_key});
    }
  }
  return {};
}

Result<void> RowMover::move_chosen(Tables& tables, UnsentRows& unsent, Attempt& attempt) {
  std::vector<std::string> keys;
  for (const auto& row : attempt.chosen)
    keys.push_back(row.key);
  auto content = unsent.read(keys);
  if (!content) return content.error();
  std::vector<RowEvent> valid;
  for (const auto& key : keys) {
    auto row = event_of_row(*table_, std::move(content->at(key)));
    if (row) {
      valid.push_back(std::move(row).value());
    } else {
      POSTRIDER_TRY(reject(tables, key, row.error().message, attempt));
    }
  }
  if (valid.empty()) return {};
  keys = POSTRIDER_TRY(write_events(tables, std::move(valid), attempt));
  const std::set<std::string> finished(keys.begin(), keys.end());
  for (const auto& row : attempt.chosen) {
    if (finished.contains(row.key)) attempt.moved.push_back(row.skip_key);
  }
  attempt.batch.moved = std::ssize(keys);
  if (keys.empty()) return {};
  search_.last_moved_key = keys.back();
  return unsent.finish(record_.method, keys);
}

Result<std::vector<std::string>> RowMover::write_events(Tables& tables, std::vector<RowEvent> rows,
                                                        Attempt& attempt) {
  EventIds ids(tables, *table_, record_.method, generator_);
  POSTRIDER_TRY(ids.read(rows));
  const auto* id_column = table_->column("id");
  const bool expects_uuids = !table_->has("version") &&
                             (id_column == nullptr ? table_->has("id") : may_hold_uuid(*id_column));
  std::vector<std::string> keys;
  std::vector<NewEvent> events;
  for (auto& row : rows) {
    const auto first_id = row.event.id.value_or(EventId());
    const auto ruling = POSTRIDER_TRY(ids.settle(row));
    const auto sent_id = row.event.id.value_or(EventId());
    if (ruling == IdRuling::halted) {
      POSTRIDER_TRY(reject(tables, row.key, halted_problem(sent_id), attempt));
      continue;
    }
    if (ruling != IdRuling::unused) {
      attempt.batch.reused_ids.push_back(
          {row.key, ruling, first_id.value().to_string(), sent_id.value().to_string()});
    }
    if (expects_uuids && !row.has_own_id) attempt.batch.key_without_uuid = row.key;
    keys.push_back(std::move(row.key));
    if (ruling != IdRuling::on_its_way) events.push_back(std::move(row.event));
  }
  if (!events.empty()) POSTRIDER_TRY(tables.add(events));
  return keys;
}

Result<void> RowMover::reject(Tables& tables, const std::string& key, const std::string& problem,
                              Attempt& attempt) {
  attempt.batch.invalid.push_back({key, problem});
  return set_aside(tables, *std::ranges::find(attempt.chosen, key, &UnsentRow::key), problem);
}

MovedBatch RowMover::after_failure(Database& database, const Attempt& attempt, Error error,
                                   Instant now) {
  using Ruling = core::BatchIsolator::Ruling;
  table_.reset();
  search_ = {};
  looks_far_ = false;
  MovedBatch batch;
  if (error.code == ErrorCode::busy && error.origin != "sqlite") {
    batch.is_blocked = true;
    batch.lock_timeout = std::move(error);
    return batch;
  }
  if (is_refusal_of_a_row(error)) error.disposition = Disposition::reject;
  std::vector<std::string> ids;
  for (const auto& row : attempt.chosen)
    ids.push_back(row.skip_key);
  auto ruling = isolator_.on_failure(ids, error, now);
  if (ruling == Ruling::set_aside) {
    const auto& row = attempt.chosen.front();
    const auto done = transact(database, Deadline::after(set_aside_timeout), [&](Tables& tables) {
      return set_aside(tables, row, error.message);
    });
    if (done) {
      batch.invalid.push_back({row.key, error.message});
    } else {
      error = done.error();
      ruling = isolator_.on_failure({}, error, now);
    }
  }
  batch.more = ruling != Ruling::wait;
  if (!batch.more) batch.failure = std::move(error);
  return batch;
}

Result<void> RowMover::set_aside(Tables& tables, const UnsentRow& row, const std::string& problem) {
  return tables.execute_queued(
      "adoption_skip_row",
      {{":table", record_.table}, {":key", row.skip_key}, {":problem", problem}});
}

}  // namespace postrider::adoption
