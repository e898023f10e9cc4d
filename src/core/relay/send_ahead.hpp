#pragma once
/// \file
/// How many messages a route gives to its publisher beyond the window.
///
/// A narrow window stands empty while an outcome travels to the core and the next message back. So
/// a destination gets ahead of time what it has just shown to take within `period`, and no more:
/// what waits in a publisher spends its timeout there, and cannot be called back.

#include <algorithm>
#include <cstddef>

#include <postrider/clock.hpp>

namespace postrider::core {

class SendAhead {
 public:
  static constexpr milliseconds period{10};

  void on_confirmed(Instant now) noexcept {
    if (now >= began_ + period) {
      before_ = now < began_ + 2 * period ? confirmed_ : 0;
      confirmed_ = 0;
      began_ = now;
    }
    ++confirmed_;
  }

  /// The first `window` of a period show nothing: a slow destination may answer all at once.
  [[nodiscard]] std::size_t allowance(Instant now, std::size_t window) const noexcept {
    if (now >= began_ + 2 * period) return 0;
    return std::max({before_, confirmed_, window}) - window;
  }

 private:
  Instant began_{};
  std::size_t confirmed_ = 0;  // since `began_`
  std::size_t before_ = 0;     // in the period before that
};

}  // namespace postrider::core
