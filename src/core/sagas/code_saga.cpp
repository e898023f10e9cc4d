#include "core/sagas/code_saga.hpp"

#include <algorithm>
#include <utility>

#include "base/utf8.hpp"
#include "values/name_check.hpp"

namespace postrider::core {
namespace {

Error repair_refused(std::string message, std::string code = {}) {
  return {ErrorCode::invalid_argument, Disposition::reject, std::move(message), "saga",
          std::move(code)};
}

bool is_undone(SagaState state) {
  return state == SagaState::compensated || state == SagaState::cancelled;
}

Error already_ended(const SagaInstance& instance) {
  auto message =
      std::string("the saga is ").append(to_string(instance.state)) + " and cannot be changed.";
  if (const auto& parent = instance.progress.parent; parent && is_undone(instance.state)) {
    message += " If its parent " + parent->saga_id +
               " has passed its pivot, `saga retry` on the parent runs it again.";
  }
  return repair_refused(std::move(message), "too_late");
}

template <class Request>
CodeRepair recorded(const CodeSaga& saga, const std::string& step, std::string note,
                    const Request& request, Timestamp now) {
  constexpr std::size_t actor_bytes = 255;
  CodeRepair made{SagaChange(saga.instance, now)};
  if (!request.reason.empty()) note.append(": ").append(request.reason);
  made.change.record("operator", step, note);
  made.change.history.back().actor = clean_text(request.actor, actor_bytes);
  return made;
}

Result<void> turn_back(const CodeSaga& saga, SagaAction action, CodeRepair& made) {
  if (saga.past_pivot)
    return repair_refused("the saga has passed its pivot, so it cannot be compensated.",
                          "too_late");
  if (saga.erased)
    return repair_refused("the saga's data was erased, so its steps cannot be undone.", "too_late");
  if (const auto& parent = saga.instance.progress.parent; parent && saga.instance.finished_at) {
    return repair_refused("its parent relies on this saga. Compensate " + parent->saga_id +
                          " instead.");
  }
  using enum CodeMessage::Kind;
  made.message = CodeMessage{action == SagaAction::cancel ? cancel : undo};
  return {};
}

Result<void> send_signal(const CodeSaga& saga, const std::string& name, CodeRepair& made) {
  constexpr std::size_t signal_bytes = 200;
  if (auto checked = check_name("the signal", name, signal_bytes); !checked) return checked;
  const auto& wait = saga.wait;
  const bool names_step = wait && wait->step == name && !wait->signals.empty() &&
                          std::ranges::count(wait->signals, name) == 0;
  made.message = CodeMessage{CodeMessage::Kind::signal, names_step ? wait->signals.front() : name};
  return {};
}

bool has_open_undo(const CodeStep& step) {
  return step.undo == "started" || step.undo == "failed" || step.undo == "unfinished";
}

bool has_open_action(const CodeSaga& saga, const CodeStep& step) {
  if (saga.instance.progress.turned_back) return false;
  if (step.status == "started" || step.status == "unfinished") return true;
  return (step.status == "refused" || step.status == "failed") &&
         saga.instance.stuck_reason == "refused_after_pivot" && &step == &saga.steps.back();
}

void repair_undo(SagaAction action, CodeStep& step) {
  if (action == SagaAction::retry_step) {
    if (step.undo != "started") ++step.round;
    step.undo = "started";
    step.attempts = 0;
  } else {
    step.undo = action == SagaAction::answer_refused ? "failed" : "done";
  }
}

Result<void> repair_action(SagaAction action, CodeStep& step) {
  const bool succeeds = action == SagaAction::answer_ok || action == SagaAction::skip_step;
  if (step.kind == "children" && (!succeeds || step.status == "started"))
    return repair_refused("this step ends when its children do. Repair or cancel the children.");
  if (!succeeds && (step.kind == "sleep" || step.kind == "wait")) {
    return repair_refused(
        "this step only waits. Use `saga signal`, or end the wait with `saga skip-step`.");
  }
  // A transaction that is still `started` has never committed, so there is nothing to undo.
  if (action == SagaAction::skip_step && step.kind == "transaction" && step.status == "started")
    step.skipped = true;
  if (action == SagaAction::retry_step) {
    if (step.status != "started") ++step.round;
    step.status = "started";
    step.attempts = 0;
  } else {
    step.status = succeeds ? "ok" : "refused";
  }
  step.code = step.status == "refused" ? "operator" : "";
  if (step.status == "refused") step.undo.clear();
  return {};
}

/// An undone child has spent its idempotency keys, so a new saga takes its place. The effects of
/// an abandoned one are still there, and would be repeated.
Result<void> rerun_children(const CodeSaga& saga, CodeStep& step, CodeRepair& made) {
  const auto& states = saga.child_states;
  for (std::size_t index = 0; index < states.size(); ++index) {
    if (is_undone(states[index])) made.reruns.push_back(index);
  }
  if (made.reruns.empty() && step.status == "started")
    return repair_refused("none of the step's children has failed. Repair those that are stuck.");
  if (made.reruns.empty() && std::ranges::count(states, SagaState::abandoned) > 0) {
    return repair_refused(
        "an abandoned child has not been undone, so running it again could repeat its effects. "
        "Finish its work by hand, and use `saga skip-step` or `saga answer --value`.");
  }
  ++step.round;
  step.status = "started";
  step.code.clear();
  made.change.record(
      "rerun", step.name,
      std::to_string(made.reruns.size()) + " of " + std::to_string(states.size()) + " children");
  return {};
}

/// Gives an open step its result, or another one to a finished step of a saga that is stuck.
Result<void> set_result(const CodeSaga& saga, const CodeStep& stored, CodeStep& step) {
  if (step.kind == "sleep" || step.kind == "pivot" || step.kind == "patch")
    return repair_refused("this kind of step has no result. Leave out --value.");
  if (has_open_undo(step) || saga.instance.progress.turned_back)
    return repair_refused(
        "the saga is undoing steps, and an undo has no result. Leave out --value.");
  if (has_open_action(saga, stored)) {
    if (auto answered = repair_action(SagaAction::answer_ok, step); !answered) return answered;
  } else if (step.status != "ok" || saga.instance.stuck_reason.empty()) {
    return repair_refused(
        "a result can be replaced only if the step has succeeded and its saga is stuck.");
  }
  // A wait without the name of a signal has timed out, and its result is not read.
  if (step.kind == "wait" && step.code.empty()) {
    const bool waits = saga.wait && saga.wait->step == step.name && !saga.wait->signals.empty();
    step.code = waits ? saga.wait->signals.front() : step.name;
  }
  return {};
}

Result<void> repair_step(const CodeSaga& saga, const CodeIntervention& asked, CodeRepair& made) {
  const auto found = std::ranges::find(saga.steps, asked.step, &CodeStep::name);
  if (found == saga.steps.end())
    return repair_refused("the saga has no such step. `postrider saga show` lists its steps.");
  auto& step = made.step.emplace(*found);
  made.ends_wait = saga.wait && saga.wait->step == step.name;
  if (asked.value) return set_result(saga, *found, step);
  if (asked.action == SagaAction::skip_step && saga.stuck_step == step.name &&
      saga.instance.stuck_reason == "definition_changed") {
    step.skipped = true;
    // A function that still reaches the step would otherwise run it again.
    if (step.status == "started" &&
        (step.kind == "transaction" || step.kind == "step" || step.kind == "call"))
      step.status = "ok";
    return {};
  }
  if (has_open_undo(step)) {
    repair_undo(asked.action, step);
    return {};
  }
  if (has_open_action(saga, *found)) {
    return saga.child_states.empty() ? repair_action(asked.action, step)
                                     : rerun_children(saga, step, made);
  }
  return repair_refused(
      "neither this step nor its undo is unfinished. `postrider saga show` lists the steps.");
}

}  // namespace

std::string child_key(const std::string& parent_id, const std::string& step, std::size_t index,
                      std::int64_t round) {
  const auto key = parent_id + "/" + step + "/" + std::to_string(index);
  return round == 0 ? key : key + "." + std::to_string(round);
}

std::vector<std::string> children_of(const CodeSaga& saga, const CodeStep& step,
                                     std::int64_t limit) {
  const auto rerun = saga.rerun_children.find(step.name);
  std::vector<std::string> ids;
  while (std::ssize(ids) < std::min(step.children, limit)) {
    const auto index = ids.size();
    ids.push_back(
        rerun != saga.rerun_children.end() && index < rerun->second.size()
            ? rerun->second[index]
            : derived_id("saga", step.child_saga, child_key(saga.instance.id, step.name, index)));
  }
  return ids;
}

DeadlineEffect effect_of_deadline(const CodeSaga& saga) {
  const auto& instance = saga.instance;
  if (instance.finished_at || instance.progress.turned_back || instance.progress.overdue)
    return DeadlineEffect::none;
  if (!saga.past_pivot) return DeadlineEffect::turn_back;
  return saga.wait || instance.state != SagaState::running ? DeadlineEffect::alert
                                                           : DeadlineEffect::alert_later;
}

Result<CodeRepair> repair(const CodeSaga& saga, const CodeIntervention& intervention,
                          Timestamp now) {
  using enum SagaAction;
  const auto action = intervention.action;
  const auto& instance = saga.instance;
  if ((action == skip_step || action == abandon) && intervention.reason.empty()) {
    return repair_refused(
        "this leaves work undone, so a reason must be recorded in the history. Give a reason.");
  }
  if (intervention.value && action != signal && action != answer_ok)
    return repair_refused("only a signal and the answer ok have a value. Leave out --value.");
  const bool has_ended = instance.finished_at.has_value();
  if ((action == cancel && instance.progress.turned_back) ||
      (action == resume && has_ended && instance.stuck_reason.empty()))
    return CodeRepair{SagaChange(instance, now)};
  const bool reopens = action == compensate && instance.state == SagaState::completed;
  if (has_ended && !reopens && action != resume) return already_ended(instance);

  const bool whole =
      action == cancel || action == compensate || action == abandon || action == resume;
  auto made = recorded(saga, whole ? "" : intervention.step,
                       std::string(to_string(action)) + (intervention.value ? " with a value" : ""),
                       intervention, now);
  made.value = intervention.value;
  auto& after = made.change.instance;
  Result<void> done;
  if (action == abandon) {
    made.change.record("state", "", std::string(to_string(instance.state)) + " -> abandoned");
    after.state = SagaState::abandoned;
    after.finished_at = now;
    made.ends_wait = true;
  } else if (action == cancel || action == compensate) {
    done = turn_back(saga, action, made);
  } else if (action == signal) {
    done = send_signal(saga, intervention.step, made);
  } else if (!whole) {
    done = repair_step(saga, intervention, made);
  }
  if (!done) return done.error();
  if (after.finished_at && !reopens) after.stuck_reason.clear();
  if (made.ends_wait) after.progress.timers.clear();
  return made;
}

Result<CodeRepair> repair(const CodeSaga& saga, const SagaMigration& migration, Timestamp now) {
  if (saga.instance.finished_at) return already_ended(saga.instance);
  auto made = recorded(saga, "", "migrate to version " + std::to_string(migration.to.version),
                       migration, now);
  made.change.instance.version = migration.to.version;
  return made;
}

}  // namespace postrider::core
