#include "simulator/saga_participants.hpp"

#include <string>
#include <utility>

namespace postrider::simulation {
namespace {

std::size_t step_of(const NewEvent& command) {
  return std::stoul(command.headers.at(saga_header::step));
}

}  // namespace

SagaParticipants::SagaParticipants(Run& run, const SagaGraph& graph)
    : run_(run),
      graph_(graph),
      fault_percent_(run.choices.one_of({0U, 20U, 50U})),
      services_(graph.steps.size()) {}

// ---- the barrier of postrider/saga/participant.hpp

NewEvent SagaParticipants::answer(const NewEvent& command) {
  const auto step = step_of(command);
  auto& service = services_[step];
  const auto kind = command.type == undo ? run_undo(service) : run_action(service, command);
  run_.history.note("the {} of step {} arrives: {}", command.type, step, to_string(kind));
  if (service.effects > 1) run_.history.violate("G16", "step {} takes effect twice", step);
  return reply_event(reply_address(command.headers).value(), {kind});
}

AnswerKind SagaParticipants::run_action(Service& service, const NewEvent& command) {
  const auto round = std::stoll(command.headers.at(saga_header::round));
  if (service.effects > 0 && !run_.planted("no_barrier")) return AnswerKind::ok;
  if (service.undone || round <= service.refused_round) return AnswerKind::refused;
  const auto kind = command.type == ask ? AnswerKind::refused : run_handler();
  if (kind == AnswerKind::ok) {
    ++service.effects;
    service.late = turned_back_;
  }
  if (kind == AnswerKind::refused) service.refused_round = round;
  return kind;
}

AnswerKind SagaParticipants::run_undo(Service& service) {
  // In any other step, this defect would break the order of G19 first.
  if (run_.planted("late_success_kept") && service.late && &service == &services_.front())
    return AnswerKind::ok;
  if (service.effects > 0) {
    if (const auto kind = run_handler(); kind != AnswerKind::ok) return kind;
    --service.effects;
  } else if (!service.undone) {
    run_.history.reach(Situation::undo_before_action);
    if (run_.planted("empty_undo_forgotten")) return AnswerKind::ok;
  }
  service.undone = true;
  return AnswerKind::ok;
}

AnswerKind SagaParticipants::run_handler() {
  if (!run_.choices.chance(fault_percent_)) return AnswerKind::ok;
  return run_.choices.one_of({AnswerKind::refused, AnswerKind::unknown});
}

// ---- checks

void SagaParticipants::on_sent(const NewEvent& command) {
  const auto step = step_of(command);
  run_.history.note("  the {} of step {} is sent", command.type, step);
  if (command.type == act) check_action(step);
  if (command.type == undo) check_undo(step);
}

void SagaParticipants::check_action(std::size_t step) {
  if (turned_back_) run_.history.violate("G20", "step {} is sent after the saga turned back", step);
  auto first_of_group = step;
  while (graph_.steps[first_of_group].parallel)
    --first_of_group;
  for (std::size_t earlier = 0; earlier < first_of_group; ++earlier) {
    if (!lacks_effect(earlier)) continue;
    run_.history.violate("G18", "step {} is sent before step {} is done", step, earlier);
  }
}

void SagaParticipants::check_undo(std::size_t step) {
  if (std::exchange(services_[step].undo_sent, true)) {
    run_.history.reach(Situation::compensation_retried);
  }
  for (auto later = step + 1; later < services_.size(); ++later) {
    if (!needs_undo(later) || (graph_.continue_undo && services_[later].undo_sent)) continue;
    run_.history.violate("G19", "step {} is undone while step {} is in effect", step, later);
  }
}

void SagaParticipants::check(const SagaInstance& instance) {
  turned_back_ = turned_back_ || instance.progress.turned_back;
  if (!instance.finished_at) return;
  const bool forward = instance.state == SagaState::completed;
  for (std::size_t step = 0; step < services_.size(); ++step) {
    if (!(forward ? lacks_effect(step) : needs_undo(step))) continue;
    if (!forward && services_[step].late)
      run_.history.violate("G20", "step {} has succeeded late, and is not undone", step);
    run_.history.violate(forward ? "G18" : "G19", "the saga is {}, but step {} is {}",
                         to_string(instance.state), step, forward ? "not done" : "in effect");
  }
}

bool SagaParticipants::lacks_effect(std::size_t step) const {
  const auto& declared = graph_.steps[step];
  return !declared.command.empty() && !declared.conditional && services_[step].effects == 0;
}

// Also true of the pivot and what follows it, which nothing can undo.
bool SagaParticipants::needs_undo(std::size_t step) const {
  const auto& declared = graph_.steps[step];
  const bool harmless = declared.kind == StepKind::compensatable && declared.undo.empty();
  return services_[step].effects > 0 && !harmless;
}

}  // namespace postrider::simulation
