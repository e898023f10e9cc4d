#include "saga/code_journal.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "base/try.hpp"
#include "client/enqueueing.hpp"
#include "client/saga_sending.hpp"

namespace postrider::saga_sql {
namespace {

using JournalJson = nlohmann::ordered_json;

/// An empty object stands for text that is no object.
JournalJson object_in(const std::string& text) {
  auto json = JournalJson::parse(text, nullptr, false);
  return json.is_object() ? json : JournalJson::object();
}

std::string text_from(const JournalJson& json) {
  return json.dump(-1, ' ', false, JournalJson::error_handler_t::replace);
}

const JournalJson& member_of(const JournalJson& object, const char* name) {
  static const auto& absent = *new JournalJson();
  const auto found = object.find(name);
  return found == object.end() ? absent : *found;
}

std::string text_member(const JournalJson& object, const char* name) {
  const auto& value = member_of(object, name);
  return value.is_string() ? value.get<std::string>() : std::string();
}

std::int64_t number_member(const JournalJson& object, const char* name) {
  const auto& value = member_of(object, name);
  return value.is_number_integer() ? value.get<std::int64_t>() : 0;
}

std::optional<core::CodeWait> wait_in(const JournalJson& progress) {
  const auto& wait = member_of(progress, "wait");
  if (!wait.is_object()) return std::nullopt;
  core::CodeWait found{
      text_member(wait, "step"), text_member(wait, "for"), member_of(wait, "undo") == true, {}};
  for (const auto& signal : member_of(wait, "signals")) {
    if (signal.is_string()) found.signals.push_back(signal.get<std::string>());
  }
  return found;
}

core::CodeSaga saga_with_progress(SagaInstance instance, const std::string& stored) {
  const auto progress = object_in(stored);
  return {.instance = std::move(instance),
          .queue = text_member(progress, "queue"),
          .past_pivot = member_of(progress, "pivot") == true,
          .erased = member_of(progress, "erased") == true,
          .announces = member_of(progress, "announce") == true,
          .wait = wait_in(progress),
          .stuck_step = text_member(member_of(progress, "stuck"), "step"),
          .steps = {}};
}

}  // namespace

core::CodeStep decode_step(const std::string& row, const std::string& json, Timestamp began_at) {
  const auto entry = object_in(json);
  return {.name = row.substr(core::step_row_prefix.size()),
          .position = number_member(entry, "n"),
          .kind = text_member(entry, "kind"),
          .status = text_member(entry, "status"),
          .code = text_member(entry, "code"),
          .undo = text_member(entry, "undo"),
          .attempts = number_member(entry, "attempts"),
          .round = number_member(entry, "round"),
          .skipped = member_of(entry, "skipped") == true,
          .began_at = began_at,
          .child_saga = text_member(entry, "saga"),
          .children = number_member(entry, "children"),
          .repeated = member_of(entry, "repeated") == true,
          .lost = number_member(entry, "lost")};
}

std::string encode_step(const core::CodeStep& step, const std::string& stored) {
  auto entry = object_in(stored);
  entry.update({{"n", step.position},
                {"kind", step.kind},
                {"status", step.status},
                {"code", step.code},
                {"undo", step.undo},
                {"attempts", step.attempts},
                {"round", step.round}});
  if (step.skipped) entry["skipped"] = true;
  if (!step.child_saga.empty()) entry["saga"] = step.child_saga;
  if (step.children > 0) entry["children"] = step.children;
  if (step.repeated) entry["repeated"] = true;
  if (step.lost > 0) entry["lost"] = step.lost;
  return text_from(entry);
}

std::string row_state_of(const core::CodeStep& step) {
  if (step.status == "started" || step.status == "unfinished") return "open";
  if (step.status == "refused") return "refused";
  return step.undo == "done" ? "undone" : "done";
}

std::vector<std::string> decode_child_ids(const std::string& json) {
  std::vector<std::string> ids;
  for (const auto& id : JournalJson::parse(json, nullptr, false)) {
    if (id.is_string()) ids.push_back(id.get<std::string>());
  }
  return ids;
}

void complete_code_instance(SagaInstance& instance, const std::string& progress,
                            const SqlValue& next_timer_at, const SqlValue& parent_id) {
  if (const auto* const parent = std::get_if<std::string>(&parent_id))
    instance.progress.parent = ReplyAddress{*parent, "", ""};
  const auto* const due_at = std::get_if<Timestamp>(&next_timer_at);
  if (due_at == nullptr) return;
  const auto wait = wait_in(object_in(progress));
  auto kind = TimerKind::resume;
  if (wait && wait->what == "retry") kind = TimerKind::retry;
  if (wait && (wait->what == "signal" || wait->what == "reply")) kind = TimerKind::timeout;
  instance.progress.timers = {{kind, wait ? wait->step : "", 0, *due_at}};
}

Result<void> check_journal_value(const std::string& value) {
  if (client::check_saga_value("the value", value) && JournalJson::accept(value)) return {};
  return Error{ErrorCode::invalid_argument, Disposition::reject,
               "--value is not JSON of at most 1 MiB. Write a string with its quotes, as in "
               "'\"ada\"'.",
               "saga", ""};
}

Result<core::CodeSaga> CodeJournal::read(SagaInstance instance) {
  const auto stored = progress_of(instance.id);
  if (!stored) return stored.error();
  const auto rows = tables_.rows("journal_steps", {{":id", instance.id}},
                                 {SqlType::text, SqlType::text, SqlType::time});
  if (!rows) return rows.error();
  auto saga = saga_with_progress(std::move(instance), *stored);
  for (const auto& row : *rows) {
    auto step = decode_step(as_text(row[0]), as_text(row[1]), as_time(row[2]));
    if (core::is_store_marker(as_text(row[0]))) {
      saga.store = step.code;
    } else if (as_text(row[0]) == core::rerun_marker_row) {
      const auto reruns = POSTRIDER_TRY(tables_.rows("journal_reruns", {{":id", saga.instance.id}},
                                                     {SqlType::text, SqlType::text}));
      for (const auto& rerun : reruns) {
        saga.rerun_children[as_text(rerun[0]).substr(core::children_row_prefix.size())] =
            decode_child_ids(as_text(rerun[1]));
      }
    } else {
      saga.steps.push_back(std::move(step));
    }
  }
  std::ranges::sort(saga.steps, {}, &core::CodeStep::position);
  return saga;
}

Result<std::vector<SagaState>> CodeJournal::read_child_states(const core::CodeSaga& saga,
                                                              const core::CodeStep& step) {
  std::vector<SqlCall> calls;
  for (const auto& id : core::children_of(saga, step, step.children))
    calls.push_back(tables_.call("journal_state", {{":id", id}}, {SqlType::text}));
  const auto answers = POSTRIDER_TRY(tables_.run_all(calls));
  std::vector<SagaState> states;
  for (const auto& answer : answers) {
    const auto state =
        answer.rows.empty() ? std::nullopt : parse_saga_state(as_text(answer.rows.front()[0]));
    if (!state) {
      return Error{ErrorCode::invalid_argument, Disposition::reject,
                   "a child's row in saga_instances is missing. Restore it from a backup.", "saga",
                   ""};
    }
    states.push_back(*state);
  }
  return states;
}

Result<std::vector<core::CodeSaga>> CodeJournal::read_progress(
    std::vector<SagaInstance> instances) {
  std::vector<SqlCall> calls;
  calls.reserve(instances.size());
  for (const auto& each : instances)
    calls.push_back(tables_.call("journal_progress", {{":id", each.id}}, {SqlType::text}));
  const auto answers = POSTRIDER_TRY(tables_.run_all(calls));
  std::vector<core::CodeSaga> sagas;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (const auto& rows = answers[i].rows; !rows.empty())
      sagas.push_back(saga_with_progress(std::move(instances[i]), as_text(rows.front()[0])));
  }
  return sagas;
}

