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
  /// Empty polls before it backs off: events every 20 ms still flow.
  static constexpr int patient_polls = 4;

  explicit PollPace(const RelayOptions& options)
      : least_(options.adaptive_polling ? std::min(adaptive_least, options.sleep) : options.sleep),
        most_(options.adaptive_polling ? std::min(adaptive_most, options.sleep) : options.sleep),
        pause_(least_) {}

  /// A wake-up came while a claim was running, whose snapshot may be older than the new events.
  void skip_next_pause() { skip_ = true; }

  [[nodiscard]] milliseconds pause_after(bool found_events) {
    empty_polls_ = found_events ? 0 : std::min(empty_polls_ + 1, patient_polls);
    pause_ = empty_polls_ < patient_polls ? least_ : std::min(2 * pause_, most_);
    return std::exchange(skip_, false) ? milliseconds::zero() : pause_;
  }

 private:
  milliseconds least_;
  milliseconds most_;
  milliseconds pause_;
  int empty_polls_ = 0;
  bool skip_ = false;
};

}  // namespace postrider::core
