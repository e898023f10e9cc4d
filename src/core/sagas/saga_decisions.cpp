#include "core/sagas/saga_decisions.hpp"

#include <algorithm>
#include <utility>

#include <postrider/codec.hpp>

#include "base/utf8.hpp"
#include "core/sagas/saga_process.hpp"
#include "values/name_check.hpp"

namespace postrider::core {
namespace {

constexpr std::size_t most_code_bytes = 64;
constexpr const char* quarantined = "quarantined";

void park(SagaChange& change, SagaState state, const std::string& reason) {
  change.instance.progress.parked = reason;
  change.instance.finished_at.reset();  // a finished child can be asked to undo
  change.enter(state, reason);
  if (reason != quarantined) change.set_timer(TimerKind::resume, "", parked_retry_delay);
  change.result = SagaResult::held;
}

void park_failing(SagaChange& change, const Error& failure) {
  auto& since = change.instance.progress.failing_since;
  if (!since) {
    since = change.now;
    change.record("failed", "", failure.message);
  }
  park(change, SagaState::needs_decision,
       change.now - *since < quarantine_after ? "handler_failed" : quarantined);
}

Result<SagaResult> apply_input(const SagaDefinition& definition, SagaChange& change,
                               const SagaInput& input) {
  if (definition.graph.process) return ProcessMachine(definition, change).apply(input);
  return SagaMachine(definition.graph, change).apply(input, definition.steps);
}

Result<void> advance_instance(const SagaDefinition& definition, SagaChange& change) {
  if (definition.graph.process) return ProcessMachine(definition, change).advance();
  return SagaMachine(definition.graph, change).advance(definition.steps);
}

/// Applies the oldest held message, if there is one, and moves on. Works on a copy, so that a
/// function that fails leaves nothing half done.
Result<SagaChange> take_held(const SagaDefinition& definition, SagaChange change) {
  auto& progress = change.instance.progress;
  progress.parked.clear();
  progress.failing_since.reset();
  if (!progress.held.empty()) {
    const auto input = std::move(progress.held.front());
    progress.held.erase(progress.held.begin());
    const auto result = apply_input(definition, change, input);
    if (!result) return result.error();
    change.result = *result;
  }
  if (auto advanced = advance_instance(definition, change); !advanced) return advanced.error();
  return change;
}

void drain_held(const SagaDefinition& definition, SagaChange& change) {
  do {
    auto next = guarded([&] { return take_held(definition, change); });
    if (!next) {
      park_failing(change, next.error());
      return;
    }
    change = std::move(next).value();
  } while (!change.instance.progress.held.empty());
}

}  // namespace

Error invalid_saga_message(std::string message) {
  return {ErrorCode::invalid_argument, Disposition::reject, std::move(message), "saga", ""};
}

Result<std::string> encode_saga_data(const FieldValue& saga_data) {
  if (!std::holds_alternative<FieldMembers>(saga_data.content)) {
    return invalid_saga_message("the data of a saga is not a JSON object. Wrap it in one.");
  }
  auto encoded = json_codec().encode(saga_data);
  if (const auto limit = EventLimits{}.payload_bytes; encoded && encoded->size() > limit) {
    return over_limit("the saga's data", encoded->size(), limit,
                      "Keep a reference to the content instead.");
  }
  return encoded;
}

Result<SagaChange> start_saga(const SagaDefinition& definition, const SagaStart& start,
                              Timestamp now) {
  const auto& graph = definition.graph;
  auto encoded = encode_saga_data(start.saga_data);
  if (!encoded) return encoded.error();
  SagaChange change({}, now);
  auto& instance = change.instance;
  if (definition.key) {
    auto key = guarded([&] { return definition.key(start.saga_data); });
    if (!key) return key.error();
    if (auto checked = check_name("the saga's key", *key, EventLimits{}.name_bytes); !checked)
      return checked.error();
    instance.key = std::move(key).value();
  }
  instance.id = start.id;
  instance.saga = graph.name;
  instance.version = graph.version;
  instance.saga_data = std::move(encoded).value();
  instance.started_at = now;
  instance.progress.steps.resize(graph.steps.size());
  instance.progress.parent = start.parent;
  change.record("started", "", "version " + std::to_string(graph.version));
  if (graph.deadline > milliseconds::zero())
    change.set_timer(TimerKind::deadline, "", graph.deadline);
  const auto advanced = guarded([&] { return advance_instance(definition, change); });
  if (!advanced) return advanced.error();
  return change;
}

Result<SagaChange> deliver(const DefinitionLookup& lookup, SagaInstance instance,
                           const SagaInput& input, Timestamp now) {
  SagaChange change(std::move(instance), now);
  auto& progress = change.instance.progress;
  const bool is_timer = input.kind == SagaInputKind::timer;
  const auto* const timer = is_timer ? find_timer(change.instance, input) : nullptr;
  // Dropped without a look at the definition: leftovers of a removed version park nothing.
  if (is_timer ? timer == nullptr
               : change.instance.finished_at && input.kind != SagaInputKind::undo) {
    change.result = is_timer ? SagaResult::stale_timer : SagaResult::late;
    return change;
  }

  if (lookup.definition != nullptr && lookup.definition->graph.process) {
    if (auto room = ProcessMachine(*lookup.definition, change).check_room(input); !room)
      return room.error();
  }
  if (is_timer && timer->kind == TimerKind::resume) {
    std::erase_if(progress.timers,
                  [](const SagaTimer& each) { return each.kind == TimerKind::resume; });
  } else if (progress.held.size() < most_held_messages) {
    progress.held.push_back(input);
  } else {
    return Error{ErrorCode::limit_exceeded, Disposition::retry,
                 "saga " + change.instance.id +
                     " is parked and can hold no more messages. See `postrider saga show`.",
                 "saga", ""};
  }

  if (lookup.definition == nullptr) {
    park(change, SagaState::needs_version, lookup.missing);
  } else {
    drain_held(*lookup.definition, change);
  }
  return change;
}

std::optional<SagaChange> extend_timeout(const SagaInstance& instance, const SagaTimer& timer,
                                         std::optional<Timestamp> left_at, Timestamp now) {
  auto command = timer.command.value();
  // Nothing records when a route has sent what it was owed, so that time then starts now.
  const auto start = left_at && !command.was_waiting ? std::min(*left_at, now) : now;
  const auto rest = std::chrono::ceil<milliseconds>(start + command.timeout - now);
  if (rest <= command.timeout / 10) return std::nullopt;  // Every command takes a moment to leave.
  SagaChange change(instance, now);
  change.result = SagaResult::held;
  change.set_timer(TimerKind::timeout, timer.step, rest);
  if (left_at) return change;
  if (!std::exchange(command.was_waiting, true))
    change.record("timer", timer.step, "the timeout starts when the command has left");
  change.instance.progress.timers.back().command = std::move(command);
  return change;
}

SagaInput reply_input(const Headers& headers, const std::string& payload) {
  SagaInput input{SagaInputKind::reply,
                  clean_text(saga_header_of(headers, saga_header::command_id), most_code_bytes),
                  {AnswerKind::unknown, "unreadable_reply"}};
  if (first_invalid_utf8(payload)) return input;
  for (const auto kind : {AnswerKind::ok, AnswerKind::refused, AnswerKind::unknown}) {
    if (to_string(kind) != saga_header_of(headers, saga_header::answer)) continue;
    input.content = {kind, clean_text(saga_header_of(headers, saga_header::code), most_code_bytes),
                     payload};
  }
  return input;
}

SagaInput timer_input(const Headers& headers) {
  return {SagaInputKind::timer, saga_header_of(headers, saga_header::generation)};
}

}  // namespace postrider::core
