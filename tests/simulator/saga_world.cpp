// One instance of a random saga on the state machine that is shipped. Its commands and replies are
// lost, repeated and reordered; its timers are late and repeated. One message is one transaction
// under the lock of the instance's row, so the order of messages is all there is to schedule.
#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "core/sagas/saga_decisions.hpp"
#include "simulator/saga_participants.hpp"
#include "simulator/scheduler.hpp"

namespace postrider::simulation {
namespace {

using namespace std::chrono_literals;

SagaStep draw_saga_step(Choices& choices, std::size_t index, StepKind kind) {
  SagaStep step;
  step.name = std::to_string(index);
  step.kind = kind;
  step.command = SagaParticipants::act;
  step.timeout = 1s;
  step.retry_delays.assign(choices.below(2) + (kind == StepKind::retriable ? 1 : 0), 300ms);
  step.undo_retry_delays.assign(choices.below(3), 300ms);
  step.parallel = choices.chance(30);
  step.conditional = choices.chance(10) && kind != StepKind::pivot;
  if (choices.chance(25)) step.signal = "signal-" + step.name;
  if (choices.chance(40) && !step.signal.empty() && kind != StepKind::pivot) step.command.clear();
  const bool may_ask = !step.command.empty() && kind != StepKind::retriable;
  if (choices.chance(30) && may_ask) step.ask = SagaParticipants::ask;
  if (!choices.chance(10) && may_ask && kind != StepKind::pivot) step.undo = SagaParticipants::undo;
  return step;
}

SagaDefinition draw_saga(Choices& choices) {
  constexpr std::size_t most_steps = 5;
  SagaDefinition definition;
  auto& graph = definition.graph;
  graph.name = "s";
  graph.deadline = choices.one_of({0s, 0s, 3s});
  graph.continue_undo = choices.chance(30);
  const auto pivot = most_steps - choices.below(most_steps);
  for (std::size_t index = 0; index < most_steps; ++index) {
    const auto kind = index < pivot    ? StepKind::compensatable
                      : index == pivot ? StepKind::pivot
                                       : StepKind::retriable;
    auto step = draw_saga_step(choices, index, kind);
    step.parallel = step.parallel && index > 0 && graph.steps.back().kind == kind;
    graph.steps.push_back(std::move(step));
  }
  graph.steps.resize(2 + choices.below(most_steps - 1));
  POSTRIDER_ASSERT(validate(graph).empty());

  StepFunctions functions;
  functions.command = functions.undo =
      functions.ask = [](const FieldValue& fields, const StepRef&) { return fields; };
  functions.condition = [](const FieldValue&) { return false; };
  definition.steps.assign(graph.steps.size(), functions);
  return definition;
}

class SagaWorld {
 public:
  explicit SagaWorld(Run& run) : run_(run) {}
  void play();

 private:
  using Channel = std::vector<NewEvent>;

  void deliver_message();
  void pass_time() { advance(choices_.one_of({100ms, 300ms, 1000ms})); }
  void send_signal() { signal(graph_.steps[choices_.below(graph_.steps.size())]); }
  void retry_step();
  void cancel() { intervene({SagaAction::cancel}); }
  void toggle_definition();
  void play_healed();
  void unblock();

  void advance(milliseconds by);
  void deliver_from(Channel& channel);
  void signal(const SagaStep& step);
  void give(SagaInput message);
  void intervene(const SagaIntervention& intervention);
  void commit(core::SagaChange change);
  void publish(NewEvent event);
  [[nodiscard]] bool any_step(StepState state) const;

  Run& run_;
  Choices& choices_ = run_.choices;
  History& history_ = run_.history;
  Scheduler scheduler_{choices_};
  const SagaDefinition definition_ = draw_saga(choices_);
  const SagaGraph& graph_ = definition_.graph;
  SagaParticipants participants_{run_, graph_};
  const unsigned loss_percent_ = choices_.one_of({0U, 10U, 30U});
  const unsigned copy_percent_ = choices_.one_of({0U, 30U});

