#include "core/sagas/saga_process.hpp"

#include <algorithm>
#include <utility>

#include <postrider/codec.hpp>

#include "core/sagas/saga_decisions.hpp"

namespace postrider::core {

Result<void> ProcessMachine::check_room(const SagaInput& input) const {
  if (progress_->deferred.size() < most_held_messages || !defers(input)) return {};
  return Error{ErrorCode::limit_exceeded, Disposition::retry,
               "process " + change_.instance.id +
                   " can defer no more events. `postrider saga show` says what it waits for.",
               "saga", ""};
}

Result<SagaResult> ProcessMachine::apply(const SagaInput& input) {
  if (input.kind == SagaInputKind::timer) return on_timer(input);
  if (input.kind == SagaInputKind::undo) return on_parent_undo(input);
  if (change_.instance.finished_at) return SagaResult::late;
  if (input.kind == SagaInputKind::signal) return follow_rule(input);
  return SagaResult::ignored;
}

Result<void> ProcessMachine::advance() {
  if (change_.instance.finished_at) return {};
  if (!progress_) {
    progress_ = ProcessProgress();
    change_.instance.state = SagaState::waiting;
    return run(functions_.begin, "{}", {graph_.initial_state});
  }
  auto& deferred = progress_->deferred;
  while (std::ranges::count(graph_.final_states, progress_->state) == 0) {
    const auto next =
        std::ranges::find_if(deferred, [&](const SagaInput& each) { return !defers(each); });
    if (next == deferred.end()) {
      change_.enter(SagaState::waiting, "");
      return {};
    }
    const auto input = std::move(*next);
    deferred.erase(next);
    if (const auto followed = follow_rule(input); !followed) return followed.error();
  }
  for (const auto& dropped : std::exchange(deferred, {}))
    change_.record("ignored", "", dropped.subject);
  change_.finish(SagaState::completed);
  return {};
}

Result<SagaResult> ProcessMachine::on_timer(const SagaInput& input) {
  const auto* const timer = find_timer(change_.instance, input);
  if (timer == nullptr) return SagaResult::stale_timer;
  const SagaInput named{SagaInputKind::timer, timer->step};
  change_.cancel_timer(named.subject);
  return follow_rule(named);
}

SagaResult ProcessMachine::on_parent_undo(const SagaInput& input) {
  auto address = change_.instance.progress.parent;
  if (!address) return SagaResult::ignored;
  address->command_id = input.subject;
  change_.events.push_back(reply_event(*address, {AnswerKind::refused, "no_undo"}));
  return SagaResult::late;
}

Result<SagaResult> ProcessMachine::follow_rule(const SagaInput& input) {
  const auto* const rule = rule_for(input);
  if (rule == nullptr || rule->kind == RuleKind::ignore) {
    change_.record("ignored", "", input.subject);
    return SagaResult::ignored;
  }
  if (rule->kind == RuleKind::defer) {
    change_.record("deferred", "", input.subject);
    progress_->deferred.push_back(input);
    return SagaResult::held;
  }
  change_.record(input.kind == SagaInputKind::timer ? "timer" : "signal", "", input.subject);
  const auto& handler = functions_.handlers[static_cast<std::size_t>(rule - graph_.rules.data())];
  if (const auto ran = run(handler, input.content.payload, rule->targets); !ran) return ran.error();
  return SagaResult::applied;
}

Result<void> ProcessMachine::run(const ProcessFunctions::Handler& handler,
                                 const std::string& payload,
                                 const std::vector<std::string>& targets) {
  auto saga_data = json_codec().decode(change_.instance.saga_data);
  if (!saga_data) return saga_data.error();
  const auto event = json_codec().decode(payload);
  if (!event) return event.error();
  auto decision = handler(*saga_data, *event);
  if (!decision) return decision.error();
  if (std::ranges::count(targets, decision->next_state) == 0) {
    return invalid_saga_message("a handler returned the state '" + decision->next_state +
                                "', which is not among its targets. Add it to on().");
  }
  if (auto written = write_effects(*decision); !written) return written;
  enter(decision->next_state);
  return change_.merge_data(std::move(saga_data).value(), std::move(decision->saga_data));
}

Result<void> ProcessMachine::write_effects(ProcessDecision& decision) {
  for (auto& event : decision.events) {
    event.headers[saga_header::id] = change_.instance.id;
    if (auto checked = check(event); !checked) return checked;
    change_.record("sent", "", event.type);
    change_.events.push_back(std::move(event));
  }
  for (const auto& [name, delay] : decision.timers) {
    if (std::ranges::count(graph_.timers, name) == 0)
      return invalid_saga_message("a handler uses the unknown timer " + name + ". Declare it.");
    if (delay > longest_saga_duration)
      return invalid_saga_message("the timer " + name +
                                  " is more than 365 days away. Set it sooner.");
    change_.cancel_timer(name);
    if (delay) change_.set_timer(TimerKind::timeout, name, std::max(*delay, milliseconds::zero()));
  }
  return {};
}

void ProcessMachine::enter(const std::string& state) {
  if (std::exchange(progress_->state, state) == state) return;
  progress_->since = change_.now;
  change_.record("entered", "", state);
}

const ProcessRule* ProcessMachine::rule_for(const SagaInput& input) const {
  const auto& declared = input.kind == SagaInputKind::timer ? graph_.timers : graph_.events;
  if (std::ranges::count(declared, input.subject) == 0) return nullptr;
  for (const auto& rule : graph_.rules) {
    if (rule.state == progress_->state && rule.event == input.subject) return &rule;
  }
  return nullptr;
}

bool ProcessMachine::defers(const SagaInput& input) const {
  const auto* const rule = rule_for(input);
  return rule != nullptr && rule->kind == RuleKind::defer;
}

}  // namespace postrider::core