Result<void> CodeJournal::save(const core::CodeSaga& saga, const core::CodeRepair& repair) {
  const auto& instance = repair.change.instance;
  bool adds_marker = false;
  if (!repair.reruns.empty()) {
    adds_marker = POSTRIDER_TRY(write_rerun_marker(instance.id));
    POSTRIDER_TRY(rerun_children(saga, repair));
  }
  auto done = write_instance(repair, adds_marker);
  if (done) done = tables_.append_history(repair.change);
  if (done && repair.step) done = write_step(instance.id, *repair.step, repair.value);
  if (done && repair.message) done = write_message(instance.id, *repair.message, repair.value);
  if (!done) return done;
  if (instance.finished_at && !saga.instance.finished_at) return report_abandoned(saga, instance);
  return instance.finished_at && !repair.message ? done : enqueue_turn(instance);
}

Result<SagaResult> CodeJournal::store_reply(const SagaInstance& instance,
                                            const std::string& command_id, const SagaReply& reply) {
  // Like a timeout, an answer that cannot be read leads to another attempt.
  const bool is_ok = reply.answer == AnswerKind::ok;
  if (reply.answer == AnswerKind::unknown || !Uuid::parse(command_id)) return SagaResult::ignored;
  const bool is_json = JournalJson::accept(reply.payload);
  if (is_ok && !is_json) {
    return Error{ErrorCode::invalid_argument, Disposition::reject,
                 "the payload of a reply must be JSON. Correct the participant.", "saga", ""};
  }
  if (instance.finished_at) return SagaResult::late;
  const auto stored = tables_.try_write(
      "journal_insert", {{":id", instance.id},
                         {":step", "local/reply/" + command_id},
                         {":state", std::string(is_ok ? "done" : "refused")},
                         {":code", reply.code},
                         {":reply", is_json ? reply.payload : std::string("null")}});
  if (!stored) return stored.error();
  if (!*stored) return SagaResult::duplicate;
  if (auto woken = enqueue_turn(instance); !woken) return woken.error();
  return SagaResult::applied;
}

