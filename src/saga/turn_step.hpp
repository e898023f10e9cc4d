#pragma once
/// \file
/// What all kinds of step share. A step lives only during the function's call of it.

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "saga/turn.hpp"

namespace postrider::saga_turns {

inline constexpr milliseconds max_delay = std::chrono::hours(24 * 3650);
inline constexpr std::int64_t max_recorded_errors = 100;

/// Throws beyond `max_delay`. A negative time has already passed, and becomes zero.
[[nodiscard]] std::optional<milliseconds> time_left(std::optional<milliseconds> time);
/// Returns nothing for a reply that cannot be used.
[[nodiscard]] std::optional<SagaReply> parse_reply(const Headers& headers,
                                                   const std::string& payload);

class Step {
 public:
  using Delays = std::span<const milliseconds>;

  /// Throws if an argument is invalid, or the function may take no step now.
  Step(Turn& turn, std::string name, std::string_view kind, bool has_undo = false,
       Delays retry_delays = {}, Delays undo_retry_delays = {});
  virtual ~Step() = default;

  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] std::string_view kind() const { return kind_; }
  [[nodiscard]] bool has_undo() const { return has_undo_; }
  [[nodiscard]] bool is_undo_overdue(const Entry& entry) const;

  /// Whether it is a wait without a timeout.
  [[nodiscard]] virtual bool needs_signal() const { return false; }
  /// Is called when the function reaches the step, also on a replay. `stored` can be null.
  virtual void check_input(const std::string* /*stored*/) {}
  /// Each of these stores an outcome or a wait.
  void run_action();
  void run_undo();

 protected:
  /// Performs the action, or with `is_undo_` the undo.
  virtual void perform(Entry entry) = 0;

  [[nodiscard]] bool is_new() const { return ledger_.entry(name_) == nullptr; }
  [[nodiscard]] bool is_waiting() const { return field(ledger_.progress("wait"), "step") == name_; }
  [[nodiscard]] Work work() const { return is_undo_ ? Work::old : Work::fresh; }
  /// What the entry's `undo` is once the action may have had an effect.
  [[nodiscard]] std::string undo_state() const;
  /// Returns the delay after that many failed attempts, or nothing if the step is given up.
  [[nodiscard]] std::optional<milliseconds> delay_after(std::int64_t failures) const;
  /// A deployment may change what a step is given, but that must not turn up under another name.
  void refuse_displaced(const std::optional<std::string>& stored, const std::string& given);
  [[nodiscard]] Stop other_input() const;

  /// These two change the entry, and return their history.
  Change begin(Entry& entry) const;
  Change count_error(Entry& entry, const std::string& code) const;

  // These need the fence.
  void save(const Entry& entry, Change change = {});
  void keep_waiting(const Entry& entry) { ledger_.keep_waiting(alert_for(entry)); }
  void succeed(Entry entry, const std::string& result = "null", const std::string& note = {});
  void give_up(Entry entry, const std::string& code, Change change = {});
  void refuse(Entry entry, const std::string& code);

  Turn& turn_;
  Ledger& ledger_;
  const std::string name_;
  bool is_undo_ = false;
  std::optional<std::string> stored_input_;  ///< what is stored with the entry, or will be

 private:
  [[nodiscard]] std::string alert_for(const Entry& entry) const;

  const std::string_view kind_;
  const bool has_undo_;
  const Delays retry_delays_;
  const Delays undo_retry_delays_;
};

}  // namespace postrider::saga_turns
