#include "saga/turn.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "client/enqueueing.hpp"
#include "saga/turn_step.hpp"
#include "values/name_check.hpp"

namespace postrider::saga_turns {
namespace {

constexpr std::size_t max_steps = 5000;
constexpr std::chrono::minutes deployment_time{10};
constexpr const char* unknown_fields = "unknown_fields";

bool is_undo_open(const Entry& entry, bool has_undo) {
  return entry.undo == "due" || entry.undo == "started" ||
         (entry.undo.empty() && entry.status == "ok" && has_undo);
}

bool is_undo_settled(const Entry& entry) {
  return entry.undo.empty() || entry.undo == "done" || entry.skipped;
}

Stop undo_has_failed(const std::string& step) {
  return stuck("undo_failed", step,
               "The step's undo has failed. Retry it, or undo the step by hand and skip it.");
}

Stop on_other_thread() {
  return stuck("handler_failed", "",
               "A step was taken on another thread. Use child sagas for parallel work.");
}

}  // namespace

std::string checked_result(const std::string& step, const Encoded& result) {
  const auto checked = result ? client::check_saga_value("the result", *result) : result.error();
  if (checked) return *result;
  throw stuck("invalid_result", step,
              "A result is not JSON of at most 1 MiB. Change the code, and resume the saga.",
              ErrorText::of("postrider::Exception", checked.error().message));
}

void Turn::run(Timestamp enqueued_at) {
  try {
    if (prepare()) conclude(call_function());
  } catch (const Stop& stop) {
    if (stop.kind != Stop::Kind::stuck) throw;
    leave_to_newer_code(stop, enqueued_at);
    ledger_.report(stop);
  }
}

// During a deployment another worker has that code, so the job waits a while for it.
void Turn::leave_to_newer_code(const Stop& stop, Timestamp enqueued_at) const {
  const auto is_patch = [&](const auto& each) {
    return ledger_.entry(each.second)->kind == "patch";
  };
  const bool is_newer =
      stop.reason == "unknown_version" ||
      (stop.reason == "definition_changed" && std::ranges::any_of(unreached_, is_patch));
  const auto age = std::chrono::floor<milliseconds>(system_clock().wall() - enqueued_at);
  if (is_newer && age < deployment_time)
    throw postponed("newer_saga", std::clamp(age / 10, milliseconds(1000), milliseconds(15'000)));
}

bool Turn::prepare() {
  if (!ledger_.load()) return false;
  const auto& settings = ledger_.saga().settings();
  const auto version = ledger_.instance().version;
  if (version <= settings.version && ledger_.is_untouched() && settings.queue &&
      *settings.queue != ledger_.address().queue) {
    ledger_.record(Work::old, [&] {
      ledger_.set_progress("queue", *settings.queue);
      ledger_.save(nullptr);
    });
  }
  if (ledger_.attempt().queue() != ledger_.address().queue) {  // A serial key holds in one queue.
    ledger_.unfenced(
        [&] { client::write_job(ledger_.session(), client::saga_job(ledger_.address())); });
    return false;
  }
  if (version > settings.version) {
    throw stuck(
        "unknown_version", "",
        fmt::format("The saga has version {}, but a worker has only {}. Deploy the newer code.",
                    version, settings.version));
  }
  if (ledger_.instance().state == "completed") {
    ledger_.record(Work::old, [&] { ledger_.turn_back(""); });
  } else if (settings.deadline && ledger_.entries().empty() &&
             ledger_.progress("deadline_ms").is_null()) {
    ledger_.fenced(Work::old, [&, time = *settings.deadline] {
      ledger_.set_progress("deadline_ms", time.count());
      ledger_.save(nullptr, {.history = {{"deadline", "", fmt::format("in {} ms", time.count())}}});
      client::write_job(ledger_.session(),
                        client::saga_job(ledger_.address(), deadline_timer, time));
    });
  }
  if (!ledger_.has_all_entries()) {
    throw stuck("journal_damaged", "",
                "The journal lacks some of its steps. Restore the saga's rows of saga_barrier.");
  }
  for (const auto& [name, entry] : ledger_.entries()) {
    last_position_ = std::max(last_position_, entry.position);
    if (!entry.skipped && name != core::rerun_marker_row.substr(core::step_row_prefix.size()))
      unreached_[entry.position] = name;
  }
  return true;
}

Turn::Ending Turn::call_function(const std::optional<std::string>& undoing) {
  replay_ = {undoing};
  begin_reading(nullptr);
  Ending ending;
  try {
    const UnknownMembers::Scope counting(&replay_.unknown);
    ending = checked_result("", function_(*this, ledger_.input()));
  } catch (const Refused& refused) {
    ending = refused;
  } catch (...) {
    ending = stop_for_exception();
  }
  if (has_step_on_other_thread_) ending = on_other_thread();
  if (replay_.stopped) ending = *replay_.stopped;
  const auto* const stop = std::get_if<Stop>(&ending);
  const bool has_failed =
      stop != nullptr && (stop->kind == Stop::Kind::stuck || stop->kind == Stop::Kind::interrupted);
  if (!unreached_.empty() && !has_failed) return not_reached("ends");
  return ending;
}

void Turn::conclude(const Ending& ending) {
  const auto* const refused = std::get_if<Refused>(&ending);
  const auto* const stop = std::get_if<Stop>(&ending);
  if (stop != nullptr && stop->kind != Stop::Kind::turn_back) {
    const bool can_be_cancelled = stop->reason == "handler_failed" ||
                                  stop->reason == "invalid_result" ||
                                  stop->reason == "limit_exceeded";
    if (!can_be_cancelled || !unreached_.empty()) throw Stop(*stop);
  }
  const auto decide = [&] {
    if (refused != nullptr && !ledger_.is_past_pivot())
      return ledger_.turn_back(clean_code(refused->code));
    if (ledger_.is_cancelled())
      return ledger_.turn_back(ledger_.read_row("local/cancel").value_or(JournalRow()).code);
    if (stop != nullptr) throw Stop(*stop);
    if (refused == nullptr) return ledger_.finish("completed", std::get<std::string>(ending));
    throw stuck("refused_after_pivot", replay_.last_reached,
                fmt::format("The refusal {} has left the function after its pivot.",
                            clean_code(refused->code)));
  };
  if (!ledger_.has_turned_back()) ledger_.fenced(Work::old, decide);
  if (ledger_.has_turned_back()) compensate();
}

// The function has ended, and its variables with it. So it runs again up to each step to undo.
void Turn::compensate() {
  std::map<std::int64_t, std::string, std::greater<>> open;
  for (const auto& [name, entry] : ledger_.entries()) {
    if (!entry.skipped && (entry.undo == "failed" || is_undo_open(entry, replay_.has_undo[name])))
      open[entry.position] = name;
  }
  for (const auto& [position, name] : open) {
    if (ledger_.entry(name)->undo == "failed") throw undo_has_failed(name);
    const auto ending = call_function(name);
    const auto* const stop = std::get_if<Stop>(&ending);
    if (stop == nullptr || stop->kind == Stop::Kind::turn_back) {
      throw stuck("handler_failed", name,
                  "The function has not reached the step again to undo it. Outside of steps, use "
                  "only the input and the results of steps.");
    }
    if (stop->kind != Stop::Kind::undone) throw Stop(*stop);
  }
  const auto* const state = ledger_.progress("cancelled") == true ? "cancelled" : "compensated";
  ledger_.record(Work::old, [&] { ledger_.finish(state); });
}

void Turn::enter(const std::string& name) {
  if (std::this_thread::get_id() != thread_) has_step_on_other_thread_ = true;
  if (has_step_on_other_thread_) throw on_other_thread();
  if (replay_.stopped) throw Stop(*replay_.stopped);
  check_name("the step's name", name, client::max_step_name_bytes).value();
  replay_.called = name;
  if (!replay_.running) return;
  replay_.stopped =
      stuck("handler_failed", name,
            fmt::format("The step starts while '{}' runs. Steps cannot be nested; use "
                        "a child saga for that.",
                        *replay_.running));
  throw Stop(*replay_.stopped);
}

const StepAttempt& Turn::take_attempt() {
  if (!replay_.attempt)
    client::refuse("no step is running. Call current_step in an action or an undo.");
  is_attempt_taken_ = true;
  return *replay_.attempt;
}

void Turn::begin_attempt(StepAttempt attempt) {
  replay_.attempt = std::move(attempt);
  is_attempt_taken_ = false;
}

void Turn::check_attempt_finished() const {
  if (is_attempt_taken_ && ledger_.attempt().stop_requested())
    throw Stop{Stop::Kind::interrupted, JobOutcome::cancelled()};
}

void Turn::begin_reading(const Entry* entry) {
  replay_.reading_after = entry == nullptr ? 0 : entry->position;
  last_position_ = std::max(last_position_, replay_.reading_after);
  replay_.unknown = {.only_answers = entry != nullptr && entry->kind != "children"};
  if (replay_.reading_after == last_position_) return;
  const auto& stored =
      field(ledger_.progress(unknown_fields), std::to_string(replay_.reading_after).c_str());
  replay_.unknown.allowed = stored.is_number_integer() ? stored.get<std::int64_t>() : 0;
}

void Turn::end_reading() {
  if (replay_.unknown.allowed || replay_.unknown.count == 0) return;
  auto counts = ledger_.progress(unknown_fields);
  counts[std::to_string(replay_.reading_after)] = replay_.unknown.count;
  ledger_.set_progress(unknown_fields, std::move(counts));
}

Entry Turn::reach(Step&& step) {
  end_reading();
  replay_.running = step.name();
  try {
    const UnknownMembers::Scope own_values(nullptr);
    settle(step);
  } catch (...) {
    if (!replay_.stopped) replay_.stopped = stop_for_exception();
  }
  replay_.running.reset();
  replay_.attempt.reset();
  if (replay_.stopped) throw Stop(*replay_.stopped);
  const auto& entry = ledger_.entries().at(step.name());
  begin_reading(&entry);
  if (entry.status != "ok") throw_outcome(entry);
  return entry;
}

void Turn::throw_outcome(const Entry& entry) const {
  const auto stored = [&](std::string_view kind, const char* name) {
    const auto* const text = ledger_.value(kind, entry.name);
    const auto json = text == nullptr ? Json() : Json::parse(*text, nullptr, false);
    return field(json, name).is_string() ? field(json, name).get<std::string>() : "";
  };
  if (entry.status != "failed" || stored("refusal", "code") == entry.code)
    throw Refused{entry.code};
  StepFailed failed(entry.code);
  failed.step = entry.name;
  failed.error_type = stored("failure", "type");
  failed.error_message = stored("failure", "message");
  throw StepFailed(failed);
}

void Turn::settle(Step& step) {
  const auto& name = step.name();
  const auto* const stored = ledger_.entry(name);
  if (!replay_.has_undo.emplace(name, step.has_undo()).second)
    throw stuck("handler_failed", name,
                "The function uses the step's name twice. In a loop, add a key.");
  if (stored != nullptr) {
    compare(step, *stored);
    unreached_.erase(stored->position);
    const bool has_timed_out = stored->status == "ok" && stored->code.empty() && !stored->skipped;
    if (step.needs_signal() && has_timed_out && !has_gone_further()) {
      throw stuck("definition_changed", name,
                  "The wait has timed out, but has no timeout now. Restore the timeout until the "
                  "saga has gone on.");
    }
  }
  replay_.last_reached = name;
  if (replay_.undoing ? replay_.undoing == name : stored == nullptr || !stored->skipped)
    step.check_input(ledger_.value("input", name));
  if (stored != nullptr && replay_.undoing == name) {
    undo(step, *stored);
    throw Stop{Stop::Kind::undone};
  }
  if (stored == nullptr || stored->status == "started") {
    admit_new_work(name);
    if (stored == nullptr && ledger_.entries().size() >= max_steps) {
      throw stuck("limit_exceeded", name,
                  "A saga can have 5000 steps. Use child sagas, or start a new saga to continue.");
    }
    step.run_action();
    if (ledger_.is_waiting()) throw Stop{Stop::Kind::suspended};
  }
  const auto& entry = ledger_.entries().at(name);
  if (entry.status == "cancelled") throw Stop{Stop::Kind::turn_back};
  if (entry.status == "failed" && !is_undo_settled(entry)) {
    admit_new_work(name);
    undo(step, entry);
  }
}

void Turn::compare(const Step& step, const Entry& entry) const {
  if (entry.kind != step.kind()) {
    throw stuck("definition_changed", entry.name,
                fmt::format("The step was stored as a {}, but is now a {}. Give it a new name.",
                            entry.kind, step.kind()));
  }
  if (entry.status == "unfinished" || entry.undo == "unfinished") {
    throw stuck("partly_committed", entry.name,
                "The step has committed in the middle of its work. Check that work, and then retry "
                "or skip the step.");
  }
  if (!is_undo_settled(entry) && !step.has_undo() && !ledger_.is_past_pivot())
    throw stuck("definition_changed", entry.name,
                "The step was stored with an undo, but has none now.");
}

void Turn::undo(Step& step, const Entry& entry) {
  if (is_undo_open(entry, step.has_undo())) {
    check_time();
    const bool was_overdue = step.is_undo_overdue(entry);
    step.run_undo();
    if (step.is_undo_overdue(entry) && !was_overdue) {
      throw stuck("undo_failed", entry.name,
                  "The step's undo keeps failing. It is retried slowly until it succeeds.");
    }
    if (ledger_.is_waiting()) throw Stop{Stop::Kind::suspended};
  }
  if (entry.undo == "failed") throw undo_has_failed(entry.name);
}

bool Turn::has_patch(const std::string& marker) const {
  return ledger_.entry(marker) != nullptr || !has_gone_further();
}

bool Turn::has_gone_further() const {
  return !unreached_.empty() || ledger_.has_turned_back();
}

void Turn::admit_new_work(const std::string& name) const {
  if (!unreached_.empty()) throw not_reached(fmt::format("starts '{}'", name));
  if (ledger_.has_turned_back()) throw Stop{Stop::Kind::turn_back};
  check_time();
}

void Turn::check_time() const {
  if (ledger_.attempt().stop_requested())
    throw Stop{Stop::Kind::interrupted, JobOutcome::cancelled()};
  if (deadline_.passed()) throw postponed("long_turn", milliseconds(1));
}

Stop Turn::not_reached(const std::string& what) const {
  const auto& name = unreached_.begin()->second;
  return stuck(
      "definition_changed", name,
      fmt::format("The function {} before it has reached the stored step '{}'. Restore that "
                  "step, and make the change under `patched` or a new version.",
                  what, name));
}

Stop Turn::stop_for_exception() const {
  try {
    throw;
  } catch (const Stop& stop) {
    return stop;
  } catch (...) {
    if (ledger_.attempt().stop_requested())
      return {Stop::Kind::interrupted, JobOutcome::cancelled()};
    const auto error = current_error();
    return stuck("handler_failed", replay_.called,
                 fmt::format("The function has thrown {}. `postrider saga errors` has the details.",
                             error.type),
                 error);
  }
}

}  // namespace postrider::saga_turns
