#pragma once
/// \file
/// Limits how many of a database's event writers notify.
///
/// Notifying transactions commit one by one, and each store's writers limit only their own number.
/// The rate is so low that a server with slow commits still reaches it.

#include <algorithm>
#include <cstdint>

#include <postrider/clock.hpp>

namespace postrider::store::postgres {

class NotifyAllowance {
 public:
  /// Counts notifications. Returns false if they exceed the allowance.
  [[nodiscard]] bool take(std::int64_t count, Instant now) {
    const auto needed = std::max(used_until_, now - burst * interval) + count * interval;
    used_until_ = std::min(needed, now);
    return needed <= now;
  }

  /// Returns how long a store stays muted beside `muted` others. However many they are, their
  /// returns use at most half of the allowance.
  [[nodiscard]] static milliseconds mute_time(std::int64_t muted) {
    return shortest_mute + 2 * muted * interval;
  }

 private:
  static constexpr milliseconds interval{50};
  static constexpr milliseconds shortest_mute{1000};
  static constexpr int burst = 10;

  Instant used_until_;
};

}  // namespace postrider::store::postgres
