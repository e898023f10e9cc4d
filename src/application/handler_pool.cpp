#include "application/handler_pool.hpp"

#include <fcntl.h>
#include <sys/socket.h>

#include <algorithm>
#include <utility>

namespace postrider::app_parts {
namespace {

/// A handler that has been asked to stop may still finish, or save its progress.
constexpr milliseconds cancel_query_after{1000};
/// A frozen server ignores the cancellation, and so does a handler that is not in a query.
constexpr milliseconds close_socket_after{2500};

[[noreturn]] void throw_interrupted(HandlerScope& handler) {
  handler.was_interrupted = true;
  throw Exception({ErrorCode::timeout, Disposition::retry,
                   "the transaction was ended, because its handler was asked to stop.", "app", ""});
}

bool try_to_cancel(AppConnection& connection) {
  try {
    connection.cancel_query();
    return true;
  } catch (...) {
    return false;
  }
}

}  // namespace

HandlerPool::Permit::Permit(HandlerPool& pool, const std::function<void()>& before_waiting)
    : pool_(pool) {
  if (handler_ == nullptr) return;
  const MutexLock lock(pool_.mutex_);
  holder_ = pool_.holders_.emplace(pool_.holders_.end());
  holder_->stop = handler_->stop;
  const bool is_outermost = handler_->open_transactions == 0;
  if (is_outermost && pool_.permits_ >= pool_.limit_ && before_waiting) before_waiting();
  while (is_outermost && pool_.permits_ >= pool_.limit_) {
    if (holder_->is_interrupted) {
      pool_.holders_.erase(holder_);
      throw_interrupted(*handler_);
    }
    pool_.changed_.wait(pool_.mutex_);
  }
  if (is_outermost) ++pool_.permits_;
  holder_->has_permit = is_outermost;
  holder_->admitted_at = system_clock().steady();
  ++handler_->open_transactions;
}

HandlerPool::Permit::~Permit() {
  if (handler_ == nullptr) return;
  const MutexLock lock(pool_.mutex_);
  const bool has_permit = holder_->has_permit;
  pool_.holders_.erase(holder_);
  --handler_->open_transactions;
  if (!has_permit) return;
  --pool_.permits_;
  pool_.changed_.notify_one();
}

void HandlerPool::Permit::watch(const std::shared_ptr<AppConnection>& connection) {
  if (handler_ == nullptr) return;
  const int socket = connection->socket();
  Descriptor duplicate(socket < 0 ? -1 : ::fcntl(socket, F_DUPFD_CLOEXEC, 0));
  const MutexLock lock(pool_.mutex_);
  holder_->connection = connection;
  holder_->socket = std::move(duplicate);
}

bool HandlerPool::Permit::unwatch() {
  if (handler_ == nullptr) return true;
  const MutexLock lock(pool_.mutex_);
  holder_->connection.reset();
  holder_->socket = {};
  handler_->was_interrupted |= holder_->is_interrupted;
  return !holder_->is_interrupted;
}

void HandlerPool::Permit::throw_if_interrupted() {
  if (handler_ == nullptr) return;
  const MutexLock lock(pool_.mutex_);
  if (holder_->is_interrupted) throw_interrupted(*handler_);
}

void HandlerPool::set_limit(std::size_t transactions) {
  const MutexLock lock(mutex_);
  limit_ = transactions;
}

HandlerPool::Open HandlerPool::take_idle(Driver driver, const std::string& store) {
  close_idle(system_clock().steady());
  Open closing;  // It outlives the lock, because closing does I/O.
  const MutexLock lock(mutex_);
  const auto found = std::ranges::find_if(
      idle_, [&](const Open& each) { return each.driver == driver && each.store == store; });
  if (found == idle_.end()) {
    if (!idle_.empty() && idle_.back().store != store && idle_.size() + permits_ > max_kept_) {
      closing = std::move(idle_.back());
      idle_.pop_back();
    }
    return {};
  }
  auto open = std::move(*found);
  idle_.erase(found);
  return open;
}

void HandlerPool::keep(Open open) {
  open.idle_since = system_clock().steady();
  const MutexLock lock(mutex_);
  idle_.insert(idle_.begin(), std::move(open));
}

void HandlerPool::close_idle(Instant now) {
  std::vector<Open> closing;  // It outlives the lock, because closing does I/O.
  const MutexLock lock(mutex_);
  std::erase_if(idle_, [&](const Open& open) {
    const bool has_expired = now >= open.expires || now >= open.idle_since + idle_timeout_;
    if (has_expired) closing.push_back(open);
    return has_expired;
  });
}

void HandlerPool::maintain(Instant now) {
  close_idle(now);
  const MutexLock lock(mutex_);
  for (auto& holder : holders_) {
    if (holder.stop.stop_requested()) interrupt(holder, now);
  }
}

bool HandlerPool::is_stuck(Instant overdue_since) {
  const MutexLock lock(mutex_);
  const auto overdue = std::ranges::count_if(holders_, [&](const Holder& each) {
    return each.has_permit && each.stop_seen_at.value_or(Instant::max()) <= overdue_since;
  });
  return std::cmp_greater_equal(overdue, limit_);
}

std::optional<Instant> HandlerPool::admitted_at(const std::stop_token& handler, Instant now) {
  const MutexLock lock(mutex_);
  const auto outermost = std::ranges::find(holders_, handler, &Holder::stop);
  if (outermost == holders_.end()) return std::nullopt;
  return outermost->admitted_at.value_or(now);
}

void HandlerPool::abandon(std::thread::id thread) {
  const auto now = system_clock().steady();
  const MutexLock lock(mutex_);
  for (auto& holder : holders_) {
    if (holder.thread != thread || !holder.stop.stop_requested()) continue;
    holder.stop_seen_at = std::min(holder.stop_seen_at.value_or(now), now - close_socket_after);
    if (std::exchange(holder.has_permit, false)) --permits_;
    interrupt(holder, now);
  }
}

void HandlerPool::interrupt(Holder& holder, Instant now) {
  if (!holder.stop_seen_at) holder.stop_seen_at = now;
  const auto waited = now - *holder.stop_seen_at;
  if (waited < cancel_query_after) return;
  holder.is_interrupted = true;
  changed_.notify_all();
  if (waited >= close_socket_after && holder.socket.get() >= 0) {
    ::shutdown(holder.socket.get(), SHUT_RDWR);
  } else if (holder.connection) {
    // It is repeated, because a cancellation between two statements has no effect.
    auto cancel = [connection = holder.connection]() mutable {
      return try_to_cancel(*std::exchange(connection, nullptr));
    };
    static_cast<void>(holder.cancelling.await(std::move(cancel), Deadline::after({})));
  }
}

}  // namespace postrider::app_parts
