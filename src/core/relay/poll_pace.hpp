#pragma once
/// \file
/// When a loop claims next, after a claim that left nothing unread.
///
/// Light traffic is read at once. Heavy traffic is gathered for up to `longest_gathering`, because
/// a batch costs the database and the broker hardly more than a single event does.
/// An idle relay polls slowly for as long as wake-ups work.
///
/// With `RelayOptions::cheap_polls`, a wake-up can come before its commit is visible. Polls with
/// doubling pauses therefore follow each one.

#include <cstddef>
#include <optional>

#include <postrider/relay_values.hpp>

namespace postrider::core {

class PollPace {
 public:
  static constexpr milliseconds adaptive_least{5};
  static constexpr milliseconds adaptive_most{100};
  /// Without wake-ups, the pause is this fraction of the time since the last event.
  static constexpr int idle_time_per_pause = 32;
  /// From this many events a second on, traffic is heavy.
  static constexpr std::size_t heavy_rate = 400;
  static constexpr milliseconds longest_gathering{30};
  /// A relay is idle after this long without an event or a wake-up.
  static constexpr milliseconds idle_after{3000};
  static constexpr milliseconds resting_pause{1000};
  /// After an event without a wake-up, the relay does not rest for this long.
  static constexpr milliseconds distrust_time{10'000};
  static constexpr milliseconds first_recheck{2};
  /// With cheap polls: after so many wake-ups without an event, such as those of jobs, further ones
  /// cost no more than polling would.
  static constexpr int max_false_wakeups = 4;

  explicit PollPace(const RelayOptions& options);

  /// Returns when the wake-up should lead to a claim. If one is running, its snapshot may be older
  /// than the new events, so another one follows it.
  [[nodiscard]] Instant on_woken(Instant now, bool claiming);

  [[nodiscard]] milliseconds pause_after(std::size_t found, Instant now);

  void set_listening(bool is_listening) noexcept { is_listening_ = is_listening; }
  [[nodiscard]] bool is_idle(Instant now) const noexcept {
    return !woken_ && active_at_ && now - *active_at_ >= idle_after;
  }
  /// Returns the value of `ClaimRequest::expects_nothing`.
  [[nodiscard]] bool expects_nothing(Instant now) const noexcept;
  /// Tells whether the relay is idle and can rely on a wake-up for the next event.
  [[nodiscard]] bool may_rest(Instant now) const noexcept {
    return is_listening_ && is_idle(now) && (trusts_wakeups_ || now - *active_at_ >= distrust_time);
  }

  /// Tells whether new events are found within milliseconds, and not once per `sleep`.
  [[nodiscard]] bool is_prompt() const noexcept { return least_ < most_ || was_ever_woken_; }

 private:
  void measure_rate(std::size_t found, Instant now);
  [[nodiscard]] milliseconds polling_pause(Instant now) const;
  [[nodiscard]] milliseconds pause_before_woken_claim() const;
  [[nodiscard]] bool doubts_wakeups() const noexcept { return false_wakeups_ == max_false_wakeups; }

  milliseconds least_;
  milliseconds most_;
  milliseconds most_unwoken_;
  milliseconds resting_;
  bool cheap_polls_;
  int false_wakeups_ = 0;
  std::optional<Instant> rechecks_since_;
  milliseconds gathering_{0};
  Instant claimed_at_{};
  std::optional<Instant> found_at_;
  std::optional<Instant> active_at_;
  std::optional<Instant> counting_since_;
  std::size_t counted_ = 0;
  bool is_listening_ = false;
  bool was_ever_woken_ = false;
  bool woken_ = false;  // since the last claim ended
  bool claim_again_ = false;
  bool repeats_claim_ = false;   // the next claim is the one that `claim_again_` has asked for
  bool trusts_wakeups_ = false;  // the last events were announced, so there is no need to poll fast
};

}  // namespace postrider::core
