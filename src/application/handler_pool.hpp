#pragma once
/// \file
/// Keeps the idle connections of an app, limits how many its handlers hold, and takes them away
/// from handlers that were asked to stop.

#include <cstddef>
#include <functional>
#include <limits>
#include <list>
#include <memory>
#include <optional>
#include <postrider/app/driver.hpp>
#include <string>
#include <thread>
#include <vector>
#include "base/descriptor.hpp"
#include "base/detached_call.hpp"
#include "base/mutex.hpp"
#include "runner/thread/handler_scope.hpp"

namespace postrider::app_parts {

/// Thread safety: any thread of the process that has created it.
class HandlerPool {
  struct Holder {
    std::stop_token stop;
    std::shared_ptr<AppConnection> connection;
    /// A duplicate, because the library may close its own at any time.
    Descriptor socket;
    std::thread::id thread = std::this_thread::get_id();
    std::optional<Instant> admitted_at;  ///< It is empty while the holder waits.
    std::optional<Instant> stop_seen_at;
    bool is_interrupted = false;
    bool has_permit = false;
    DetachedCall<bool> cancelling;
  };

 public:
  using Driver = decltype(AppConnector::connect);

  /// So long after its handler was asked to stop, `maintain` has ended a transaction.
  static constexpr milliseconds ends_transaction_within{3000};

  struct Open {
    std::shared_ptr<AppConnection> connection;
    Driver driver = nullptr;
    Instant expires = {};
    Instant idle_since = {};
    std::string store = {};  ///< No other store gets it, with whatever a handler has set on it.
  };

  /// The right to one transaction. Only a handler's outermost transaction waits for it, so that
  /// neither the application nor a nested transaction can starve.
  class Permit {
   public:
    /// Calls `before_waiting` if it has to wait. Throws if the handler is interrupted meanwhile.
    explicit Permit(HandlerPool& pool, const std::function<void()>& before_waiting = {});
    ~Permit();
    Permit(const Permit&) = delete;
    Permit& operator=(const Permit&) = delete;

    /// Lets `maintain` interrupt the connection.
    void watch(const std::shared_ptr<AppConnection>& connection);
    /// Returns false if the connection was interrupted, and so must not be used again.
    [[nodiscard]] bool unwatch();
    void throw_if_interrupted();

   private:
    HandlerPool& pool_;
    HandlerScope* const handler_ = HandlerScope::current();
    std::list<Holder>::iterator holder_;
  };

  /// With `max_kept` connections, an idle one of another store is closed to make room for a new
  /// one.
  HandlerPool(milliseconds idle_timeout, std::size_t max_kept)
      : idle_timeout_(idle_timeout), max_kept_(max_kept) {}

  void set_limit(std::size_t transactions);
  /// Returns no connection if none is idle that has not expired.
  [[nodiscard]] Open take_idle(Driver driver, const std::string& store);
  void keep(Open open);
  /// Closes the idle connections that have expired at `now`.
  void close_idle(Instant now = Instant::max());
  /// Call it several times a second.
  void maintain(Instant now);
  /// Whether all permits belong to handlers that were asked to stop before `overdue_since`.
  [[nodiscard]] bool is_stuck(Instant overdue_since);
  /// Returns since when the handler with this token has its transaction, or `now` while it waits.
  [[nodiscard]] std::optional<Instant> admitted_at(const std::stop_token& handler, Instant now);
  /// Ends the transactions of a handler that was asked to stop, and passes their permit on.
  void abandon(std::thread::id thread);

 private:
  void interrupt(Holder& holder, Instant now) POSTRIDER_REQUIRES(mutex_);

  const milliseconds idle_timeout_;
  const std::size_t max_kept_;
  Mutex mutex_;
  Condition changed_;
  std::size_t limit_ POSTRIDER_GUARDED_BY(mutex_) = std::numeric_limits<std::size_t>::max();
  std::size_t permits_ POSTRIDER_GUARDED_BY(mutex_) = 0;
  std::list<Holder> holders_ POSTRIDER_GUARDED_BY(mutex_);
  std::vector<Open> idle_ POSTRIDER_GUARDED_BY(mutex_);  ///< the most recently used one first
};

}  // namespace postrider::app_parts
