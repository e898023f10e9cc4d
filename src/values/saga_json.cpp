#include "values/saga_json.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <postrider/typed_event.hpp>

#include "base/digest.hpp"

namespace postrider {

// Durations are stored as whole milliseconds.
template <>
struct FieldType<milliseconds> : std::true_type {};

template <>
struct FieldCodec<milliseconds> {
  static Result<FieldValue> write(milliseconds duration) {
    return FieldCodec<std::int64_t>::write(duration.count());
  }
  static Result<milliseconds> read(const FieldValue& value) {
    const auto count = FieldCodec<std::int64_t>::read(value);
    if (!count) return count.error();
    return milliseconds(*count);
  }
};

POSTRIDER_ENUM(StepKind, compensatable, pivot, retriable)
POSTRIDER_ENUM(IfMissing, wait, discard, fail)
POSTRIDER_ENUM(AnswerKind, unknown, ok, refused)
POSTRIDER_ENUM(SagaState, running, waiting, compensating, completed, compensated, undo_failed,
               needs_decision, needs_version, cancelled, abandoned)
POSTRIDER_ENUM(StepState, planned, sent, asking, waiting, ok, refused, unknown, undecided, skipped,
               undoing, undone, undo_failed)
POSTRIDER_ENUM(SagaResult, applied, duplicate, late, stale_timer, held, ignored)
POSTRIDER_ENUM(TimerKind, timeout, retry, deadline, resume)
POSTRIDER_ENUM(SagaInputKind, reply, timer, signal, undo)
POSTRIDER_ENUM(SagaAction, retry_step, skip_step, answer_ok, answer_refused, signal, compensate,
               cancel, abandon, resume)
POSTRIDER_ENUM(RuleKind, handle, ignore, defer)

POSTRIDER_STRUCT(SagaStep, name, kind, parallel, conditional, command, undo, ask, signal, timeout,
                 retry_delays, undo_retry_delays)
POSTRIDER_STRUCT(ProcessRule, state, event, kind, targets)
POSTRIDER_STRUCT(ProcessGraph, initial_state, live_states, final_states, events, timers, rules)
POSTRIDER_STRUCT(SagaGraph, name, version, started_by, deadline, reuse_key, continue_undo,
                 if_missing, steps, process)
POSTRIDER_STRUCT(SagaReply, answer, code, payload)
POSTRIDER_STRUCT(ReplyAddress, saga_id, command_id, reply_type)
POSTRIDER_STRUCT(TimedCommand, event_id, timeout, was_waiting)
POSTRIDER_STRUCT(SagaTimer, kind, step, generation, due_at, command)
POSTRIDER_STRUCT(StepProgress, state, attempts, round, send_due, signalled, code, since)
POSTRIDER_STRUCT(SagaInput, kind, subject, content)
POSTRIDER_STRUCT(ProcessProgress, state, since, deferred)
POSTRIDER_STRUCT(SagaProgress, steps, timers, last_generation, history_size, turned_back, cancelled,
                 overdue, parked, held, locks, parent, parent_undoes, failing_since, process,
                 traceparent, tracestate, cause, input_hash)

namespace {

constexpr std::size_t fingerprint_bytes = 8;

template <class Enum>
std::string_view name_of(Enum value) {
  for (const auto& enumerator : postrider_enumerators(&value)) {
    if (enumerator.value == value) return enumerator.name;
  }
  return {};
}

template <class T>
Result<std::string> encode(const T& value) {
  auto fields = FieldCodec<T>::write(value);
  if (!fields) return fields.error();
  std::erase_if(std::get<FieldMembers>(fields->content), [](const FieldMember& member) {
    return std::holds_alternative<std::monostate>(member.value.content);
  });
  return json_codec().encode(*fields);
}

template <class T>
Result<T> decode(std::string_view json) {
  const auto fields = json_codec().decode(json);
  if (!fields) return fields.error();
  return FieldCodec<T>::read(*fields);
}

}  // namespace

std::string_view to_string(StepKind kind) noexcept {
  return name_of(kind);
}
std::string_view to_string(IfMissing rule) noexcept {
  return name_of(rule);
}
std::string_view to_string(AnswerKind kind) noexcept {
  return name_of(kind);
}
std::string_view to_string(SagaState state) noexcept {
  return name_of(state);
}
std::string_view to_string(StepState state) noexcept {
  return name_of(state);
}
std::string_view to_string(SagaResult result) noexcept {
  return name_of(result);
}
std::string_view to_string(TimerKind kind) noexcept {
  return name_of(kind);
}
std::string_view to_string(SagaAction action) noexcept {
  return name_of(action);
}

std::optional<SagaState> parse_saga_state(std::string_view text) noexcept {
  for (const auto& enumerator : postrider_enumerators(static_cast<const SagaState*>(nullptr))) {
    if (enumerator.name == text) return enumerator.value;
  }
  return std::nullopt;
}

Result<std::string> encode_progress(const SagaProgress& progress) {
  return encode(progress);
}

Result<SagaProgress> decode_progress(std::string_view json) {
  return decode<SagaProgress>(json);
}

Result<SagaGraph> decode_graph(std::string_view json) {
  return decode<SagaGraph>(json);
}

std::string to_json(const SagaGraph& graph) {
  return encode(graph).value();
}

std::string fingerprint(const SagaGraph& graph) {
  // Stored instances have fingerprints of a default that ended after its first three delays.
  constexpr std::size_t hashed_default_delays = 3;
  auto hashed = graph;
  for (auto& step : hashed.steps) {
    if (step.retry_delays == SagaStep().retry_delays)
      step.retry_delays.resize(hashed_default_delays);
  }
  const auto digest = sha256({to_json(hashed)});
  return fmt::format("{:02x}", fmt::join(digest.begin(), digest.begin() + fingerprint_bytes, ""));
}

}  // namespace postrider
