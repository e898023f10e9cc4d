#pragma once
/// \file
/// The state machine of one saga instance. It makes one `SagaChange`, which the caller stores in
/// one transaction; saga_decisions.hpp has the entry points.
///
/// A step:
///
///     planned ─▶ sent ─(retries used up)─▶ asking ─(the same)─▶ unknown; the pivot: undecided
///                 │ ▲                                              │
///                 │ └─(signal)─ waiting ◀─┐                        │ (the saga turns back)
///                 ├─▶ refused ────────────┘                        ▼
///                 └─▶ ok ───────(the saga turns back)─────────▶ undoing ─▶ undone
///                                                                  └─────▶ undo_failed
///
/// An undo that was never answered is still sent from time to time while it is `undo_failed`.
///
/// The state of the saga follows from those of its steps. The work has two halves. Inputs change
/// steps and mark commands as due; `advance` then starts further steps and builds the commands.
/// An operator's process lacks the definition's functions, so it does the first half only.

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/saga/definition.hpp>
#include <postrider/saga/instance.hpp>

#include "base/derived_id.hpp"

namespace postrider::core {

/// An instance, and what has to be written together with it.
struct SagaChange {
  SagaChange(SagaInstance changed, Timestamp at);

  void record(std::string_view what, std::string_view step, std::string_view note);
  /// Replaces the timer of the step; without a step, the timer of that kind.
  void set_timer(TimerKind kind, const std::string& step, milliseconds delay);
  /// Records a new state, and announces the end of the saga or that it has become stuck.
  void enter(SagaState state, const std::string& stuck_reason);
  /// Ends the instance, and answers its parent.
  void finish(SagaState state);
  void cancel_timer(const std::string& step);
  /// Replaces members of the data. Others stay: newer code may have written them.
  Result<void> merge_data(FieldValue saga_data, FieldValue changes);

  SagaInstance instance;
  Timestamp now;
  std::vector<NewEvent> events;
  /// For the generation of each new timer with a command, that command's index in `events`. Whoever
  /// stores the change gives the event an id, and writes it into the timer.
  std::map<std::int64_t, std::size_t> timed_commands;
  std::vector<SagaHistoryEntry> history;
  SagaResult result = SagaResult::applied;

 private:
  NewEvent& emit(std::string_view what);
};

using postrider::derived_id;

/// The timer that a timer input names, if it is still set.
[[nodiscard]] const SagaTimer* find_timer(const SagaInstance& instance, const SagaInput& input);

/// Ownership: borrows the graph, which is that of the instance, and the change.
class SagaMachine {
 public:
  using Functions = std::vector<StepFunctions>;

  SagaMachine(const SagaGraph& graph, SagaChange& change)
      : graph_(graph), change_(change), progress_(change.instance.progress) {}

  /// These two call `functions`, which may throw. After an error the change is to be discarded.
  Result<SagaResult> apply(const SagaInput& input, const Functions& functions);
  Result<void> advance(const Functions& functions);

  Result<void> intervene(const SagaIntervention& intervention);
  /// Afterwards the instance no longer belongs to this machine's graph.
  Result<void> migrate(const SagaMigration& migration);

 private:
  using Index = std::size_t;

  // Inputs: saga_machine_inputs.cpp.
  SagaResult on_reply(const SagaInput& input, const Functions& functions);
  SagaResult on_action_reply(Index step, SagaReply reply, const StepFunctions& functions);
  SagaResult on_undo_reply(Index step, const SagaReply& reply);
  SagaResult on_timer(const SagaInput& input);
  Result<SagaResult> on_signal(const SagaInput& input, const Functions& functions);
  SagaResult on_parent_undo(const SagaInput& input);
  void answer(Index step, const SagaReply& reply);
  void refuse(Index step);
  void retry_or_give_up(Index step);
  void give_up(Index step);
  void signal(Index step);
  Result<void> keep(const StepFunctions& functions, std::string_view payload);

  // Operators: saga_machine_operators.cpp.
  Result<void> intervene_in_saga(SagaAction action);
  Result<void> intervene_in_step(const SagaIntervention& intervention);
  Result<void> check_migration(const SagaGraph& to) const;
  [[nodiscard]] bool allows(SagaAction action, Index step) const;

  // Moving on: saga_machine.cpp.
  Result<void> go_forward(const Functions& functions);
  Result<void> start_step(Index step, const StepFunctions& functions);
  void go_back();
  void stop_step(Index step);
  Result<void> send(Index step, const StepFunctions& functions);
  void schedule_slow_undo(Index step);
  void turn_back(std::string_view code);
  void update_state();
  void move(Index step, StepState state);
  [[nodiscard]] bool can_turn_back() const;
  [[nodiscard]] bool any_step(StepState state) const;
  [[nodiscard]] bool awaits_retry(Index step) const;
  [[nodiscard]] std::string alert() const;
  [[nodiscard]] std::string action_id(Index step) const;
  [[nodiscard]] std::string undo_id(Index step) const;
  /// The number of steps when there is no such step.
  [[nodiscard]] Index index_of(std::string_view name) const;

  template <class... States>
  [[nodiscard]] bool is(Index step, States... states) const {
    return ((progress_.steps[step].state == states) || ...);
  }

  const SagaGraph& graph_;
  SagaChange& change_;
  SagaProgress& progress_;
};

}  // namespace postrider::core
