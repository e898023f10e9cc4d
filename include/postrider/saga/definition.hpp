#pragma once
/// \file
/// The definition of a saga: a graph, which is stored and fingerprinted, and the functions that
/// build its commands and read its replies. Applications make one with postrider/saga/builder.hpp.
///
/// Thread safety: values. The functions of a definition are called from any thread.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/field_value.hpp>
#include <postrider/result.hpp>
#include <postrider/saga/protocol.hpp>

namespace postrider {

class SagaTransaction;

enum class StepKind : std::uint8_t {
  compensatable,  ///< is undone when the saga turns back
  pivot,          ///< once it has succeeded, the saga only goes forward
  retriable,      ///< follows the pivot, and is repeated until it succeeds
};

/// What becomes of a signal whose key belongs to no instance.
enum class IfMissing : std::uint8_t {
  wait,     ///< a retryable error: the transport repeats it, and finally makes it a dead letter
  discard,  ///< counted and dropped
  fail,     ///< a final error: a dead letter at once
};

[[nodiscard]] std::string_view to_string(StepKind kind) noexcept;
[[nodiscard]] std::string_view to_string(IfMissing rule) noexcept;

/// One step of the graph. Messages are named by event type; an empty type means there is none.
struct SagaStep {
  std::string name;  ///< 1 to 64 of a-z, 0-9, '_', '-'
  StepKind kind = StepKind::compensatable;
  bool parallel = false;     ///< starts together with the step before it
  bool conditional = false;  ///< is skipped unless its condition holds
  std::string command;       ///< none: the step only waits for `signal`
  std::string undo;
  std::string ask;     ///< asks for the outcome once the retries are used up
  std::string signal;  ///< with a command: a refused step waits for this event, then tries again
  /// How long one attempt may stay unanswered. Zero: for ever. At most 365 days, as all durations.
  milliseconds timeout = std::chrono::seconds(30);
  /// Waits before the second, third, … attempt. A retriable step repeats the last one for ever.
  std::vector<milliseconds> retry_delays = {std::chrono::seconds(1),  std::chrono::seconds(5),
                                            std::chrono::seconds(30), std::chrono::minutes(2),
                                            std::chrono::minutes(10), std::chrono::minutes(20),
                                            std::chrono::minutes(30)};
  std::vector<milliseconds> undo_retry_delays = {std::chrono::seconds(5), std::chrono::seconds(30),
                                                 std::chrono::minutes(2), std::chrono::minutes(10)};
};

enum class RuleKind : std::uint8_t {
  handle,
  ignore,
  defer,  ///< keep the event until the process is in a state that does not defer it
};

/// What an event-driven process does with one event or timer in one state.
struct ProcessRule {
  std::string state;
  std::string event;
  RuleKind kind = RuleKind::handle;
  std::vector<std::string> targets = {};  ///< the states that its handler may lead to
};

/// The state machine of an event-driven process; see postrider/saga/process.hpp.
struct ProcessGraph {
  std::string initial_state;
  std::vector<std::string> live_states;
  std::vector<std::string> final_states;
  std::vector<std::string> events;
  std::vector<std::string> timers;
  std::vector<ProcessRule> rules;  ///< one for each live state and each event or timer
};

/// The longest timeout, delay or timer.
inline constexpr milliseconds longest_saga_duration = std::chrono::days(365);

struct SagaGraph {
  /// The progress of all steps is one column, rewritten with every message.
  static constexpr std::size_t most_steps = 100;

  std::string name;          ///< 1 to 64 of a-z, 0-9, '_', '-'
  std::int64_t version = 1;  ///< raise it with every change to this struct or its steps
  std::string started_by;    ///< the event type that starts an instance, if any
  /// From the start. Before the pivot it turns the saga back; later it only alerts. Zero: none.
  milliseconds deadline{0};
  bool reuse_key = false;      ///< a new instance may take the key of a finished one
  bool continue_undo = false;  ///< earlier steps are undone although a later undo has failed
  IfMissing if_missing = IfMissing::wait;
  std::vector<SagaStep> steps;
  std::optional<ProcessGraph> process = {};  ///< instead of steps
};

/// Every fault of `graph` at once, one sentence each; empty when it can be used.
[[nodiscard]] std::vector<std::string> validate(const SagaGraph& graph);

/// The normalised graph. Requires: it is valid.
[[nodiscard]] std::string to_json(const SagaGraph& graph);

/// 16 hexadecimal digits of the SHA-256 of `to_json`. Pin it in a test: an instance is only run by
/// a definition with the fingerprint that it started with. Requires: the graph is valid.
[[nodiscard]] std::string fingerprint(const SagaGraph& graph);

/// Identifies a step to the function that builds one of its commands.
struct StepRef {
  std::string saga_id;
  /// The command id of the step's action, also in its undo: the undo may have to be sent although
  /// no reply ever came.
  std::string action_id;
};

/// Reads the correlation key from the saga's data or from a signal.
using SagaKeyOf = std::function<Result<std::string>(const FieldValue&)>;

/// The functions of one step. They must have no effect outside the transaction, which may repeat.
struct StepFunctions {
  using Build = std::function<Result<FieldValue>(const FieldValue& saga_data, const StepRef&)>;
  using Run = std::function<Result<SagaReply>(const SagaTransaction&, const FieldValue& saga_data)>;

  Build command;
  Build undo;
  Build ask;
  /// Optional. Returns the members of the data that a successful reply, or the awaited signal,
  /// replaces. An error means that the message cannot be read.
  std::function<Result<FieldValue>(const FieldValue& saga_data, const FieldValue& message)> keep;
  std::function<Result<bool>(const FieldValue& saga_data)> condition;
  SagaKeyOf signal_key;
  /// Of a local step: the orchestrator answers its own command and undo with these.
  Run local = {};
  Run local_undo = {};
};

/// What a handler of a process has decided.
struct ProcessDecision {
  FieldValue saga_data;
  std::string next_state;
  std::vector<NewEvent> events;
  std::map<std::string, std::optional<milliseconds>> timers;  ///< without a delay: cancelled
};

/// The functions of a process. They must have no side effects.
struct ProcessFunctions {
  using Handler =
      std::function<Result<ProcessDecision>(const FieldValue& saga_data, const FieldValue& event)>;

  Handler begin;
  std::vector<Handler> handlers;          ///< one for each rule; empty unless the rule handles
  std::map<std::string, SagaKeyOf> keys;  ///< by event type
};

struct SagaDefinition {
  SagaGraph graph;
  std::vector<StepFunctions> steps;  ///< one for each step of the graph
  SagaKeyOf key;                     ///< optional; at most one instance has a key
  std::function<Result<FieldValue>(const FieldValue& event)> start;  ///< with `started_by`
  ProcessFunctions process = {};
};

/// The faults of the graph, and the functions that it needs and lacks.
[[nodiscard]] std::vector<std::string> validate(const SagaDefinition& definition);

/// Moves a live instance to another version of its saga.
struct SagaMigration {
  SagaGraph to;
  /// Optional: makes the data of the new version from that of the old one.
  std::function<Result<FieldValue>(const FieldValue& saga_data)> convert = {};
  std::string actor = {};
  std::string reason = {};
};

}  // namespace postrider
