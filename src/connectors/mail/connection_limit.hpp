#pragma once
/// \file
/// How many connections the server allows, as far as its refusals show.

#include <algorithm>
#include <chrono>
#include <cstddef>

#include <postrider/clock.hpp>

namespace postrider::mail {

class ConnectionLimit {
 public:
  /// After this time without a change, one more connection is tried.
  static constexpr milliseconds growth_interval = std::chrono::seconds(30);

  explicit ConnectionLimit(std::size_t maximum) : maximum_(maximum), limit_(maximum) {}

  [[nodiscard]] std::size_t value() const noexcept { return limit_; }
  [[nodiscard]] bool is_lowered() const noexcept { return limit_ < maximum_; }

  /// The server has refused a connection while `others` were open.
  void on_refused(std::size_t others, Instant now) noexcept {
    limit_ = std::clamp<std::size_t>(others, 1, limit_);
    changed_at_ = now;
  }

  void on_confirmed(Instant now) noexcept {
    if (!is_lowered() || now - changed_at_ < growth_interval) return;
    ++limit_;
    changed_at_ = now;
  }

 private:
  std::size_t maximum_;
  std::size_t limit_;
  Instant changed_at_;
};

}  // namespace postrider::mail
