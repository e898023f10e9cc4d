#pragma once
/// \file
/// An `InboxStore` for a handler that does not share the receiver's transaction.
///
/// Such a handler may write the message's receipt on its own connection, so the receiver must hold
/// no lock while it runs. Each call is therefore a short transaction of its own:
///
/// - `claim` only looks for the receipt, which is written after the handler has succeeded.
///   If that fails, the result is kept in memory and the handler does not run again.
/// - Once the handler of a type is known to commit its own receipts, neither is needed for a clear
///   message: its result says that the receipt is written, and it would find a copy itself.
/// - `take` leases a stored message by moving its due time, and the lease is renewed while the
///   handler runs. Other receivers leave the message alone meanwhile.
///
/// Requires: the receiver's `VersionPolicy` is `accept`. A receipt that the handler has written
///   would not advance the aggregate's version.

#include <functional>
#include <memory>
#include <span>
#include <string>

#include <postrider/inbox_store.hpp>

#include "registry/registry.hpp"

namespace postrider::receive {

/// One attempt to handle a message.
struct Delivery {
  const ReceivedEvent& event;
  const InboxMessage& identity;
  int failed_attempts = 0;
  /// The handler calls this about once a second while it runs.
  std::function<void()> keep_alive;
  /// Whether the receiver's own connection reaches the database now. Blocking: on the database.
  std::function<bool()> reaches_database = [] { return true; };
  /// This is its first attempt, and its handler is known to commit the receipt itself.
  bool may_share = false;
};

/// `types` is `receive.share_transactions`.
[[nodiscard]] bool shares_transaction(const Delivery& delivery, std::span<const std::string> types);

/// Returns what `InboxStore::run_handler` returns.
using DeliveryHandler = std::function<Result<JobOutcome>(const Delivery&)>;

/// An error that makes the receiver repeat the message without using an attempt.
[[nodiscard]] Error try_again();

/// Each of the receiver's threads calls `connect` and `make_handler` once per connection.
[[nodiscard]] InboxStoreFactory detached_inbox(
    std::function<std::unique_ptr<InboxOperations>()> connect,
    std::function<DeliveryHandler()> make_handler, milliseconds store_timeout);

}  // namespace postrider::receive
