#include "core/sagas/saga_machine.hpp"

#include <algorithm>
#include <utility>

#include <postrider/codec.hpp>

#include "base/utf8.hpp"
#include "core/sagas/saga_decisions.hpp"

namespace postrider::core {
namespace {

using enum StepState;

constexpr std::size_t most_note_bytes = 1000;

/// What the end of a child means to its parent.
SagaReply reply_of_child(const SagaInstance& child) {
  if (child.state == SagaState::completed) return {AnswerKind::ok, "", child.saga_data};
  if (child.state == SagaState::abandoned) return {AnswerKind::unknown, "abandoned"};
  if (child.progress.parent_undoes) return {AnswerKind::ok};
  return {AnswerKind::refused, child.failure_code};
}

}  // namespace

SagaChange::SagaChange(SagaInstance changed, Timestamp at)
    : instance(std::move(changed)), now(at) {}

void SagaChange::record(std::string_view what, std::string_view step, std::string_view note) {
  instance.updated_at = now;
  history.push_back({++instance.progress.history_size, now, std::string(what), std::string(step),
                     clean_text(note, most_note_bytes)});
}

// No aggregate: on an ordered route, one dead letter would hold back everything behind it.
NewEvent& SagaChange::emit(std::string_view what) {
  auto& event = events.emplace_back();
  event.type = saga_event_type(instance.saga, what);
  event.payload = std::string("{}");
  event.headers[saga_header::id] = instance.id;
  return event;
}

void SagaChange::set_timer(TimerKind kind, const std::string& step, milliseconds delay) {
  auto& progress = instance.progress;
  std::erase_if(progress.timers, [&](const SagaTimer& timer) {
    return step.empty() ? timer.kind == kind : timer.step == step;
  });
  progress.timers.push_back({kind, step, ++progress.last_generation, now + delay});
  auto& event = emit("timer");
  event.headers[saga_header::generation] = std::to_string(progress.last_generation);
  if (delay > milliseconds::zero()) event.available_at = now + delay;
}

void SagaChange::enter(SagaState state, const std::string& stuck_reason) {
  if (const auto before = std::exchange(instance.state, state); before != state) {
    record("state", "", std::string(to_string(before)).append(" -> ").append(to_string(state)));
    if (instance.finished_at) {
      auto& event = emit(to_string(state));
      event.payload = instance.saga_data;
      if (!instance.failure_code.empty()) event.headers[saga_header::code] = instance.failure_code;
      if (const auto& process = instance.progress.process)
        event.headers[saga_header::code] = process->state;
    }
  }
  if (std::exchange(instance.stuck_reason, stuck_reason) != stuck_reason && !stuck_reason.empty()) {
    record("stuck", "", stuck_reason);
    emit("stuck").headers[saga_header::code] = stuck_reason;
  }
}

void SagaChange::finish(SagaState state) {
  instance.progress.timers.clear();
  instance.finished_at = now;
  enter(state, "");
  if (const auto& parent = instance.progress.parent)
    events.push_back(reply_event(*parent, reply_of_child(instance)));
}

void SagaChange::cancel_timer(const std::string& step) {
  std::erase_if(instance.progress.timers,
                [&](const SagaTimer& timer) { return timer.step == step; });
}

Result<void> SagaChange::merge_data(FieldValue saga_data, FieldValue changes) {
  auto& members = std::get<FieldMembers>(saga_data.content);
  for (auto& changed : std::get<FieldMembers>(changes.content)) {
    const auto found = std::ranges::find(members, changed.name, &FieldMember::name);
    if (found == members.end()) {
      members.push_back(std::move(changed));
    } else {
      *found = std::move(changed);
    }
  }
  auto encoded = encode_saga_data(saga_data);
  if (!encoded) return encoded.error();
  instance.saga_data = std::move(encoded).value();
  return {};
}

Result<void> SagaMachine::advance(const Functions& functions) {
  if (change_.instance.finished_at) return {};
  if (progress_.overdue && can_turn_back()) turn_back("deadline");
  if (progress_.turned_back) {
    go_back();
  } else if (auto moved = go_forward(functions); !moved) {
    return moved;
  }
  for (Index step = 0; step < graph_.steps.size(); ++step) {
    if (!std::exchange(progress_.steps[step].send_due, false)) continue;
    if (auto written = send(step, functions[step]); !written) return written;
  }
  update_state();
  return {};
}

Result<void> SagaMachine::go_forward(const Functions& functions) {
  bool open = false;
  for (Index step = 0; step < graph_.steps.size(); ++step) {
    if (open && !graph_.steps[step].parallel) break;
    if (is(step, planned)) {
      if (auto started = start_step(step, functions[step]); !started) return started;
    }
    open = open || !is(step, ok, skipped);
  }
  if (!open) change_.finish(SagaState::completed);
  return {};
}

Result<void> SagaMachine::start_step(Index step, const StepFunctions& functions) {
  const auto& declared = graph_.steps[step];
  if (declared.conditional) {
    const auto saga_data = json_codec().decode(change_.instance.saga_data);
    if (!saga_data) return saga_data.error();
    const auto wanted = functions.condition(*saga_data);
    if (!wanted) return wanted.error();
    if (!*wanted) {
      change_.record("skipped", declared.name, "its condition is not met");
      move(step, skipped);
      return {};
    }
  }
  move(step, declared.command.empty() ? waiting : sent);
  if (is(step, waiting) && declared.timeout > milliseconds::zero()) {
    change_.set_timer(TimerKind::timeout, declared.name, declared.timeout);
  }
  return {};
}

void SagaMachine::go_back() {
  for (Index step = 0; step < graph_.steps.size(); ++step)
    stop_step(step);
  if (any_step(sent) || any_step(asking) || any_step(undoing)) return;
  for (Index step = graph_.steps.size(); step-- > 0;) {
    if (is(step, undo_failed) && !graph_.continue_undo) return;
    // A step that an operator skipped after it was sent may have taken effect.
    const bool skipped_in_flight = is(step, skipped) && progress_.steps[step].attempts > 0;
    if ((is(step, ok, unknown) || skipped_in_flight) && !graph_.steps[step].undo.empty()) {
      move(step, undoing);
      return;
    }
  }
  if (!any_step(undo_failed))
    change_.finish(progress_.cancelled ? SagaState::cancelled : SagaState::compensated);
}

/// Once the saga has turned back, only an attempt that is in flight and has a timeout is awaited.
void SagaMachine::stop_step(Index step) {
  if (is(step, waiting)) move(step, refused);
  if (!is(step, sent, asking)) return;
  if (awaits_retry(step) || graph_.steps[step].timeout == milliseconds::zero()) move(step, unknown);
}

Result<void> SagaMachine::send(Index step, const StepFunctions& functions) {
  const auto& declared = graph_.steps[step];
  const auto& instance = change_.instance;
  const bool is_undo = is(step, undoing, undo_failed);
  const auto [type, build] = is_undo            ? std::pair(&declared.undo, &functions.undo)
                             : is(step, asking) ? std::pair(&declared.ask, &functions.ask)
                                                : std::pair(&declared.command, &functions.command);
  const auto saga_data = json_codec().decode(instance.saga_data);
  if (!saga_data) return saga_data.error();
  const auto fields = (*build)(*saga_data, {instance.id, action_id(step)});
  if (!fields) return fields.error();
  auto payload = json_codec().encode(*fields);
  if (!payload) return payload.error();

  // No aggregate: a dead letter of an action must not hold back its undo.
  NewEvent command;
  command.type = *type;
  command.payload = std::move(payload).value();
  command.headers = {{saga_header::id, instance.id},
                     {saga_header::step, declared.name},
                     {saga_header::command_id, is_undo ? undo_id(step) : action_id(step)},
                     {saga_header::round, std::to_string(progress_.steps[step].round)},
                     {saga_header::kind, is_undo            ? "undo"
                                         : is(step, asking) ? "question"
                                                            : "action"},
                     {saga_header::reply_type, saga_event_type(instance.saga, "reply")}};
  if (auto checked = check(command); !checked) return checked;
  change_.events.push_back(std::move(command));

  const auto attempt = ++progress_.steps[step].attempts;
  change_.record("sent", declared.name,
                 attempt == 1 ? *type : *type + ", attempt " + std::to_string(attempt));
  if (is(step, undo_failed)) {
    schedule_slow_undo(step);
  } else if (declared.timeout > milliseconds::zero()) {
    const auto index = change_.events.size() - 1;
    change_.set_timer(TimerKind::timeout, declared.name, declared.timeout);
    progress_.timers.back().command = TimedCommand{{}, declared.timeout};
    change_.timed_commands[progress_.last_generation] = index;
  }
  return {};
}

/// The timer is a timeout, which an orchestrator of 0.3.0 ignores in this state. After a timer of
/// the kind `retry`, that version would send the step's action.
void SagaMachine::schedule_slow_undo(Index step) {
  constexpr milliseconds max_backoff{300'000};
  const auto& declared = graph_.steps[step];
  const auto& delays = declared.undo_retry_delays;
  const auto doublings =
      std::clamp<std::int64_t>(progress_.steps[step].attempts - std::ssize(delays) - 1, 0, 10);
  auto pause = std::min(milliseconds(std::int64_t{1000} << doublings), max_backoff);
  if (!delays.empty()) pause = std::max(pause, delays.back());
  change_.set_timer(TimerKind::timeout, declared.name, declared.timeout + pause);
}

void SagaMachine::turn_back(std::string_view code) {
  if (std::exchange(progress_.turned_back, true)) return;  // the first reason is kept
  change_.instance.failure_code = code;
  change_.instance.finished_at.reset();
  std::erase_if(progress_.timers,
                [](const SagaTimer& timer) { return timer.kind == TimerKind::deadline; });
  // The undo of earlier steps must not wait for an action that cannot leave.
  for (auto& timer : progress_.timers)
    timer.command.reset();
  change_.enter(SagaState::compensating, "");
}

void SagaMachine::update_state() {
  if (change_.instance.finished_at || !progress_.parked.empty()) return;
  if (any_step(undo_failed)) {
    change_.enter(any_step(undoing) ? SagaState::compensating : SagaState::undo_failed,
                  "undo_failed");
  } else if (progress_.turned_back) {
    change_.enter(SagaState::compensating, "");
  } else if (any_step(undecided)) {
    change_.enter(SagaState::needs_decision, "pivot_unknown");
  } else {
    const bool idle = any_step(waiting) && !any_step(sent) && !any_step(asking);
    change_.enter(idle ? SagaState::waiting : SagaState::running, alert());
  }
}

/// Why a saga that can only go forward needs attention, if it does.
std::string SagaMachine::alert() const {
  if (progress_.overdue) return "deadline_passed";
  for (Index step = 0; step < graph_.steps.size(); ++step) {
    const auto& declared = graph_.steps[step];
    const auto& current = progress_.steps[step];
    if (is(step, sent) && current.attempts > std::ssize(declared.retry_delays) + 1)
      return "retries_exhausted";
    if (is(step, waiting) && declared.command.empty() && !current.code.empty())
      return "signal_overdue";
  }
  return {};
}

/// Cancels the step's timer. A state with a command makes that command due, with a fresh schedule.
void SagaMachine::move(Index step, StepState state) {
  auto& current = progress_.steps[step];
  current.state = state;
  current.since = change_.now;
  current.send_due = is(step, sent, asking, undoing);
  if (current.send_due) current.attempts = 0;
  change_.cancel_timer(graph_.steps[step].name);
}

bool SagaMachine::can_turn_back() const {
  for (Index step = 0; step < graph_.steps.size(); ++step) {
    if (graph_.steps[step].kind == StepKind::pivot) return is(step, planned, waiting, refused);
  }
  return true;
}

bool SagaMachine::any_step(StepState state) const {
  return std::ranges::count(progress_.steps, state, &StepProgress::state) > 0;
}

bool SagaMachine::awaits_retry(Index step) const {
  return progress_.steps[step].send_due ||
         std::ranges::any_of(progress_.timers, [&](const SagaTimer& timer) {
           return timer.kind == TimerKind::retry && timer.step == graph_.steps[step].name;
         });
}

std::string SagaMachine::action_id(Index step) const {
  return derived_id(change_.instance.id, graph_.steps[step].name,
                    std::to_string(progress_.steps[step].round));
}

std::string SagaMachine::undo_id(Index step) const {
  return derived_id(change_.instance.id, graph_.steps[step].name, "undo");
}

SagaMachine::Index SagaMachine::index_of(std::string_view name) const {
  const auto found = std::ranges::find(graph_.steps, name, &SagaStep::name);
  return static_cast<Index>(found - graph_.steps.begin());
}

}  // namespace postrider::core