  SagaInstance row_;
  SagaInstance row_before_;
  std::array<Channel, 3> channels_;
  Channel& commands_ = channels_[0];
  Channel& replies_ = channels_[1];
  Channel& due_timers_ = channels_[2];
  Channel timers_;
  Channel resent_;  // by a mutant
  bool deployed_ = true;
  int ends_announced_ = 0;
};

void SagaWorld::play() {
  static constexpr auto moves = std::to_array<MoveOf<SagaWorld>>({
      {&SagaWorld::deliver_message, 100, true},
      {&SagaWorld::pass_time, 20, true},
      {&SagaWorld::send_signal, 10, true},
      {&SagaWorld::retry_step, 6, false},
      {&SagaWorld::cancel, 3, false},
      {&SagaWorld::toggle_definition, 4, false},
  });
  for (const auto& step : graph_.steps) {
    history_.note("step {}: {}{}{}{}", step.name, to_string(step.kind),
                  step.parallel ? ", parallel" : "", step.conditional ? ", skipped" : "",
                  step.signal.empty() ? "" : ", with a signal");
  }
  commit(core::start_saga(definition_, {"1", {FieldMembers{}}}, run_.clock.wall()).value());
  play_moves(*this, moves, choices_, history_);
  play_healed();
}

void SagaWorld::deliver_message() {
  auto& channel = scheduler_.choose(channels_, [](const Channel& each) { return !each.empty(); });
  if (!channel.empty()) deliver_from(channel);
}

void SagaWorld::retry_step() {
  intervene({SagaAction::retry_step, graph_.steps[choices_.below(graph_.steps.size())].name});
}

void SagaWorld::toggle_definition() {
  deployed_ = !deployed_;
  history_.note("the orchestrator {} the definition", deployed_ ? "has" : "lacks");
}

// Every message that is still under way arrives, also after the end of the saga.
void SagaWorld::play_healed() {
  history_.note("faults end");
  deployed_ = true;
  const auto deadline = run_.now() + time_to_recover;
  for (int turn = 0; !history_.violation(); ++turn) {
    const auto channel = std::ranges::find_if(channels_, [](auto& each) { return !each.empty(); });
    if (run_.now() > deadline || turn > most_turns_at_once) {
      history_.violate("G18", "the saga stays {}", to_string(row_.state));
    } else if (channel != channels_.end()) {
      deliver_from(*channel);
    } else if (row_.finished_at) {
      break;
    } else {
      unblock();
      advance(500ms);
    }
  }
  if (ends_announced_ != 1) history_.violate("G18", "the end is told {} times", ends_announced_);
}

// People act only on what the saga shows them: one that is silently stuck stays so.
void SagaWorld::unblock() {
  for (std::size_t step = 0; step < graph_.steps.size(); ++step) {
    const auto state = row_.progress.steps[step].state;
    if (state == StepState::waiting) signal(graph_.steps[step]);
    const bool given_up = state == StepState::undo_failed || state == StepState::undecided;
    if (given_up && !row_.stuck_reason.empty()) {
      intervene({SagaAction::retry_step, graph_.steps[step].name});
    }
  }
}

void SagaWorld::advance(milliseconds by) {
  run_.advance(by);
  for (auto& timer : std::exchange(timers_, {}))
    publish(std::move(timer));
}

// A copy also stands for a commit whose answer was lost. Timers are rows, and are never lost.
void SagaWorld::deliver_from(Channel& channel) {
  const auto event = choices_.take_from(channel);
  if (choices_.chance(copy_percent_)) channel.push_back(event);
  if (&channel == &due_timers_) return give(core::timer_input(event.headers));
  if (choices_.chance(loss_percent_)) {
    return history_.note("a {} is lost", &channel == &replies_ ? "reply" : "command");
  }
  if (&channel == &replies_) return give(core::reply_input(event.headers, event.payload));
  replies_.push_back(participants_.answer(event));
  participants_.check(row_);
}

void SagaWorld::signal(const SagaStep& step) {
  if (!step.signal.empty()) give({SagaInputKind::signal, step.signal});
}

void SagaWorld::give(SagaInput message) {
  auto& answer = message.content.answer;
  if (run_.planted("unknown_step_not_undone") && answer == AnswerKind::unknown)
    answer = AnswerKind::refused;
  if (run_.planted("failed_undo_ignored") && any_step(StepState::undoing)) answer = AnswerKind::ok;
  const bool overtaken =
      run_.planted("saga_row_unlocked") && choices_.chance(20) && !row_before_.id.empty();

  const core::DefinitionLookup lookup{deployed_ ? &definition_ : nullptr, "unknown_version"};
  auto change =
      core::deliver(lookup, overtaken ? row_before_ : row_, message, run_.clock.wall()).value();
  if (change.result == SagaResult::stale_timer) history_.reach(Situation::stale_timer);
  if (change.result == SagaResult::held) history_.reach(Situation::saga_parked);
  // As in `Sagas::handle`, a change that leaves no trace is not stored.
  if (change.result == SagaResult::applied || !change.history.empty() || !change.events.empty()) {
    commit(std::move(change));
  }
}

void SagaWorld::intervene(const SagaIntervention& intervention) {
  auto graph = graph_;
  for (auto& step : graph.steps) {
    if (run_.planted("pivot_cancelled")) step.kind = StepKind::compensatable;
  }
  core::SagaChange change(row_, run_.clock.wall());
  if (core::SagaMachine(graph, change).intervene(intervention)) commit(std::move(change));
}

void SagaWorld::commit(core::SagaChange change) {
  for (const auto& entry : change.history) {
    if (entry.what == "late_reply") history_.reach(Situation::late_reply);
    if (entry.what == "sent") continue;
    history_.note("{}{}{}: {}", entry.what, entry.step.empty() ? "" : ", step ", entry.step,
                  entry.note);
  }
  if (row_.finished_at && change.instance.state != row_.state) {
    history_.violate("G18", "a saga that was {} goes on", to_string(row_.state));
  }
  row_before_ = std::exchange(row_, std::move(change.instance));
  if (run_.planted("commands_after_commit") && choices_.chance(10)) change.events.clear();
  for (auto& event : change.events)
    publish(std::move(event));
  participants_.check(row_);
  if (row_.progress.turned_back && !resent_.empty()) publish(resent_.back());
  if (any_step(StepState::undo_failed)) history_.reach(Situation::undo_given_up);
  if (any_step(StepState::undecided)) history_.reach(Situation::pivot_undecided);
}

void SagaWorld::publish(NewEvent event) {
  if (event.type.ends_with(".timer")) {
    (event.available_at > run_.clock.wall() ? timers_ : due_timers_).push_back(std::move(event));
  } else if (!event.type.starts_with("saga.")) {
    participants_.on_sent(event);
    if (run_.planted("action_resent_in_undo") && event.type == SagaParticipants::act)
      resent_ = {event};
    commands_.push_back(std::move(event));
  } else if (event.type == saga_event_type(graph_.name, to_string(row_.state))) {
    ++ends_announced_;
  }
}

bool SagaWorld::any_step(StepState state) const {
  return std::ranges::count(row_.progress.steps, state, &StepProgress::state) > 0;
}

}  // namespace

void play_saga_world(Run& run) {
  SagaWorld(run).play();
}

}  // namespace postrider::simulation
