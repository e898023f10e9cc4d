#pragma once
/// \file
/// Notices when a few busy aggregates keep a relay from reading the events of all others.
///
/// An aggregate has one message in flight at a time, so a long queue of one aggregate holds its
/// memory for a long time while the destination is nearly idle.

#include <algorithm>
#include <cstddef>
#include <optional>

#include <postrider/clock.hpp>

namespace postrider::core {

class StarvationWatch {
 public:
  /// `timeout` is how long reading may be blocked before the relay makes room.
  explicit StarvationWatch(milliseconds timeout) : timeout_(std::max(timeout, milliseconds(1))) {}

  /// Returns the queue length from which an aggregate counts as busy among `total` deliveries in
  /// memory. A backlog that is spread over many aggregates has no busy one and keeps its order.
  [[nodiscard]] static constexpr std::size_t busy_length(std::size_t total) noexcept {
    constexpr std::size_t max_busy_aggregates = 32;
    return std::max(std::clamp<std::size_t>(total, 2, 4), total / max_busy_aggregates);
  }

  /// Starts the timeout when reading becomes blocked, and cancels it when reading is free.
  void set_blocked(bool blocked, Instant now) noexcept {
    if (!blocked) {
      deadline_.reset();
    } else if (!deadline_) {
      deadline_ = now + timeout_;
    }
  }

  /// Returns true once per timeout for as long as reading is blocked.
  [[nodiscard]] bool expires(Instant now) noexcept {
    if (!deadline_ || now < *deadline_) return false;
    deadline_ = now + timeout_;
    return true;
  }

  [[nodiscard]] std::optional<Instant> deadline() const noexcept { return deadline_; }

 private:
  milliseconds timeout_;
  std::optional<Instant> deadline_;
};

}  // namespace postrider::core
