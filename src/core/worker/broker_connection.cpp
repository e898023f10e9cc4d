#include "core/worker/broker_connection.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace postrider::core {

void BrokerConnection::open(std::size_t slots) {
  state_ = State::opening;
  const auto spare = std::min(slots / slots_per_spare_ticket, max_spare_tickets);
  step_.ask(worker_action::OpenSource{slots + spare});
}

void BrokerConnection::on_opened() {
  POSTRIDER_ASSERT(state_ == State::opening);
  state_ = State::open;
  opened_at_ = step_.now();
  if (std::exchange(fails_, false)) step_.log_recovery(NoticeKind::source_recovered);
}

// What an operator has to mend ends a worker whose broker never worked; later it may be a restart.
bool BrokerConnection::on_failure(const Error& error) {
  if (is_open() && step_.now() - *opened_at_ >= steady_time) backoff_.reset();
  if (state_ != State::ended) state_ = State::closed;
  retry_at_ = step_.now() + backoff_.next();
  if (!std::exchange(fails_, true))
    step_.log(NoticeKind::source_failed, error.message, to_string(error.code));
  return error.disposition == Disposition::stop && !opened_at_;
}

void BrokerConnection::acknowledge(std::vector<TicketTag>&& tags) {
  if (is_connected() && !tags.empty()) step_.ask(worker_action::Acknowledge{std::move(tags)});
}

void BrokerConnection::cancel() {
  if (!is_open()) return;
  state_ = State::cancelled;
  step_.ask(worker_action::CancelSource{});
}

void BrokerConnection::close() {
  if (!is_connected()) return;
  state_ = State::ended;
  step_.ask(worker_action::CloseSource{});
}

}  // namespace postrider::core
