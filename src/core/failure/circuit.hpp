#pragma once
/// \file
/// Decides whether a route may send: an outage is a pause, never a failure of messages.
///
///              outage, throttled, failures jump
///   closed ───────────────────────────────────▶ open ──(wait is over)──▶ probing
///      ▲                                          ▲                        │
///      │                    outage, or suspect and not confirmed           │
///      │                                          └────────────────────────┤
///      └───────────────────────────────────────────(an answer)─────────────┘
///
/// Beside these, a person may pause the route, or a dead letter stop it; then nothing is sent until
/// it is resumed, whatever the state.

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include <postrider/clock.hpp>
#include <postrider/notice.hpp>
#include <postrider/route.hpp>

namespace postrider::core {

/// Bounds of a circuit.
struct CircuitPolicy {
  milliseconds probe_least{100};
  milliseconds probe_most{30'000};
};

class Circuit {
 public:
  /// Answers that are looked back upon; the ratio is judged only when there are so many.
  static constexpr std::size_t remembered_answers = 64;
  /// So many failures among them make the route suspect: the destination or its configuration is
  /// broken rather than one message.
  static constexpr std::size_t suspect_failures = 48;

  /// `random` is borrowed and must outlive the circuit.
  Circuit(CircuitPolicy policy, Random& random) : policy_(policy), random_(&random) {}

  /// How many messages may be given to the destination now, besides those in flight.
  [[nodiscard]] std::size_t allowance(Instant now, std::size_t in_flight,
                                      std::size_t window) const noexcept;
  /// True while nothing may be sent, except a probe whose time has come.
  [[nodiscard]] bool paused() const noexcept { return state_ != State::closed || blocked_; }
  /// When a probe is due; meaningful while paused and not blocked.
  [[nodiscard]] Instant probe_at() const noexcept { return probe_at_; }
  [[nodiscard]] bool blocked() const noexcept { return blocked_; }
  /// How often the destination was found down since it last took a message.
  [[nodiscard]] unsigned openings() const noexcept { return openings_; }
  [[nodiscard]] const std::string& reason() const noexcept { return reason_; }
  /// The destination has asked to wait, and no probe has left since.
  [[nodiscard]] bool throttled() const noexcept;
  /// Tells whether the route is paused by an outage and by nothing else.
  [[nodiscard]] bool down() const noexcept;
  /// Tells whether the route is down and waits for its next probe.
  [[nodiscard]] bool backs_off(Instant now) const noexcept {
    return state_ == State::open && now < probe_at_ && down();
  }
  /// Tells whether the route is paused because most messages failed, and by nothing else.
  [[nodiscard]] bool suspect() const noexcept;
  /// Tells whether a suspect route waits for its next probe.
  [[nodiscard]] bool holds_back(Instant now) const noexcept {
    return state_ == State::open && now < probe_at_ && suspect();
  }
  /// Ends the wait. Requires: `backs_off(now)` or `holds_back(now)`.
  void probe_now(Instant now) noexcept { probe_at_ = now; }

  /// Tells, once, that the next probe has been put off for the reason that was already reported.
  [[nodiscard]] bool take_postponement() noexcept { return std::exchange(postponed_, false); }

  /// What a call did to the state, for the log.
  enum class Change : std::uint8_t { none, paused, resumed };

  /// Messages were given to the destination.
  void on_submitted() noexcept;
  /// The destination took a message.
  Change on_confirmed() noexcept;
  /// The destination did not take the message, and did not say that the message was at fault.
  Change on_failed(Instant now);
  /// The destination as a whole is down.
  Change on_outage(Instant now, std::string reason);
  /// The destination asked to wait. Confirms of what was in flight do not shorten the wait.
  Change on_throttled(Instant now, milliseconds after);
  /// The wait is over, or a person has ended it.
  Change end_throttle() noexcept;
  /// The destination has refused one message or target as such, which is no failure of the route.
  Change on_target_failed() noexcept;
  /// A person or a dead letter keeps the route from sending, or lets it send again.
  Change set_blocked(bool blocked) noexcept;

 private:
  enum class State : std::uint8_t { closed, open, probing };

  Change open(Instant at, std::string reason);
  Change close() noexcept;
  void remember(bool failure) noexcept;
  [[nodiscard]] milliseconds next_wait();

  CircuitPolicy policy_;
  Random* random_;
  State state_ = State::closed;
  bool blocked_ = false;
  bool suspect_ = false;
  bool postponed_ = false;
  std::string reason_;
  Instant probe_at_{};
  unsigned openings_ = 0;  // without a success between them
  std::bitset<remembered_answers> failures_;
  std::size_t answers_ = 0;
};

/// Returns the notice that `route` is still paused, with the time to its next probe.
[[nodiscard]] Notice probe_notice(const Route& route, const Circuit& circuit, Instant now);
/// Returns the notice that `route` was paused or resumed. Requires: `change` is not `none`.
[[nodiscard]] Notice change_notice(const Route& route, const Circuit& circuit,
                                   Circuit::Change change, std::string_view detail, Instant now);

}  // namespace postrider::core
