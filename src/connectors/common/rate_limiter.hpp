#pragma once
/// \file
/// Spreads messages evenly, without a burst after a pause. Publishers that share a limit alternate,
/// so one with a backlog delays another by one message at most.

#include <chrono>
#include <memory>
#include <string>

#include <postrider/clock.hpp>
#include <postrider/outcome.hpp>

namespace postrider::publisher {

/// Thread safety: any thread. It reads no clock.
class RateLimiter {
 public:
  /// A `gap` of zero means no limit. Unless `group` is empty, all limiters of the process with that
  /// group and `destination` share the limit.
  RateLimiter(std::chrono::nanoseconds gap, const std::string& group,
              const std::string& destination);
  ~RateLimiter();
  RateLimiter(const RateLimiter&) = delete;
  RateLimiter& operator=(const RateLimiter&) = delete;

  /// Returns zero if one message may leave now, and counts it. Otherwise returns when to ask again.
  /// A caller that asks later than that keeps its place, but nobody waits for it.
  [[nodiscard]] milliseconds try_acquire(Instant now);
  [[nodiscard]] bool is_shared() const noexcept { return state_.use_count() > 1; }
  /// For a message that cannot wait for its turn any longer. It uses no attempt.
  [[nodiscard]] static Outcome turn_is_late();

 private:
  struct State;

  const std::chrono::nanoseconds gap_;
  std::shared_ptr<State> state_;  ///< null without a limit
};

}  // namespace postrider::publisher