Result<bool> CodeJournal::pass_deadline(const std::string& id) {
  // It takes no lock here, because a step holds that for as long as its transaction runs.
  auto instance = tables_.get(id);
  if (!instance && instance.error().code != ErrorCode::not_found) return instance.error();
  if (!instance || !is_code(*instance)) return true;
  const auto saga = POSTRIDER_TRY(read(std::move(instance).value()));
  const auto effect = core::effect_of_deadline(saga);
  if (effect == core::DeadlineEffect::alert) return report_overdue(saga);
  if (effect == core::DeadlineEffect::turn_back) {
    POSTRIDER_TRY(write_message(id, {core::CodeMessage::Kind::cancel, "deadline"}, std::nullopt));
    POSTRIDER_TRY(enqueue_turn(saga.instance));
  }
  return effect != core::DeadlineEffect::alert_later;
}

Result<Erasure> CodeJournal::erase(const std::string& id, bool dry_run) {
  const auto instance = tables_.lock(id);
  if (!instance) return instance.error();
  if (!instance->finished_at || !instance->stuck_reason.empty()) return Erasure::not_finished;
  if (const auto& parent = instance->progress.parent) {
    const auto found = tables_.get(parent->saga_id);
    if (!found && found.error().code != ErrorCode::not_found) return found.error();
    if (found && !found->finished_at) return Erasure::not_finished;
  }
  const auto stored = progress_of(id);
  if (!stored) return stored.error();
  auto progress = object_in(*stored);
  const auto outcome = progress["erased"] == true ? Erasure::done_before : Erasure::done;
  if (dry_run) return outcome;
  progress["erased"] = true;
  progress["held"] = nlohmann::json::array();  // Such messages have payloads.
  if (progress.contains("process")) progress["process"]["deferred"] = nlohmann::json::array();
  // A signal can still arrive after an erasure, so the rows are cleared each time.
  auto done = tables_.write("journal_erase_rows", {{":id", id}});
  if (done && outcome == Erasure::done) {
    done = tables_.write("journal_erase_input", {{":id", id}, {":progress", text_from(progress)}});
  }
  if (!done) return done.error();
  return outcome;
}

