#include "saga/turn_ledger.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/utf8.hpp"
#include "client/enqueueing.hpp"
#include "client/events.hpp"
#include "client/guard.hpp"
#include "client/lending.hpp"
#include "saga/code_journal.hpp"

namespace postrider::saga_turns {
namespace {

constexpr std::size_t max_journal_bytes = 16U << 20U;
constexpr std::size_t max_code_bytes = 200;
constexpr std::string_view fenced_code = "saga_changed";
constexpr milliseconds fenced_delay{100};

JournalRow journal_row_in(const store::Query& row) {
  return {row.text(0), row.text(1), row.text(2), row.text(3)};
}

JournalRow row_of(const Entry& entry) {
  return {std::string(core::step_row_prefix) + entry.name, entry.result,
          saga_sql::encode_step(entry), saga_sql::row_state_of(entry)};
}

Entry store_marker(const std::string& identity, bool is_plain) {
  Entry marker;
  marker.name = (is_plain ? core::plain_store_marker_row : core::store_marker_row)
                    .substr(core::step_row_prefix.size());
  marker.kind = "patch";
  marker.status = "ok";
  marker.code = identity;
  return marker;
}

template <class Row>
void bind_column(store::Query& query, const char* name, const std::vector<Row>& rows,
                 std::string Row::*column) {
  std::vector<std::string> values;
  for (const auto& row : rows)
    values.push_back(row.*column);
  query.bind_list(name, values);
}

/// Whether the current exception only asks for the transaction to be repeated.
bool is_transaction_conflict() {
  try {
    throw;
  } catch (const Exception& failure) {
    const auto code = failure.code();
    return code == ErrorCode::commit_unknown || code == ErrorCode::busy ||
           (code == ErrorCode::conflict && failure.error().disposition == Disposition::retry);
  } catch (...) {
    const auto type = current_error().type;  // This library does not link libpqxx.
    return type == "pqxx::deadlock_detected" || type == "pqxx::serialization_failure" ||
           type == "pqxx::in_doubt_error";
  }
}

}  // namespace

Stop postponed(std::string_view code, milliseconds delay, ErrorText cause) {
  Stop stop{Stop::Kind::interrupted, JobOutcome::snooze(delay)};
  stop.outcome.code = code;
  stop.cause = std::move(cause);
  return stop;
}

Stop stuck(std::string reason, std::string step, std::string note, ErrorText cause) {
  return {Stop::Kind::stuck, {}, std::move(reason), std::move(step), std::move(note),
          std::move(cause)};
}

ErrorText current_error() {
  try {
    throw;
  } catch (const StepFailed& failed) {
    return ErrorText::of("postrider::StepFailed", failed.code);
  } catch (const RetryableError& error) {
    return ErrorText::of("postrider::RetryableError", error.code());
  } catch (const Exception& error) {
    return ErrorText::of("postrider::Exception", error.what());
  } catch (...) {
    const auto outcome = job_outcome_of(std::current_exception());
    return ErrorText::of(outcome.detail, outcome.error.message);
  }
}

std::string clean_code(std::string_view code) {
  return code.empty() ? "refused" : clean_text(code, max_code_bytes);
}

bool is_final_state(std::string_view state) {
  return state == "completed" || state == "compensated" || state == "cancelled" ||
         state == "abandoned";
}

const Json& field(const Json& object, const char* name) {
  static const auto& absent = *new Json();  // A global app runs turns while statics are destroyed.
  const auto found = object.find(name);
  return found == object.end() ? absent : *found;
}

bool Ledger::load() {
  bool can_run = false;
  unfenced([&] {
    if (!read_instance()) return;
    can_run =
        !is_final_state(instance_.state) || (instance_.state == "completed" && !is_past_pivot() &&
                                             progress("erased") != true && read_row("local/undo"));
    if (!can_run || (is_untouched() && progress("entries") == 0)) return;
    const auto current_store = std::exchange(store_, "");
    auto rows = statement("turn_steps");
    session().send_together({&rows}, store::Then::commit).value();
    while (rows.next())
      remember(journal_row_in(rows));
    rows.result().value();
    if (entries_.empty()) store_ = current_store;
  });
  as_loaded_ = instance_;
  return can_run;
}

bool Ledger::read_instance() {
  auto row = statement("turn_instance");
  session().send_together({&row.bind(":saga", saga_.name())}, store::Then::more).value();
  const bool exists = row.next();
  row.result().value();
  if (!exists) return false;
  instance_ = {row.text(0), row.optional_text(1), row.text(2),    row.text(3),
               row.text(4), row.integer(5),       row.integer(6), Json::parse(row.text(7))};
  input_ = row.text(8);
  store_ = row.text(9);
  has_plain_steps_ = row.integer(10) != 0;
  return true;
}

void Ledger::remember(const JournalRow& row) {
  if (core::is_store_marker(row.step)) {
    has_plain_steps_ = row.step == core::plain_store_marker_row;
    store_ = saga_sql::decode_step(row.step, row.code).code;
  } else if (row.step.starts_with(core::step_row_prefix)) {
    const Entry stored{saga_sql::decode_step(row.step, row.code), row.reply};
    const auto size = [](const Entry& each) {
      return each.result == "null" ? 0 : each.result.size();
    };
    auto& kept = entries_[stored.name];
    result_bytes_ += size(stored) - size(kept);
    kept = stored;
  } else if (!row.step.starts_with("local/error/")) {
    auto& kept = values_[row.step];
    if (row.step.starts_with("local/input/")) input_bytes_ += row.reply.size() - kept.size();
    kept = row.reply;
  }
}

client::SagaAddress Ledger::address() const {
  return {saga_.name(), id_, progress("queue").get<std::string>()};
}

bool Ledger::is_untouched() const {
  return instance_.version == 0 || progress("history_size") == 0;
}

bool Ledger::has_all_entries() const {
  return progress("entries") == entries_.size() + (store_.empty() || entries_.empty() ? 0 : 1);
}

std::string Ledger::qualify(const std::string& step) const {
  return store_.empty() ? step : fmt::format("{}@{}", step, store_);
}

Headers Ledger::step_headers(const std::string& step) const {
  if (store_.empty() || !has_plain_steps_) return {{saga_header::step, qualify(step)}};
  return {{saga_header::step, step}, {saga_header::store, store_}};
}

const Entry* Ledger::entry(const std::string& step) const {
  const auto found = entries_.find(step);
  return found == entries_.end() ? nullptr : &found->second;
}

const std::string* Ledger::value(std::string_view kind, const std::string& step) const {
  const auto found = values_.find(fmt::format("local/{}/{}", kind, step));
  return found == values_.end() ? nullptr : &found->second;
}

bool Ledger::has_room_for_input(const std::string& json) const {
  return input_bytes_ + json.size() <= max_journal_bytes;
}

void Ledger::check_room_for_result(const std::string& step, const std::string& json) const {
  if (result_bytes_ + json.size() <= max_journal_bytes) return;
  throw stuck("limit_exceeded", step,
              "The results of a saga's steps can have 16 MiB. Return ids instead.");
}

void Ledger::unfenced(const Body& body) {
  has_user_code_ = blames_user_ = ends_with_write_ = false;
  std::exception_ptr decided;  // The host would check its connection after an exception.
  const auto work = [&](void* handle, const Transaction& tx) {
    handle_ = handle;
    tx_ = &tx;
    try {
      body();
      blames_user_ = has_user_code_;
    } catch (const Stop&) {
      decided = std::current_exception();
    } catch (const Refused&) {
      decided = std::current_exception();
    }
    return !decided;
  };
  bool is_lost = false;
  try {
    // An app that stops must still store the result of the step that has just ended.
    host_.transact(work, attempt_.stop_requested() ? std::stop_token() : attempt_.stop_token(),
                   is_lost);
  } catch (...) {
    rethrow_failure(is_lost);
  }
  if (decided) std::rethrow_exception(decided);
}

void Ledger::rethrow_failure(bool is_lost) const {
  if (attempt_.stop_requested()) throw Stop{Stop::Kind::interrupted, JobOutcome::cancelled()};
  if (is_transaction_conflict()) throw postponed("database_conflict", 2 * fenced_delay);
  if (blames_user_ && !is_lost) throw;
  auto stop =
      postponed(job_code::database_failed, std::chrono::seconds(is_lost ? 1 : 10), current_error());
  stop.outcome.detail = job_outcome_of(std::current_exception()).detail;
  if (!is_lost) stop.outcome.error = stop.cause;
  host_.log(Severity::warning, "saga_database_failed",
            {{"saga", saga_.name()}, {"saga_id", id_}, {"detail", stop.outcome.detail}});
  throw Stop(stop);
}

void Ledger::commit(const Body& body) {
  const auto before = instance_;
  try {
    unfenced([&] {
      instance_ = before;  // The host begins again if an idle connection turns out to be broken.
      written_.clear();
      body();
    });
  } catch (...) {
    instance_ = before;
    throw;
  }
  for (const auto& row : written_)
    remember(row);
}

void Ledger::fenced(Work work, const Body& body) {
  commit([&] {
    auto fence = statement("turn_fence");
    session().send_together({&fence}, store::Then::more).value();
    pass_fence(work, fence);
    body();
  });
}

void Ledger::guarded(Work work, const Body& body) {
  commit([&] {
    auto fence = statement("turn_fence");
    auto guard = client::statement(session(), "guard_set");
    session().send_together({&fence, &guard}, store::Then::more).value();
    pass_fence(work, fence);
    guard.run().value();
    body();
  });
}

void Ledger::pass_fence(Work work, store::Query& fence) {
  write_checks_cancellation_ = false;
  bool is_current = false;
  while (fence.next()) {
    is_current = fence.integer(0) == instance_.row_version;
    is_cancelled_ = fence.integer(1) != 0 && !is_past_pivot();
    is_due_ = fence.integer(2) != 0;
  }
  fence.result().value();
  if (!is_current) throw postponed(fenced_code, fenced_delay);
  if (work == Work::fresh && is_cancelled_) throw Stop{Stop::Kind::turn_back};
}

void Ledger::record(Work work, const Body& body) {
  write_checks_cancellation_ = work == Work::fresh && !is_past_pivot();
  try {
    commit([&] {
      ends_with_write_ = true;
      body();
    });
  } catch (const Stop& stop) {
    if (stop.outcome.code != fenced_code) throw;
    fenced(work, body);  // This finds out why nothing was written.
  }
}

store::Session& Ledger::session() const {
  return tx_->session();
}

store::AnyQuery Ledger::statement(std::string_view name) const {
  auto query = client::statement(session(), name);
  query.bind(":id", id_);
  return query;
}

std::optional<JournalRow> Ledger::read_row(const std::string& step) const {
  return statement("turn_row").bind(":step", step).first(journal_row_in).value();
}

void Ledger::emit(std::string type, std::string payload, Headers headers) const {
  NewEvent event;
  event.type = std::move(type);
  event.payload = std::move(payload);
  event.headers = std::move(headers);
  client::complete(event, {.payload_bytes = EventLimits::most_payload_bytes});
  client::write_events(session(), {&event, 1});
}

void Ledger::wake(const std::string& id,
                  const std::function<bool(const Json& progress)>& is_wanted) const {
  client::statement(session(), "turn_touch").bind(":id", id).run().value();
  const auto read = [](const store::Query& row) { return std::pair(row.text(0), row.text(1)); };
  const auto found =
      client::statement(session(), "turn_progress").bind(":id", id).first(read).value();
  if (!found) return;
  const auto stored = Json::parse(found->second);
  if (!is_wanted(stored)) return;
  const auto queue = field(stored, "queue").get<std::string>();
  client::write_job(session(), client::saga_job({found->first, id, queue}));
}

void Ledger::fire_timer(const Json& timer) const {
  wake(id_, [&](const Json& stored) {
    const bool ends_wait = field(field(stored, "wait"), "timer") == timer;
    if (ends_wait) statement("turn_make_due").run().value();
    return ends_wait || field(field(stored, "stuck"), "timer") == timer;
  });
}

void Ledger::run_user_code(const std::function<void(void* handle)>& code) {
  has_user_code_ = blames_user_ = ends_with_write_ = true;
  code(handle_);
  // On PostgreSQL, the end of the guard travels with the write.
  if (session().dialect() != store::Dialect::postgres) client::release_guard(*tx_).value();
  blames_user_ = false;
}

void Ledger::save(const Entry* entry, Change change) {
  instance_.progress.erase("wait");
  std::erase_if(change.rows, [&](const JournalRow& row) {
    const auto stored = values_.find(row.step);
    return stored != values_.end() && stored->second == row.reply;
  });
  if (entry != nullptr) {
    change.rows.push_back(row_of(*entry));
    const auto count = progress("entries").get<std::int64_t>();
    // Python would otherwise take the saga for one that its version 0.2.0 has begun.
    if (count == 0) set_progress("typed", true);
    if (count == 0 && !store_.empty())
      change.rows.push_back(row_of(store_marker(store_, has_plain_steps_)));
    set_progress("entries", std::max(count, entry->position + (store_.empty() ? 0 : 1)));
  }
  if (entry != nullptr && change.wait.is_object()) {
    change.wait["step"] = entry->name;
    if (entry->undo == "started") change.wait["undo"] = true;
    if (change.timer) change.wait["timer"] = instance_.row_version + 1;
    set_progress("wait", change.wait);
  }
  const auto timer = change.timer;
  const auto state = live_state(change.stuck_reason);
  write(state, std::move(change));
  if (timer)
    client::write_job(session(), client::saga_job(address(), instance_.row_version, *timer));
}

void Ledger::keep_waiting(const std::string& stuck_reason) {
  if (progress("stuck").is_object())
    write(live_state(stuck_reason), {.stuck_reason = stuck_reason, .keeps_timer = true});
}

void Ledger::turn_back(const std::string& code) {
  set_progress("turned_back", true);
  set_progress("cancelled", code.empty());
  instance_.failure_code = code.empty() ? "cancelled" : code;
  const auto last =
      std::ranges::max_element(entries_, {}, [](const auto& each) { return each.second.position; });
  if (last == entries_.end() || last->second.status != "started") return save(nullptr);
  auto open = last->second;
  open.status = "cancelled";
  open.code = instance_.failure_code;
  save(&open, {.history = {{"cancelled", open.name, open.code}}});
}

void Ledger::finish(const std::string& state, const std::optional<std::string>& result) {
  instance_.progress.erase("wait");
  Change change;
  if (result) change.rows.push_back({"local/result", *result});
  ends_with_write_ = progress("announce") != true && !instance_.parent_id;
  write(state, std::move(change));
  announce(state, instance_.failure_code, result);
  if (!instance_.parent_id) return;
  wake(*instance_.parent_id, [&](const Json& parent) {
    const auto& wait = field(parent, "wait");
    return field(wait, "child") == id_ ||
           (wait.is_object() && state != "completed" && field(wait, "undo") != true);
  });
}

void Ledger::report(const Stop& stop) {
  const auto& reason = stop.reason;
  const auto turns_in = [&](const Instance& each) {
    const auto& mark = field(each.progress, "stuck");
    return each.stuck_reason == reason && field(mark, "step") == stop.step ? mark.value("turns", 1)
                                                                           : 0;
  };
  // An outside step clears the mark whenever it begins, so the count comes from the turn's start.
  const int earlier_turns = turns_in(as_loaded_);
  const bool is_new = turns_in(instance_) == 0;
  const bool needs_version = reason == "unknown_version" || reason == "definition_changed";
  const bool retries =
      needs_version || reason == "handler_failed" || reason == "refused_after_pivot";
  Change change{.stuck_reason = reason, .keeps_timer = is_waiting()};
  change.stuck = {{"step", stop.step}, {"turns", earlier_turns + 1}};
  if (retries) change.stuck["timer"] = instance_.row_version + 1;
  if (is_new)
    change.history.push_back({"stuck", stop.step, fmt::format("{}: {}", reason, stop.note)});
  keep_error(change, stop.step, stop.cause);
  fenced(Work::old, [&] {
    const auto* const state = needs_version ? "needs_version" : "needs_decision";
    write(reason == "undo_failed" ? reason : state, change);
    const std::chrono::seconds delay(std::min(1 << std::min(earlier_turns, 5), 30));
    if (retries)
      client::write_job(session(), client::saga_job(address(), instance_.row_version, delay));
  });
  if (is_new) log_failure(Severity::error, "saga_stuck", stop.step, reason, stop.note, stop.cause);
}

// The turn has lost its fence, so this writes to the saga as it is now.
void Ledger::report_late_undo(const std::string& step, const ErrorText& error) {
  const std::string reason = "late_undo_failed";
  const auto note =
      fmt::format("The step ran after its undo, and a second undo threw {}.", error.type);
  log_failure(Severity::error, "saga_stuck", step, reason, note, error);
  write_checks_cancellation_ = false;
  unfenced([&] {
    statement("turn_fence").run().value();
    if (!read_instance()) return;
    write(instance_.state, {.history = {{"stuck", step, fmt::format("{}: {}", reason, note)}},
                            .stuck_reason = reason,
                            .stuck = progress("stuck"),
                            .keeps_timer = true});
  });
}

void Ledger::keep_error(Change& change, const std::string& step, const ErrorText& error) const {
  if (!host_.keeps_errors || error.type.empty()) return;
  const Json text{{"type", error.type}, {"message", error.message}, {"stack", error.stack}};
  change.rows.push_back({"local/error/" + step, text.dump()});
}

void Ledger::log_failure(Severity severity, std::string_view kind, const std::string& step,
                         const std::string& code, const std::string& detail,
                         const ErrorText& error) {
  host_.log(severity, kind,
            {{"saga", saga_.name()},
             {"saga_id", id_},
             {"step", step},
             {"code", code},
             {"detail", detail}});
  outcome_.code = code;
  outcome_.error =
      ErrorText::of(error.type, fmt::format("step '{}': {} {}", step, detail, error.message));
}

std::string Ledger::live_state(const std::string& stuck_reason) const {
  if (stuck_reason == "undo_failed") return stuck_reason;
  if (has_turned_back()) return "compensating";
  const auto& what = field(progress("wait"), "for");
  return what == "sleep" || what == "signal" ? "waiting" : "running";
}

void Ledger::write(const std::string& state, Change change) {
  auto& history = change.history;
  if (is_untouched()) {
    if (instance_.version == 0) instance_.version = saga_.settings().version;
    history.insert(history.begin(),
                   HistoryLine{"started", "", fmt::format("version {}", instance_.version)});
  }
  const auto goes_on = [](const std::string& each) {
    return each == "running" || each == "waiting";
  };
  if (state != instance_.state && !(goes_on(state) && goes_on(instance_.state)))
    history.push_back({"state", "", fmt::format("{} -> {}", instance_.state, state)});
  instance_.state = state;

  auto& reason = change.stuck_reason;
  if (reason.empty() && progress("overdue") == true && !is_final_state(state))
    reason = "deadline_passed";
  const bool is_newly_stuck = !reason.empty() && reason != instance_.stuck_reason;
  if (!reason.empty() || instance_.stuck_reason != "late_undo_failed")
    instance_.stuck_reason = reason;
  instance_.progress.erase("stuck");
  if (change.stuck.is_object()) set_progress("stuck", change.stuck);
  if (saga_.settings().announce) set_progress("announce", true);
  set_progress("history_size", progress("history_size").get<std::int64_t>() + std::ssize(history));

  const bool is_last = ends_with_write_ && !change.timer && !is_newly_stuck;
  if (!send(change, is_last ? store::Then::commit : store::Then::more))
    throw postponed(fenced_code, fenced_delay);
  ++instance_.row_version;
  std::ranges::move(change.rows, std::back_inserter(written_));
  if (is_newly_stuck) announce("stuck", reason);
}

bool Ledger::send(const Change& change, store::Then then) {
  auto seq = progress("history_size").get<std::int64_t>() - std::ssize(change.history);
  auto update = statement("turn_write");
  update.bind(":version", instance_.version).bind(":row_version", instance_.row_version);
  update.bind(":state", instance_.state).bind(":progress", instance_.progress.dump());
  update.bind(":failure_code", instance_.failure_code)
      .bind(":stuck_reason", instance_.stuck_reason);
  update.bind(":is_finished", std::int64_t{is_final_state(instance_.state)});
  update.bind(":unless_cancelled", std::int64_t{write_checks_cancellation_});
  update.bind(":keeps_timer", std::int64_t{change.keeps_timer});
  if (change.timer) update.bind(":delay_ms", change.timer->count());
  if (session().dialect() == store::Dialect::postgres) {
    bind_column(update, ":steps", change.rows, &JournalRow::step);
    bind_column(update, ":states", change.rows, &JournalRow::state);
    bind_column(update, ":codes", change.rows, &JournalRow::code);
    bind_column(update, ":replies", change.rows, &JournalRow::reply);
    bind_column(update, ":whats", change.history, &HistoryLine::what);
    bind_column(update, ":subjects", change.history, &HistoryLine::step);
    bind_column(update, ":notes", change.history, &HistoryLine::note);
    return send_on_postgres(update.bind(":last_seq", seq), then);
  }
  if (!session().changed_by(update).value()) return false;
  for (const auto& row : change.rows) {
    auto insert = statement("turn_write_row");
    insert.bind(":step", row.step).bind(":state", row.state).bind(":code", row.code);
    insert.bind(":reply", row.reply).run().value();
  }
  for (const auto& line : change.history) {
    auto insert = statement("turn_write_history");
    insert.bind(":seq", ++seq).bind(":what", line.what).bind(":step", line.step);
    insert.bind(":note", line.note).run().value();
  }
  return true;
}

// An error of the guard or of the commit is the step's. One of the write is not.
bool Ledger::send_on_postgres(store::Query& update, store::Then then) {
  update.bind(":has_user_code", std::int64_t{has_user_code_});
  auto release = client::statement(session(), "guard_release");
  const auto sent = has_user_code_ ? session().send_together({&release, &update}, then)
                                   : session().send_together({&update}, then);
  const auto blame_step = [this](const Result<void>& done) {
    blames_user_ = has_user_code_ && !done;
    done.value();
  };
  if (has_user_code_) blame_step(client::guard_result(release));
  const bool is_written = update.next() && update.integer(0) != 0;
  update.result().value();
  blame_step(sent);
  return is_written;
}

void Ledger::announce(std::string_view what, const std::string& code,
                      const std::optional<std::string>& result) const {
  if (progress("announce") != true) return;
  Headers headers{{saga_header::id, id_}};
  if (!code.empty()) headers[saga_header::code] = code;
  emit(saga_event_type(saga_.name(), what),
       fmt::format(R"({{"key":{}{}{}}})", Json(instance_.key).dump(), result ? R"(,"result":)" : "",
                   result.value_or("")),
       std::move(headers));
}

}  // namespace postrider::saga_turns
