#pragma once
/// \file
/// One run of a saga as it is stored. The state diagram is in src/core/sagas/saga_machine.hpp.
///
/// Thread safety: values.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/saga/protocol.hpp>

namespace postrider {

enum class SagaState : std::uint8_t {
  running,         ///< a command is outstanding
  waiting,         ///< for a signal
  compensating,    ///< has turned back
  completed,       ///< finished: every step is done
  compensated,     ///< finished: failed, and everything is undone
  undo_failed,     ///< an undo was refused and needs an operator, or is being retried slowly
  needs_decision,  ///< the pivot's outcome is unknown, or a function of the definition fails
  needs_version,   ///< the process that received its last message lacks its definition
  cancelled,       ///< finished: cancelled, and everything is undone
  abandoned,       ///< finished: an operator gave it up as it was
};

enum class StepState : std::uint8_t {
  planned,
  sent,
  asking,
  waiting,  ///< for its signal
  ok,
  refused,
  unknown,    ///< given up without an answer, so it will be undone
  undecided,  ///< a pivot without an answer
  skipped,
  undoing,
  undone,
  undo_failed,
};

/// What a message came to. With each of these: commit, then acknowledge.
enum class SagaResult : std::uint8_t {
  applied,
  duplicate,    ///< was applied before, or would start a second instance with one key
  late,         ///< the step or the saga has moved on
  stale_timer,  ///< was cancelled or replaced
  held,         ///< stored with its parked instance, and applied when that goes on
  ignored,      ///< concerns no instance, or is a replay
};

[[nodiscard]] std::string_view to_string(SagaState state) noexcept;
[[nodiscard]] std::string_view to_string(StepState state) noexcept;
[[nodiscard]] std::string_view to_string(SagaResult result) noexcept;
[[nodiscard]] std::optional<SagaState> parse_saga_state(std::string_view text) noexcept;

enum class TimerKind : std::uint8_t { timeout, retry, deadline, resume };

[[nodiscard]] std::string_view to_string(TimerKind kind) noexcept;

/// The command whose reply a timeout waits for. The time counts only once the command has left.
struct TimedCommand {
  std::string event_id;
  milliseconds timeout{0};
  bool was_waiting = false;  ///< It had not left when the timer was last due.
};

/// A timer that is set. A timer event whose generation is not listed in its instance is stale.
struct SagaTimer {
  TimerKind kind = TimerKind::timeout;
  std::string step;  ///< of a timeout or retry; in a process, the name of the timer
  std::int64_t generation = 0;
  Timestamp due_at;
  std::optional<TimedCommand> command = {};
};

struct StepProgress {
  StepState state = StepState::planned;
  std::int64_t attempts = 0;  ///< of the current command: action, question or undo
  std::int64_t round = 0;     ///< see `saga_header::round`
  bool send_due = false;      ///< the current command has yet to be built and written
  bool signalled = false;     ///< its signal overtook the refusal that would wait for it
  std::string code;           ///< of the last answer
  std::optional<Timestamp> since;
};

enum class SagaInputKind : std::uint8_t { reply, timer, signal, undo };

/// A message for one instance.
struct SagaInput {
  SagaInputKind kind = SagaInputKind::reply;
  std::string subject;  ///< command id of a reply or undo, generation of a timer, type of a signal
  SagaReply content = {};
};

/// Where an event-driven process stands.
struct ProcessProgress {
  std::string state;
  Timestamp since;
  std::vector<SagaInput> deferred = {};  ///< oldest first
};

struct SagaProgress {
  std::vector<StepProgress> steps;  ///< one for each step of the graph
  std::vector<SagaTimer> timers;
  std::int64_t last_generation = 0;
  std::int64_t history_size = 0;
  bool turned_back = false;
  bool cancelled = false;
  bool overdue = false;  ///< the deadline has passed
  std::string parked;    ///< why messages are held; empty when they are not
  std::vector<SagaInput> held;
  std::vector<std::string> locks;               ///< resources that are released when it finishes
  std::optional<ReplyAddress> parent;           ///< of a child: the parent's latest command
  bool parent_undoes = false;                   ///< that command is the undo
  std::optional<Timestamp> failing_since = {};  ///< when a function of the definition began to fail
  std::optional<ProcessProgress> process = {};
  std::optional<std::string> traceparent = {};  ///< of the start event; commands carry it
  std::optional<std::string> tracestate = {};
  /// The aggregate that started the saga, as TYPE/ID. Erasing that aggregate erases the saga too.
  std::optional<std::string> cause = {};
  /// A short hash of the data with which an event has started it.
  std::optional<std::string> input_hash = {};
};

struct SagaInstance {
  std::string id;
  std::string saga;
  std::int64_t version = 0;
  std::string fingerprint;
  std::string key;  ///< empty: none
  SagaState state = SagaState::running;
  std::string saga_data;  ///< a JSON object
  SagaProgress progress;
  std::string failure_code;  ///< why it turned back; kept after the compensation
  std::string stuck_reason;  ///< why an operator should look at it; else empty
  std::int64_t row_version = 0;
  Timestamp started_at;
  Timestamp updated_at;
  std::optional<Timestamp> finished_at;
};

/// The timer that is due first.
[[nodiscard]] std::optional<SagaTimer> next_timer(const SagaInstance& instance);

/// One line of an instance's history. It never holds a payload.
struct SagaHistoryEntry {
  std::int64_t seq = 0;
  Timestamp at;
  std::string what;  ///< "sent", "reply", "timer", "signal", "state", "operator", …
  std::string step;
  std::string note;
  std::string actor = {};
};

enum class SagaAction : std::uint8_t {
  retry_step,      ///< send the step's current command again, with a fresh schedule
  skip_step,       ///< go on without the step, or without its undo; needs a reason
  answer_ok,       ///< record an outcome that is known from elsewhere
  answer_refused,  ///< the same
  signal,          ///< act as if the step's signal had arrived, without a payload
  compensate,      ///< turn back, also after completion; not once the pivot was sent
  cancel,          ///< turn back a live saga; idempotent; not once the pivot was sent
  abandon,         ///< finish now and undo nothing; needs a reason
  resume,          ///< try the messages of a parked saga again, quarantined ones too
};

[[nodiscard]] std::string_view to_string(SagaAction action) noexcept;

/// What an operator, or the application, wants of an instance.
struct SagaIntervention {
  SagaAction action = SagaAction::cancel;
  std::string step = {};  ///< for the actions on one step
  std::string actor = {};
  std::string reason = {};
};

}  // namespace postrider
