#pragma once
/// \file
/// When a listener polls for the commits that did not notify.
///
/// At most two transactions notify at a time (migration 024). Every silent one commits beside the
/// second, whose notification says so, and becomes visible about one commit later. The ordinary
/// poll finds a commit that takes longer than all rechecks.

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include <postrider/clock.hpp>

namespace postrider::store::postgres {

[[nodiscard]] inline bool announces_silent_writers(const std::vector<std::string>& payloads) {
  return std::find(payloads.begin(), payloads.end(), "*") != payloads.end();
}

class Rechecks {
 public:
  static constexpr milliseconds first_pause{10};
  static constexpr milliseconds longest_pause{90};

  /// Continues until `longest_pause` from now. The pauses keep growing, so that the writers of
  /// other queues cost an idle worker only a few polls a second.
  void extend(Instant now) {
    until_ = now + longest_pause;
    if (next_) return;
    pause_ = first_pause;
    next_ = now + pause_;
  }

  /// Begins again with the first pause. The caller also polls at once.
  void restart(Instant now) {
    next_.reset();
    extend(now);
  }

  /// Returns true once for each recheck whose time has come.
  [[nodiscard]] bool take_due(Instant now) {
    if (!next_ || now < *next_) return false;
    pause_ = std::min(3 * pause_, longest_pause);
    next_ = now < until_ ? std::optional<Instant>(now + pause_) : std::nullopt;
    return true;
  }

  /// Shortens a wait to the time of the next recheck.
  [[nodiscard]] milliseconds limit(milliseconds wait, Instant now) const {
    if (!next_) return wait;
    return std::min(wait, std::chrono::ceil<milliseconds>(std::max(*next_, now) - now));
  }

 private:
  std::optional<Instant> next_;
  Instant until_{};
  milliseconds pause_ = first_pause;
};

}  // namespace postrider::store::postgres
