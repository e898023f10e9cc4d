#pragma once
/// \file
/// How many jobs a worker runs at once, between a base and a maximum.
///
/// With quick jobs, a few slots spend most of their time waiting for the database, and they make
/// its batches small. So each quick success adds a slot while more jobs are due. A job that is slow
/// or does not succeed may mean that the handler is overloaded, and returns the limit to the base.

#include <algorithm>
#include <cstddef>

#include <postrider/clock.hpp>

namespace postrider::core {

class AdaptiveConcurrency {
 public:
  /// This also bounds how long the added slots can make requests queue in the handler.
  static constexpr milliseconds quick_job{25};

  /// A `base` of 0 fixes the limit at `max`.
  AdaptiveConcurrency(std::size_t base, std::size_t max)
      : base_(base == 0 ? max : std::min(base, max)), max_(max), limit_(base_) {}

  [[nodiscard]] std::size_t limit() const noexcept { return limit_; }
  [[nodiscard]] bool is_raised() const noexcept { return limit_ > base_; }

  void raise() noexcept { limit_ = std::min(limit_ + 1, max_); }
  void reset() noexcept { limit_ = base_; }

 private:
  std::size_t base_;
  std::size_t max_;
  std::size_t limit_;
};

}  // namespace postrider::core
