#pragma once
/// \file
/// One job of a saga that is a C++ function: it replays the journal, performs new steps, and then
/// finishes, waits or compensates.

#include <atomic>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <variant>

#include "saga/turn_ledger.hpp"
#include "values/rename_check.hpp"

namespace postrider::saga_turns {

class Step;
using Function = std::function<Encoded(Turn& turn, const std::string& input)>;

/// What one run of the function has done so far.
struct Replay {
  std::optional<std::string> undoing = {};    ///< the step for whose undo the function runs
  std::map<std::string, bool> has_undo = {};  ///< for each step that was reached
  std::string last_reached = {};
  std::string called = {};  ///< the latest step, even if its arguments were refused
  std::optional<std::string> running = {};
  std::optional<StepAttempt> attempt = {};
  std::map<std::string, bool> patches = {};
  /// What stored steps were given, where the function gives them something else now.
  std::set<std::string> displaced = {};
  /// What the function has read since the step at this position, or at 0 since its start.
  std::int64_t reading_after = 0;
  UnknownMembers unknown = {};
  /// It is kept, so that the function gains nothing by catching it.
  std::optional<Stop> stopped = {};
};

/// Ownership: borrows the ledger and the function.
class Turn {
 public:
  Turn(Ledger& ledger, const Function& function) : ledger_(ledger), function_(function) {}

  /// Throws a `Stop` unless the saga has finished or is reported as stuck.
  void run(Timestamp enqueued_at);

  [[nodiscard]] Ledger& ledger() const { return ledger_; }
  [[nodiscard]] Replay& replay() { return replay_; }
  /// Gives the user's code its attempt, and with it the stop token. Thread safety: any thread.
  [[nodiscard]] const StepAttempt& take_attempt();
  [[nodiscard]] bool is_attempt_taken() const { return is_attempt_taken_; }
  void begin_attempt(StepAttempt attempt);
  /// Interrupts the turn if the user's code may have returned only because of its stop token.
  void check_attempt_finished() const;

  /// Precedes the checks of a step's arguments, so that their errors are reported for this step.
  void enter(const std::string& name);
  /// Returns the entry of a step that has succeeded, and throws the outcome of any other.
  Entry reach(Step&& step);
  /// Returns false if the saga has passed this place under code that lacked the marker.
  [[nodiscard]] bool has_patch(const std::string& marker) const;

 private:
  /// The function's result as JSON, or what has ended it.
  using Ending = std::variant<std::string, Refused, Stop>;

  bool prepare();
  Ending call_function(const std::optional<std::string>& undoing = {});
  void conclude(const Ending& ending);
  void compensate();
  void leave_to_newer_code(const Stop& stop, Timestamp enqueued_at) const;

  /// `entry` is the step whose outcome the function gets, or null for the input.
  void begin_reading(const Entry* entry);
  /// Remembers the unknown members of a first reading with the next write.
  void end_reading();

  void settle(Step& step);
  void compare(const Step& step, const Entry& entry) const;
  /// Whether an earlier turn has passed the place that the function has reached.
  [[nodiscard]] bool has_gone_further() const;
  /// `entry` is the ledger's own, which follows each write.
  void undo(Step& step, const Entry& entry);
  void admit_new_work(const std::string& name) const;
  void check_time() const;
  [[noreturn]] void throw_outcome(const Entry& entry) const;
  [[nodiscard]] Stop not_reached(const std::string& what) const;
  /// Requires: an exception is being handled.
  [[nodiscard]] Stop stop_for_exception() const;

  Ledger& ledger_;
  const Function& function_;
  const Deadline deadline_ = Deadline::after(std::chrono::minutes(1));
  const std::thread::id thread_ = std::this_thread::get_id();
  std::atomic<bool> has_step_on_other_thread_ = false;
  std::atomic<bool> is_attempt_taken_ = false;
  std::int64_t last_position_ = 0;                 ///< of the steps that are stored
  std::map<std::int64_t, std::string> unreached_;  ///< stored steps, by their positions
  Replay replay_;
};

/// Returns the JSON, and stops the saga if there is none that it can store.
[[nodiscard]] std::string checked_result(const std::string& step, const Encoded& result);

}  // namespace postrider::saga_turns
