// What operators may do to a saga, and when.

#include <algorithm>
#include <utility>

#include <postrider/codec.hpp>

#include "base/utf8.hpp"
#include "core/sagas/saga_decisions.hpp"
#include "core/sagas/saga_machine.hpp"

namespace postrider::core {
namespace {

using enum StepState;

constexpr std::size_t most_actor_bytes = 255;

Error not_allowed(std::string message, std::string code = {}) {
  return {ErrorCode::invalid_argument, Disposition::reject, std::move(message), "saga",
          std::move(code)};
}

bool concerns_whole_saga(SagaAction action) {
  return action == SagaAction::cancel || action == SagaAction::compensate ||
         action == SagaAction::abandon || action == SagaAction::resume;
}

template <class Request>
void record_operator(SagaChange& change, const std::string& step, std::string note,
                     const Request& request) {
  if (!request.reason.empty()) note.append(": ").append(request.reason);
  change.record("operator", step, note);
  change.history.back().actor = clean_text(request.actor, most_actor_bytes);
}

bool same_role(const SagaStep& one, const SagaStep& other) {
  return one.name == other.name && one.kind == other.kind && one.parallel == other.parallel &&
         one.signal == other.signal && one.command.empty() == other.command.empty();
}

Result<void> check_process_migration(const SagaInstance& instance, const SagaGraph& to) {
  const auto& progress = instance.progress;
  if (instance.finished_at || !progress.process || !to.process)
    return not_allowed(
        "only a running event-driven process can be migrated, and only to another process. Let it "
        "finish on its current version.");
  const auto declared = [&](const SagaTimer& timer) {
    return timer.step.empty() || std::ranges::count(to.process->timers, timer.step) > 0;
  };
  if (std::ranges::count(to.process->live_states, progress.process->state) > 0 &&
      std::ranges::all_of(progress.timers, declared))
    return {};
  return not_allowed("the new version lacks the state '" + progress.process->state +
                     "' or a timer that is set. Migrate the process when it has moved on.");
}

}  // namespace

Result<void> SagaMachine::intervene(const SagaIntervention& intervention) {
  const auto action = intervention.action;
  const auto& instance = change_.instance;
  if ((action == SagaAction::skip_step || action == SagaAction::abandon) &&
      intervention.reason.empty()) {
    return not_allowed(
        "this leaves work undone, so a reason must be recorded in the history. Give a reason.");
  }
  if (action == SagaAction::cancel && progress_.turned_back) return {};
  if (action == SagaAction::resume && progress_.parked.empty()) return {};
  const bool reopens = action == SagaAction::compensate && instance.state == SagaState::completed;
  if (instance.finished_at && !reopens) {
    return not_allowed(
        std::string("the saga is ").append(to_string(instance.state)) + " and cannot be changed.",
        "too_late");
  }

  const bool whole = concerns_whole_saga(action);
  record_operator(change_, whole ? "" : intervention.step, std::string(to_string(action)),
                  intervention);
  if (auto done = whole ? intervene_in_saga(action) : intervene_in_step(intervention); !done)
    return done;
  if (!instance.finished_at) change_.set_timer(TimerKind::resume, "", {});
  update_state();
  return {};
}

Result<void> SagaMachine::intervene_in_saga(SagaAction action) {
  if (action == SagaAction::abandon) {
    progress_.parked.clear();
    progress_.held.clear();
    change_.finish(SagaState::abandoned);
    return {};
  }
  if (action == SagaAction::resume) {
    progress_.failing_since.reset();
    return {};
  }
  if (graph_.process) {
    return not_allowed(
        "an event-driven process has no steps to undo. Send it an event, or abandon it.");
  }
  if (!can_turn_back()) {
    return not_allowed(
        "the pivot has been sent, so the saga cannot be compensated. If you know that the pivot "
        "failed, answer it as refused.",
        "too_late");
  }
  if (change_.instance.finished_at && progress_.parent) {
    return not_allowed("its parent relies on this saga. Compensate " + progress_.parent->saga_id +
                       " instead.");
  }
  if (action == SagaAction::cancel) progress_.cancelled = true;
  turn_back(action == SagaAction::cancel ? "cancelled" : "operator");
  return {};
}

Result<void> SagaMachine::intervene_in_step(const SagaIntervention& intervention) {
  const auto step = index_of(intervention.step);
  if (step == graph_.steps.size()) {
    return not_allowed("the saga has no step '" + intervention.step +
                       "'. `postrider saga show` lists its steps.");
  }
  auto& current = progress_.steps[step];
  if (!allows(intervention.action, step)) {
    return not_allowed(
        "step '" + intervention.step + "' is in the state " +
        std::string(to_string(current.state)) +
        ", which does not allow this. `postrider saga show` says what the saga waits for.");
  }
  const bool in_undo = is(step, undoing, undo_failed);
  if (intervention.action == SagaAction::skip_step) {
    // Attempts tell `go_back` whether a skipped step still has to be undone.
    current.attempts = in_undo ? 0 : std::max<std::int64_t>(current.attempts, 1);
    move(step, skipped);
  } else if (intervention.action == SagaAction::answer_ok) {
    answer(step, {AnswerKind::ok, "operator"});
  } else if (intervention.action == SagaAction::answer_refused) {
    answer(step, {AnswerKind::refused, "operator"});
  } else if (is(step, waiting)) {
    signal(step);
  } else {
    move(step, in_undo ? undoing : sent);
  }
  return {};
}

bool SagaMachine::allows(SagaAction action, Index step) const {
  if (!is(step, waiting)) {
    return action != SagaAction::signal && is(step, sent, asking, undecided, undoing, undo_failed);
  }
  // A waiting pivot must not be sent again between a cancellation and its first undo.
  if (progress_.turned_back) return false;
  return action == SagaAction::signal || action == SagaAction::skip_step ||
         (action == SagaAction::retry_step && !graph_.steps[step].command.empty());
}

Result<void> SagaMachine::migrate(const SagaMigration& migration) {
  if (auto checked = check_migration(migration.to); !checked) return checked;
  auto& instance = change_.instance;
  if (migration.convert) {
    const auto before = json_codec().decode(instance.saga_data);
    if (!before) return before.error();
    const auto after = migration.convert(*before);
    if (!after) return after.error();
    auto encoded = encode_saga_data(*after);
    if (!encoded) return encoded.error();
    instance.saga_data = std::move(encoded).value();
  }
  instance.version = migration.to.version;
  instance.fingerprint = fingerprint(migration.to);
  progress_.steps.resize(migration.to.steps.size());
  record_operator(change_, "", "migrate to version " + std::to_string(instance.version), migration);
  change_.set_timer(TimerKind::resume, "", {});
  return {};
}

Result<void> SagaMachine::check_migration(const SagaGraph& to) const {
  if (const auto faults = validate(to); !faults.empty()) return not_allowed(faults.front());
  if (to.name != graph_.name)
    return not_allowed("that is a different saga. Name a version of '" + graph_.name + "'.");
  if (graph_.process || to.process) return check_process_migration(change_.instance, to);
  if (change_.instance.finished_at || progress_.turned_back || any_step(sent) || any_step(asking) ||
      any_step(undecided)) {
    return not_allowed(
        "a saga can only be migrated while it waits for a signal. Keep its version deployed until "
        "then, or until it finishes.");
  }
  for (Index step = 0; step < graph_.steps.size(); ++step) {
    if (is(step, planned) ||
        (step < to.steps.size() && same_role(graph_.steps[step], to.steps[step])))
      continue;
    return not_allowed("step '" + graph_.steps[step].name +
                       "' has begun, and the new version moves or changes it. Let the saga finish "
                       "on its own version.");
  }
  return {};
}

}  // namespace postrider::core
