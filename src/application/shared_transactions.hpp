#pragma once
/// \file
/// Runs the handlers of several messages in one transaction, for `receive.share_transactions`.
///
/// Messages that arrive while a transaction runs form the next group. The thread of the first one
/// calls all handlers, and the other threads wait. A group thus has at most one message for each of
/// the receiver's threads, and one for each aggregate.

#include <map>
#include <memory>
#include "application/handler_connections.hpp"
#include "base/mutex.hpp"
#include "observe/log.hpp"
#include "runtime/receiver/detached_inbox.hpp"

namespace postrider::app_parts {

/// Thread safety: any thread.
class SharedTransactions {
 public:
  /// Ownership: borrows `connections` and `log`.
  SharedTransactions(HandlerConnections& connections, config::ReceiveSettings settings,
                     observe::Log& log);

  /// Like `HandlerConnections::apply`. If its group fails, the message runs again alone, so the
  /// outcome is always its own. Requires: the thread has a `HandlerScope`.
  [[nodiscard]] JobOutcome apply(const Effect& effect, const Event& event,
                                 const receive::Delivery& delivery);

 private:
  struct Group;
  struct Place {
    std::shared_ptr<Group> group;
    bool leads = false;
  };

  /// Returns to the leader when the group is complete.
  [[nodiscard]] Place join(const HandlerConnections::Message& message);
  [[nodiscard]] bool commit(Group& group);
  /// Returns whether the group has committed.
  [[nodiscard]] bool follow(Group& group) const;

  HandlerConnections& connections_;
  config::ReceiveSettings settings_;
  observe::Log& log_;
  Mutex mutex_;
  /// Handlers can share only the transaction of one library.
  std::map<HandlerPool::Driver, std::shared_ptr<Group>> newest_ POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace postrider::app_parts