Result<std::optional<std::string>> CodeJournal::delete_orphans(Timestamp before,
                                                               const std::string& after,
                                                               std::int64_t rows) {
  constexpr std::int64_t most_orphans = 1000;
  const auto page = POSTRIDER_TRY(tables_.rows(
      "journal_page", {{":after", after}, {":limit", rows}}, {SqlType::text, SqlType::integer}));
  const auto last = as_text(page.at(0)[0]);
  const auto orphans = POSTRIDER_TRY(tables_.rows(
      "journal_orphans",
      {{":after", after}, {":last", last}, {":before", before}, {":limit", most_orphans}},
      {SqlType::text}));
  for (const auto& row : orphans) {
    POSTRIDER_TRY(
        tables_.execute_queued("journal_delete_orphans", {{":id", row[0]}, {":before", before}}));
  }
  if (std::ssize(orphans) == most_orphans) return std::optional(after);
  return as_integer(page[0][1]) == rows ? std::optional(last) : std::nullopt;
}

Result<std::string> CodeJournal::progress_of(const std::string& id) {
  const auto rows = tables_.rows("journal_progress", {{":id", id}}, {SqlType::text});
  if (!rows) return rows.error();
  if (rows->empty()) return changed_meanwhile();
  return as_text(rows->front()[0]);
}

Result<void> CodeJournal::write_instance(const core::CodeRepair& repair, bool adds_entry) {
  const auto& instance = repair.change.instance;
  const auto stored = progress_of(instance.id);
  if (!stored) return stored.error();
  auto progress = object_in(*stored);
  progress["history_size"] = instance.progress.history_size;
  progress["overdue"] = instance.progress.overdue;
  if (adds_entry) progress["entries"] = number_member(progress, "entries") + 1;
  if (repair.ends_wait) progress.erase("wait");
  if (instance.stuck_reason.empty()) progress.erase("stuck");
  const auto timer = next_timer(instance);
  return tables_.write(
      "journal_update",
      {{":id", instance.id},
       {":version", instance.version},
       {":state", std::string(to_string(instance.state))},
       {":progress", text_from(progress)},
       {":stuck_reason", instance.stuck_reason},
       {":updated_at", instance.updated_at},
       {":finished_at", instance.finished_at ? SqlValue(*instance.finished_at) : SqlValue()},
       {":next_timer_at", timer ? SqlValue(timer->due_at) : SqlValue()}});
}

Result<bool> CodeJournal::write_rerun_marker(const std::string& id) {
  core::CodeStep marker;
  marker.kind = "patch";
  marker.status = "ok";
  return tables_.try_write("journal_insert", {{":id", id},
                                              {":step", std::string(core::rerun_marker_row)},
                                              {":state", row_state_of(marker)},
                                              {":code", encode_step(marker)},
                                              {":reply", std::string("null")}});
}

Result<void> CodeJournal::rerun_children(const core::CodeSaga& saga,
                                         const core::CodeRepair& repair) {
  const auto& id = saga.instance.id;
  const auto step = repair.step.value_or(core::CodeStep());
  auto ids = core::children_of(saga, step, step.children);
  for (const auto index : repair.reruns) {
    const auto key = core::child_key(id, step.name, index, step.round);
    ids[index] = POSTRIDER_TRY(start_again(ids[index], key, repair.change.now));
  }
  SqlParameters row{{":id", id},
                    {":step", std::string(core::children_row_prefix) + step.name},
                    {":reply", text_from(ids)}};
  if (saga.rerun_children.contains(step.name))
    return tables_.write("journal_set_result", std::move(row));
  row.insert(row.end(), {{":state", std::string("done")}, {":code", std::string()}});
  return tables_.write("journal_insert", std::move(row));
}

Result<std::string> CodeJournal::start_again(const std::string& id, const std::string& key,
                                             Timestamp now) {
  auto child = POSTRIDER_TRY(tables_.get(id));
  const auto progress = POSTRIDER_TRY(progress_of(id));
  child.id = client::saga_id(child.saga, key);
  POSTRIDER_TRY(tables_.write(
      "saga_insert",
      {{":id", child.id},
       {":saga", child.saga},
       {":version", child.version},
       {":fingerprint", child.fingerprint},
       {":key", key},
       {":state", std::string(to_string(SagaState::running))},
       {":saga_data", child.saga_data},
       {":progress", client::initial_progress(text_member(object_in(progress), "queue"))},
       {":failure_code", std::string()},
       {":stuck_reason", std::string()},
       {":started_at", now},
       {":updated_at", now},
       {":finished_at", SqlValue()},
       {":next_timer_at", now},
       {":parent_id", child.progress.parent.value_or(ReplyAddress()).saga_id}}));
  POSTRIDER_TRY(enqueue_turn(child));
  return child.id;
}

