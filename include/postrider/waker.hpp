#pragma once
/// \file
/// The seam by which a database tells a looping relay that there may be new events.
///
/// A wake-up is a hint. It may be lost or spurious, and the relay keeps polling.
///
/// Thread safety: `start` and `stop` by one thread at a time.

#include <functional>

#include <postrider/observer.hpp>

namespace postrider {

class Waker {
 public:
  virtual ~Waker() = default;

  /// Until `stop`, calls `wake` when there may be new events and tells `observer` of its own state.
  ///
  /// Ownership: borrows `observer`. Requires: not started; both may be called from any thread.
  virtual void start(std::function<void()> wake, Observer& observer) = 0;

  /// Neither is called after this returns. Idempotent.
  virtual void stop() = 0;

  /// Tells whether commits lead to wake-ups at present, so that an idle relay may poll slowly.
  /// A wake-up must follow each change. Thread safety: any thread.
  [[nodiscard]] virtual bool is_listening() const noexcept { return false; }
};

}  // namespace postrider
