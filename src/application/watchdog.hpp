#pragma once
/// \file
/// Watches the handlers of a running app, until the last one has returned.
///
/// A `receive.timeout` that the user has set is enforced. The handler is asked to stop, and the
/// pool ends its transaction. If it still runs then, it is *abandoned*: it keeps its thread and can
/// commit nothing, and the receiver goes on. Under the default timeout a handler is never stopped.
/// A handler that is abandoned, or runs for longer than the default, is *overdue*.

#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <stop_token>
#include <utility>
#include "application/state.hpp"
#include "service/service.hpp"

namespace postrider::app_parts {

class Watchdog final : public service::Service {
 public:
  /// Ownership: borrows `state`.
  explicit Watchdog(State& state);
  /// Waits for the abandoned handlers.
  ~Watchdog() override;
  Watchdog(const Watchdog&) = delete;
  Watchdog& operator=(const Watchdog&) = delete;

  /// Requires for these two: the service has not started.
  void watch_worker(std::function<bool()> is_stuck) { is_worker_stuck_ = std::move(is_stuck); }
  void watch_receiver(std::size_t threads);

  /// Handles a broker's message. Thread safety: any thread.
  [[nodiscard]] Result<JobOutcome> receive(const receive::Delivery& delivery);

  [[nodiscard]] Result<service::Next> step(const service::Context& context) override;

 private:
  struct Message;
  using Place = std::list<Message>::iterator;

  [[nodiscard]] Place begin(const receive::Delivery& delivery);
  void end(Place message);
  [[nodiscard]] Result<JobOutcome> handle(Message& message, const receive::Delivery& delivery);
  /// Returns nothing if the handler is abandoned.
  [[nodiscard]] std::optional<Result<JobOutcome>> handle_apart(Message& message,
                                                               const receive::Delivery& delivery);
  /// Returns whether as many handlers hang as the receiver has threads.
  [[nodiscard]] bool watch_messages(Instant now);
  void watch(Message& message, Instant now) POSTRIDER_REQUIRES(mutex_);
  void forget_returned();

  State& state_;
  std::function<bool()> is_worker_stuck_ = [] { return false; };
  std::size_t receiver_threads_ = 0;
  std::optional<SharedTransactions> shared_;
  std::optional<Instant> stopping_since_;
  std::stop_source stop_receiving_;
  Mutex mutex_;
  std::size_t abandoned_ POSTRIDER_GUARDED_BY(mutex_) = 0;
  std::list<Message> messages_ POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace postrider::app_parts
