#pragma once
/// \file
/// Whether something that a receiver depends on works, and when to try it again.

#include <postrider/clock.hpp>
#include <postrider/result.hpp>

#include "core/failure/backoff.hpp"

namespace postrider::core {

class Outage {
 public:
  /// Ownership: `random` must outlive it.
  explicit Outage(Random& random) : backoff_(least_wait, most_wait, random) {}

  /// True when this begins an outage.
  bool fail(Instant now) {
    const bool begins = !backoff_.failing();
    if (begins || now >= retry_at_) retry_at_ = now + backoff_.next();
    return begins;
  }
  /// True when this ends one.
  bool succeed() {
    const bool ends = backoff_.failing();
    backoff_.reset();
    retry_at_ = {};
    has_worked_ = true;
    return ends;
  }

  [[nodiscard]] bool healthy() const { return has_worked_ && !backoff_.failing(); }
  [[nodiscard]] Instant retry_at() const { return retry_at_; }
  /// A wrong setting should end the start. What has worked before is waited for.
  [[nodiscard]] bool is_fatal(const Error& error) const {
    return !has_worked_ && error.disposition == Disposition::stop;
  }

 private:
  static constexpr milliseconds least_wait{100};
  static constexpr milliseconds most_wait{10'000};

  Backoff backoff_;
  Instant retry_at_;
  bool has_worked_ = false;
};

}  // namespace postrider::core
