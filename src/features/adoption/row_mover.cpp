#include "features/adoption/row_mover.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "features/adoption/row_event.hpp"
#include "store/adoption/statements.hpp"

namespace postrider::adoption {
namespace {

/// How many rows are searched for one that can be moved, when the first ones are all held.
constexpr std::size_t max_searched_rows = 100 * max_batch_rows;
/// The batch may have failed because its own time was over.
constexpr std::chrono::seconds set_aside_timeout{10};

/// PostgreSQL's codes for RAISE in a trigger of the application, and for a missing large object.
bool is_refusal_of_a_row(const Error& error) {
  return error.origin == "postgres" &&
         (error.native_code == "P0001" || error.native_code == "42704");
}

}  // namespace

RowMover::RowMover(AdoptionRecord record, Random& random)
    : record_(std::move(record)), isolator_({.max_items = max_batch_rows}, random) {}

MovedBatch RowMover::move(SagaStore& database, const Clock& clock, Deadline deadline) {
  Attempt attempt{clock.steady()};
  const auto done = database.transact(deadline, [&](const SagaTransaction& open) {
    attempt = {clock.steady()};
    return move_in(open.session(), attempt);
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

Result<void> RowMover::move_in(SqlSession& session, Attempt& attempt) {
  if (!table_) {
    auto opened = open_adopted_table(session, record_);
    if (!opened) return opened.error();
    table_ = std::move(opened).value();
  }
  UnsentRows unsent(session, *table_);
  // SQLite uses keys again by default. On other databases, this statement could wait for a writer.
  if (session.dialect() == SqlDialect::sqlite) {
    if (auto done = unsent.forget_finished_skips(); !done) return done;
  }
  const auto limit = looks_far_ ? max_searched_rows : max_batch_rows;
  auto rows = unsent.find(limit);
  if (!rows) return rows.error();
  attempt.is_idle = rows->empty();
  if (attempt.is_idle) {
    looks_far_ = false;
    return {};
  }
  const auto turn = take_turn(session);
  if (!turn) return turn.error();
  if (!*turn) return {};

  std::size_t searched = 0;
  while (searched < rows->size() && attempt.chosen.empty()) {
    const auto part =
        std::span(*rows).subspan(searched, std::min(max_batch_rows, rows->size() - searched));
    searched += part.size();
    if (auto locked = unsent.lock(part); !locked) return locked;
    choose_among(part, attempt);
  }
  if (attempt.chosen.empty()) {
    attempt.batch.is_blocked = true;
    attempt.batch.more = !looks_far_ && rows->size() == limit;
    looks_far_ = rows->size() >= max_batch_rows;
    return {};
  }
  looks_far_ = searched > max_batch_rows;
  attempt.batch.more = rows->size() == limit || rows->size() > attempt.chosen.size();
  return move_chosen(session, unsent, attempt);
}

Result<bool> RowMover::take_turn(SqlSession& session) {
  const auto turn = run_named(session, "adoption_lock",
                              {{":table", record_.table},
                               {":method", method_word(record_.method)},
                               {":mapping", record_.mapping}});
  if (!turn) return turn.error();
  if (turn->rows.empty()) return false;
  if (session.dialect() == SqlDialect::mariadb) {
    if (auto set = run_named(session, "adoption_skip_ordering"); !set) return set.error();
  }
  return true;
}

void RowMover::choose_among(std::span<const UnsentRow> rows, Attempt& attempt) const {
  auto& held = attempt.held_aggregates;
  std::vector<const UnsentRow*> free_rows;
  std::vector<core::BatchItem> items;
  for (const auto& row : rows) {
    if (!row.is_ours && !row.ordering_key.empty()) held.insert(row.ordering_key);
    if (!row.is_ours || held.contains(row.ordering_key)) continue;
    free_rows.push_back(&row);
    items.push_back({row.skip_key, row.ordering_key, row.bytes});
  }
  for (const auto at : isolator_.choose(items, attempt.now))
    attempt.chosen.push_back(*free_rows[at]);
  // If none was chosen, the search goes on, and later rows must not overtake these.
  for (const auto& item : items) {
    if (!item.ordering_key.empty()) held.insert(item.ordering_key);
  }
}

Result<void> RowMover::move_chosen(SqlSession& session, UnsentRows& unsent, Attempt& attempt) {
  std::vector<std::string> keys;
  for (const auto& row : attempt.chosen)
    keys.push_back(row.key);
  auto content = unsent.read(keys);
  if (!content) return content.error();
  keys.clear();
  std::vector<NewEvent> events;
  for (const auto& row : attempt.chosen) {
    auto event = event_of_row(*table_, std::move(content->at(row.key)));
    if (event) {
      events.push_back(std::move(event).value());
      keys.push_back(row.key);
      attempt.moved.push_back(row.skip_key);
    } else {
      attempt.batch.invalid.push_back({row.key, event.error().message});
      if (auto done = set_aside(session, row, event.error().message); !done) return done;
    }
  }
  attempt.batch.moved = std::ssize(events);
  if (events.empty()) return {};
  if (auto done = unsent.add(std::move(events)); !done) return done;
  return unsent.finish(record_.method, keys);
}

MovedBatch RowMover::after_failure(SagaStore& database, const Attempt& attempt, Error error,
                                   Instant now) {
  using Ruling = core::BatchIsolator::Ruling;
  table_.reset();
  if (is_refusal_of_a_row(error)) error.disposition = Disposition::reject;
  std::vector<std::string> ids;
  for (const auto& row : attempt.chosen)
    ids.push_back(row.skip_key);
  auto ruling = isolator_.on_failure(ids, error, now);
  MovedBatch batch;
  if (ruling == Ruling::set_aside) {
    const auto& row = attempt.chosen.front();
    const auto done = database.transact(
        Deadline::after(set_aside_timeout),
        [&](const SagaTransaction& open) { return set_aside(open.session(), row, error.message); });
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

Result<void> RowMover::set_aside(SqlSession& session, const UnsentRow& row,
                                 const std::string& problem) {
  const auto done =
      run_named(session, "adoption_skip_row",
                {{":table", record_.table}, {":key", row.skip_key}, {":problem", problem}});
  // Another relay may have been faster.
  if (!done && done.error().code != ErrorCode::already_exists) return done.error();
  return {};
}

}  // namespace postrider::adoption
