#pragma once
/// \file
/// The state machine of one instance of an event-driven process: the counterpart of `SagaMachine`
/// for a graph of states. The instance is `waiting` in a live state and `completed` in a final one.

#include <string>
#include <vector>

#include "core/sagas/saga_machine.hpp"

namespace postrider::core {

/// Ownership: borrows the definition, which is that of the instance and a process, and the change.
class ProcessMachine {
 public:
  ProcessMachine(const SagaDefinition& definition, SagaChange& change)
      : graph_(*definition.graph.process),
        functions_(definition.process),
        change_(change),
        progress_(change.instance.progress.process) {}

  /// Errors: `limit_exceeded`, retryable, when `input` would be deferred and too many are already.
  Result<void> check_room(const SagaInput& input) const;

  /// These two call handlers, which may throw. After an error the change is to be discarded.
  Result<SagaResult> apply(const SagaInput& input);
  /// Begins a new instance, and applies the deferred events that the state now takes.
  Result<void> advance();

 private:
  Result<SagaResult> on_timer(const SagaInput& input);
  SagaResult on_parent_undo(const SagaInput& input);
  /// `input.subject` is the name of an event or of a timer.
  Result<SagaResult> follow_rule(const SagaInput& input);
  Result<void> run(const ProcessFunctions::Handler& handler, const std::string& payload,
                   const std::vector<std::string>& targets);
  Result<void> write_effects(ProcessDecision& decision);
  void enter(const std::string& state);
  /// Null for an event that only another version knows.
  [[nodiscard]] const ProcessRule* rule_for(const SagaInput& input) const;
  [[nodiscard]] bool defers(const SagaInput& input) const;

  const ProcessGraph& graph_;
  const ProcessFunctions& functions_;
  SagaChange& change_;
  std::optional<ProcessProgress>& progress_;
};

}  // namespace postrider::core