Result<void> CodeJournal::write_step(const std::string& id, const core::CodeStep& step,
                                     const std::optional<std::string>& result) {
  const auto row = std::string(core::step_row_prefix) + step.name;
  const auto stored = tables_.rows("journal_entry", {{":id", id}, {":step", row}}, {SqlType::text});
  if (!stored) return stored.error();
  if (stored->empty()) return changed_meanwhile();
  const auto entry = encode_step(step, as_text(stored->front()[0]));
  if (result) {
    auto written =
        tables_.write("journal_set_result", {{":id", id}, {":step", row}, {":reply", *result}});
    if (!written) return written;
  }
  return tables_.write(
      "journal_set_entry",
      {{":id", id}, {":step", row}, {":state", row_state_of(step)}, {":code", entry}});
}

Result<void> CodeJournal::write_message(const std::string& id, const core::CodeMessage& message,
                                        const std::optional<std::string>& value) {
  using enum core::CodeMessage::Kind;
  const bool is_signal = message.kind == signal;
  std::string row = message.kind == cancel ? "local/cancel" : "local/undo";
  if (is_signal) row = "local/signal/" + message.code + "/" + new_id();
  const auto written = tables_.try_write("journal_insert",
                                         {{":id", id},
                                          {":step", row},
                                          {":state", std::string(is_signal ? "open" : "done")},
                                          {":code", message.code},
                                          {":reply", value.value_or(is_signal ? "true" : "null")}});
  if (!written) return written.error();
  return {};
}

Result<void> CodeJournal::announce(const core::CodeSaga& saga, std::string_view what,
                                   const std::string& code) {
  if (!saga.announces) return {};
  const auto& instance = saga.instance;
  NewEvent event;
  event.type = saga_event_type(instance.saga, what);
  event.payload = text_from({{"key", instance.key}});
  event.headers[saga_header::id] = instance.id;
  if (!code.empty()) event.headers[saga_header::code] = code;
  return tables_.emit(event);
}

Result<bool> CodeJournal::report_overdue(const core::CodeSaga& saga) {
  const auto locked = POSTRIDER_TRY(tables_.lock(saga.instance.id));
  if (locked.row_version != saga.instance.row_version) return false;
  const auto now = POSTRIDER_TRY(tables_.current_time());
  core::CodeRepair made{core::SagaChange(locked, now)};
  auto& instance = made.change.instance;
  instance.progress.overdue = true;
  made.change.record("stuck", "", "deadline_passed: The saga is late, and has passed its pivot.");
  if (instance.stuck_reason.empty()) {
    instance.stuck_reason = "deadline_passed";
    POSTRIDER_TRY(announce(saga, "stuck", instance.stuck_reason));
  }
  POSTRIDER_TRY(write_instance(made));
  POSTRIDER_TRY(tables_.append_history(made.change));
  return true;
}

Result<void> CodeJournal::report_abandoned(const core::CodeSaga& before,
                                           const SagaInstance& instance) {
  auto written = announce(before, "abandoned", instance.failure_code);
  if (!written || !instance.progress.parent) return written;
  const auto parent = tables_.get(instance.progress.parent->saga_id);
  if (parent) return enqueue_turn(*parent);
  return parent.error().code == ErrorCode::not_found ? Result<void>() : parent.error();
}

Result<void> CodeJournal::enqueue_turn(const SagaInstance& instance) {
  const auto progress = progress_of(instance.id);
  if (!progress) return progress.error();
  const auto queue = text_member(object_in(*progress), "queue");
  try {
    client::write_job(tables_.session(), client::saga_job({instance.saga, instance.id, queue}),
                      client::SearchPath::trusted);
    return {};
  } catch (const Exception& failure) {
    return failure.error();
  }
}

std::string CodeJournal::new_id() const {
  const auto random = system_random();
  return IdGenerator(tables_.clock(), *random).next().to_string();
}

}  // namespace postrider::saga_sql
