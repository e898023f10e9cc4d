#pragma once
/// \file
/// How long a loop waits after a claim that left nothing unread.

#include <algorithm>
#include <utility>

#include <postrider/relay_values.hpp>

namespace postrider::core {

class PollPace {
 public:
  static constexpr milliseconds adaptive_least{5};
  static constexpr milliseconds adaptive_most{100};

  explicit PollPace(const RelayOptions& options)
      : least_(options.adaptive_polling ? std::min(adaptive_least, options.sleep) : options.sleep),
        most_(options.adaptive_polling ? std::min(adaptive_most, options.sleep) : options.sleep),
        pause_(least_) {}

  /// A wake-up came while a claim was running, whose snapshot may be older than the new events.
  void skip_next_pause() { skip_ = true; }

  [[nodiscard]] milliseconds pause_after(bool found_events) {
    pause_ = found_events ? least_ : std::min(2 * pause_, most_);
    return std::exchange(skip_, false) ? milliseconds::zero() : pause_;
  }

 private:
  milliseconds least_;
  milliseconds most_;
  milliseconds pause_;
  bool skip_ = false;
};

}  // namespace postrider::core
