#pragma once
/// \file
/// Watches the handlers of a running app, until the last one has returned.

#include <functional>
#include <optional>
#include <set>
#include <stop_token>
#include <utility>
#include "application/state.hpp"
#include "service/service.hpp"

namespace postrider::app_parts {

class Watchdog final : public service::Service {
 public:
  /// Ownership: borrows `state`.
  explicit Watchdog(State& state) : Service("handler_watch"), state_(state) {}

  /// Requires for these two: the service has not started.
  void watch_worker(std::function<bool()> is_stuck) { is_worker_stuck_ = std::move(is_stuck); }
  void watch_receiver(std::size_t threads);

  /// Handles a broker's message. Thread safety: any thread.
  [[nodiscard]] Result<JobOutcome> receive(const receive::Delivery& delivery);

  [[nodiscard]] Result<service::Next> step(const service::Context& context) override;

 private:
  [[nodiscard]] bool is_receiver_stuck(Instant now);

  State& state_;
  std::function<bool()> is_worker_stuck_ = [] { return false; };
  std::size_t receiver_threads_ = 0;
  std::optional<SharedTransactions> shared_;
  std::optional<Instant> stopping_since_;
  std::stop_source stop_receiving_;
  Mutex mutex_;
  std::multiset<Instant> messages_begun_ POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace postrider::app_parts
