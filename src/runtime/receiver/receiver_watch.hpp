#pragma once
/// \file
/// Shows a running receiver in its process's metrics and readiness, and in `inbox_receivers`.

#include <atomic>
#include <cstdint>
#include <functional>
#include <string>

#include <postrider/receiver.hpp>

#include "base/mutex.hpp"
#include "observe/health.hpp"
#include "observe/log.hpp"
#include "observe/receiver_metrics.hpp"
#include "runtime/receiver/detached_inbox.hpp"
#include "runtime/receiver/receiver_reports.hpp"
#include "runtime/session/session.hpp"
#include "service/runner.hpp"

namespace postrider::runtime {

struct HandlerState {
  bool is_down = false;
  std::size_t overdue = 0;
};

/// Thread safety: any thread.
class ReceiverWatch {
 public:
  /// Ownership: borrows `metrics` and `health`.
  ReceiverWatch(std::string consumer, std::string queue, observe::Metrics& metrics,
                observe::Health& health);

  /// Returns a handler that measures the duration of `handler`, and borrows this object.
  [[nodiscard]] receive::DeliveryHandler timed(receive::DeliveryHandler handler);

  /// The metrics have a service of their own, so that they stay fresh while the database hangs.
  /// Ownership: the services borrow this object, `receiver`, `session` and `log`.
  [[nodiscard]] service::Services services(const Receiver& receiver,
                                           std::function<HandlerState()> handlers,
                                           const Session& session, observe::Log& log);

  [[nodiscard]] ReceiverReport latest() const;

 private:
  void observe(const Receiver& receiver, HandlerState handlers, Instant now);

  observe::Health& health_;
  observe::ReceiverMetrics metrics_;
  std::atomic<std::int64_t> attempts_ = 0;
  std::atomic<std::int64_t> duration_us_ = 0;
  // Only `observe` uses these two.
  std::uint64_t vanished_ = 0;
  Instant loss_shown_until_ = Instant::min();
  mutable Mutex mutex_;
  ReceiverReport report_ POSTRIDER_GUARDED_BY(mutex_);
  Instant state_since_ POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace postrider::runtime
