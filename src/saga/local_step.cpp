#include "saga/local_step.hpp"

#include <algorithm>

#include "core/sagas/saga_decisions.hpp"
#include "saga/barrier.hpp"

namespace postrider::saga_sql {
namespace {

bool awaits_local_command(const StepProgress& step, CommandKind kind, const Event& command) {
  if (kind == CommandKind::undo)
    return step.state == StepState::undoing || step.state == StepState::undo_failed;
  return (step.state == StepState::sent || step.state == StepState::undecided) &&
         saga_header_of(command.headers, saga_header::round) == std::to_string(step.round);
}

}  // namespace

Result<std::optional<SagaReply>> run_local_step(const SagaTransaction& transaction,
                                                const SagaDefinition& definition,
                                                const SagaInstance& instance,
                                                const Event& command) {
  const auto& steps = definition.graph.steps;
  const auto step =
      std::ranges::find(steps, saga_header_of(command.headers, saga_header::step), &SagaStep::name);
  if (step == steps.end() || instance.finished_at) return std::optional<SagaReply>();
  const auto index = static_cast<std::size_t>(step - steps.begin());
  const auto& progress = instance.progress.steps[index];
  const auto& functions = definition.steps[index];
  const auto kind = command.type == step->undo ? CommandKind::undo : CommandKind::action;
  const auto& function = kind == CommandKind::undo ? functions.local_undo : functions.local;
  if (!function || !awaits_local_command(progress, kind, command))
    return std::optional<SagaReply>();

  const auto saga_data = json_codec().decode(instance.saga_data);
  if (!saga_data) return saga_data.error();
  // The prefix marks the rows that are purged with the instance.
  const auto reply = pass_barrier(
      transaction.session(), {instance.id, "local/" + step->name, progress.round, kind},
      [&] { return core::guarded([&] { return function(transaction, *saga_data); }); });
  if (!reply) return reply.error();
  return std::optional(*reply);
}

}  // namespace postrider::saga_sql
