// What replies, timers and signals do to the steps of a saga.

#include <algorithm>
#include <utility>

#include <postrider/codec.hpp>

#include "core/sagas/saga_decisions.hpp"
#include "core/sagas/saga_machine.hpp"

namespace postrider::core {
namespace {

using enum StepState;

std::string note_of(const SagaReply& reply) {
  const std::string answer(to_string(reply.answer));
  return reply.code.empty() ? answer : answer + " (" + reply.code + ")";
}

}  // namespace

const SagaTimer* find_timer(const SagaInstance& instance, const SagaInput& input) {
  for (const auto& timer : instance.progress.timers) {
    if (std::to_string(timer.generation) == input.subject) return &timer;
  }
  return nullptr;
}

Result<SagaResult> SagaMachine::apply(const SagaInput& input, const Functions& functions) {
  if (input.kind == SagaInputKind::timer) return on_timer(input);
  if (input.kind == SagaInputKind::undo) return on_parent_undo(input);
  if (change_.instance.finished_at) return SagaResult::late;
  if (input.kind == SagaInputKind::signal) return on_signal(input, functions);
  return on_reply(input, functions);
}

SagaResult SagaMachine::on_reply(const SagaInput& input, const Functions& functions) {
  for (Index step = 0; step < graph_.steps.size(); ++step) {
    if (is(step, planned)) continue;
    if (input.subject == action_id(step))
      return on_action_reply(step, input.content, functions[step]);
    if (input.subject == undo_id(step)) return on_undo_reply(step, input.content);
  }
  return SagaResult::ignored;
}

SagaResult SagaMachine::on_action_reply(Index step, SagaReply reply,
                                        const StepFunctions& functions) {
  const auto& name = graph_.steps[step].name;
  if (is(step, ok, refused, waiting)) return SagaResult::duplicate;
  if (!is(step, sent, asking, unknown, undecided)) {
    change_.record("late_reply", name, note_of(reply));
    return SagaResult::late;
  }
  if (reply.answer == AnswerKind::ok && !keep(functions, reply.payload)) {
    reply = {AnswerKind::unknown, "unreadable_reply"};
  }
  change_.record("reply", name, note_of(reply));
  answer(step, reply);
  return SagaResult::applied;
}

SagaResult SagaMachine::on_undo_reply(Index step, const SagaReply& reply) {
  if (!is(step, undoing, undo_failed)) return SagaResult::duplicate;
  change_.record("reply", graph_.steps[step].name, note_of(reply));
  answer(step, reply);
  return SagaResult::applied;
}

void SagaMachine::answer(Index step, const SagaReply& reply) {
  progress_.steps[step].code = reply.code;
  const bool succeeded = reply.answer == AnswerKind::ok;
  if (reply.answer == AnswerKind::unknown) {
    // A second such answer to one attempt must not move its retry.
    if (is(step, sent, asking, undoing) && !awaits_retry(step)) retry_or_give_up(step);
  } else if (is(step, undoing, undo_failed)) {
    move(step, succeeded ? undone : undo_failed);
  } else if (succeeded) {
    move(step, ok);
  } else {
    refuse(step);
  }
}

void SagaMachine::refuse(Index step) {
  const auto& declared = graph_.steps[step];
  auto& current = progress_.steps[step];
  if (!declared.signal.empty() && !progress_.turned_back) {
    move(step, waiting);
    if (std::exchange(current.signalled, false)) signal(step);
  } else if (declared.kind == StepKind::retriable) {
    ++current.round;
    retry_or_give_up(step);
  } else {
    move(step, refused);
    turn_back(current.code.empty() ? "refused" : current.code);
  }
}

void SagaMachine::retry_or_give_up(Index step) {
  const auto& declared = graph_.steps[step];
  const auto& delays = is(step, undoing) ? declared.undo_retry_delays : declared.retry_delays;
  const auto attempts =
      static_cast<Index>(std::max<std::int64_t>(progress_.steps[step].attempts, 1));
  if (attempts <= delays.size() || declared.kind == StepKind::retriable) {
    change_.set_timer(TimerKind::retry, declared.name,
                      delays[std::min(attempts, delays.size()) - 1]);
  } else {
    give_up(step);
  }
}

void SagaMachine::give_up(Index step) {
  const auto& declared = graph_.steps[step];
  const auto& code = progress_.steps[step].code;
  if (is(step, undoing)) {
    move(step, undo_failed);
    schedule_slow_undo(step);
  } else if (is(step, sent) && !declared.ask.empty()) {
    move(step, asking);
  } else if (declared.kind == StepKind::pivot) {
    move(step, undecided);
  } else if (declared.kind == StepKind::compensatable) {
    move(step, unknown);
    turn_back(code.empty() ? "unknown" : code);
  }
}

SagaResult SagaMachine::on_timer(const SagaInput& input) {
  const auto* const found = find_timer(change_.instance, input);
  if (found == nullptr) return SagaResult::stale_timer;
  const SagaTimer timer = *found;
  std::erase_if(progress_.timers,
                [&](const SagaTimer& each) { return each.generation == timer.generation; });
  const auto step = index_of(timer.step);
  switch (timer.kind) {
    case TimerKind::timeout:
      if (is(step, undo_failed)) {
        progress_.steps[step].send_due = true;
        break;
      }
      change_.record("timer", timer.step, "timeout");
      answer(step, {AnswerKind::unknown, "timeout"});
      if (is(step, waiting)) give_up(step);
      break;
    case TimerKind::retry:
      progress_.steps[step].send_due = true;
      break;
    case TimerKind::deadline:
      change_.record("timer", "", "deadline");
      progress_.overdue = true;
      break;
    case TimerKind::resume:  // only there so that `advance` runs
      break;
  }
  return SagaResult::applied;
}

Result<SagaResult> SagaMachine::on_signal(const SagaInput& input, const Functions& functions) {
  if (progress_.turned_back) return SagaResult::late;
  for (Index step = 0; step < graph_.steps.size(); ++step) {
    const auto& declared = graph_.steps[step];
    if (declared.signal != input.subject || is(step, ok, skipped)) continue;
    if (declared.command.empty()) {
      if (auto kept = keep(functions[step], input.content.payload); !kept) return kept.error();
    }
    change_.record("signal", declared.name, input.subject);
    signal(step);
    return SagaResult::applied;
  }
  return SagaResult::late;
}

void SagaMachine::signal(Index step) {
  if (graph_.steps[step].command.empty()) {
    move(step, ok);
  } else if (is(step, waiting)) {
    ++progress_.steps[step].round;
    move(step, sent);
  } else {
    progress_.steps[step].signalled = !is(step, planned);
  }
}

SagaResult SagaMachine::on_parent_undo(const SagaInput& input) {
  if (!progress_.parent) return SagaResult::ignored;
  auto address = *progress_.parent;
  address.command_id = input.subject;
  if (!can_turn_back() || change_.instance.state == SagaState::abandoned) {
    change_.events.push_back(reply_event(address, {AnswerKind::refused, "too_late"}));
    return SagaResult::late;
  }
  progress_.parent = address;
  progress_.parent_undoes = true;
  turn_back("parent_turned_back");
  if (change_.instance.finished_at)
    change_.events.push_back(reply_event(address, {AnswerKind::ok}));
  return SagaResult::applied;
}

Result<void> SagaMachine::keep(const StepFunctions& functions, std::string_view payload) {
  if (!functions.keep) return {};
  auto saga_data = json_codec().decode(change_.instance.saga_data);
  if (!saga_data) return saga_data.error();
  const auto message = json_codec().decode(payload.empty() ? "{}" : payload);
  if (!message) return message.error();
  auto changes = functions.keep(*saga_data, *message);
  if (!changes) return changes.error();
  return change_.merge_data(std::move(saga_data).value(), std::move(changes).value());
}

}  // namespace postrider::core
