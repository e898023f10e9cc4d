#include "application/watchdog.hpp"

#include <iterator>

namespace postrider::app_parts {

void Watchdog::watch_receiver(std::size_t threads) {
  receiver_threads_ = threads;
  shared_.emplace(state_.connections, state_.session.settings().receive, *state_.log);
}

Result<JobOutcome> Watchdog::receive(const receive::Delivery& delivery) {
  const auto begun = system_clock().steady();
  {
    const MutexLock lock(mutex_);
    messages_begun_.insert(begun);
  }
  HandlerScope handler(stop_receiving_.get_token());
  auto outcome = state_.subscriptions.receive(delivery, shared_.value());
  if (handler.was_interrupted) outcome = receive::try_again();
  const MutexLock lock(mutex_);
  messages_begun_.erase(messages_begun_.find(begun));
  return outcome;
}

Result<service::Next> Watchdog::step(const service::Context& context) {
  const auto now = context.now();
  if (!stopping_since_ && state_.stop.stop_requested()) stopping_since_ = now;
  if (stopping_since_ && now >= *stopping_since_ + state_.session.settings().worker.grace)
    stop_receiving_.request_stop();
  state_.is_stuck = is_worker_stuck_() || is_receiver_stuck(now);
  state_.connections.pool().maintain(now);
  return service::Next::at(now + milliseconds(250));
}

bool Watchdog::is_receiver_stuck(Instant now) {
  const auto& settings = state_.session.settings();
  const auto overdue_since = now - settings.receive.timeout - settings.worker.kill_grace;
  const MutexLock lock(mutex_);
  const auto overdue =
      std::distance(messages_begun_.begin(), messages_begun_.upper_bound(overdue_since));
  return overdue > 0 && std::cmp_greater_equal(overdue, receiver_threads_);
}

}  // namespace postrider::app_parts
