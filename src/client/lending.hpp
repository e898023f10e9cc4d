#pragma once
/// \file
/// What an `App` does around a handler to which it lends a transaction. It is for `App` only.

#include <postrider/client.hpp>

namespace postrider::client {

/// While it lives, `handle` converts to a `Transaction` with these names on this thread.
class LentHandle {
 public:
  LentHandle(const void* handle, const SchemaNames& names);
  /// The same holds for every other handle on the connection of `tx`.
  LentHandle(const void* handle, const Transaction& tx, const SchemaNames& names);
  ~LentHandle();
  LentHandle(const LentHandle&) = delete;
  LentHandle& operator=(const LentHandle&) = delete;

  /// Returns null if this thread has not been lent `handle`.
  [[nodiscard]] static const SchemaNames* names_of(const void* handle);

 private:
  const void* handle_;
  const void* connection_ = nullptr;
  SchemaNames names_;
  const LentHandle* outer_;
};

/// Leaves a mark that ends with the transaction. PostgreSQL refuses a commit while it is there.
void set_guard(const Transaction& tx);
/// Errors: `no_transaction` if the transaction has ended or failed since `set_guard`.
[[nodiscard]] Result<void> release_guard(const Transaction& tx);

[[nodiscard]] InboxMessage receipt_of(const std::string& consumer, const Event& event,
                                      const std::string& source = "default");
/// Makes a claimed receipt conflict with its own message, in case the handler commits it. Returns
/// false on PostgreSQL, which needs no mark, and if the role may not update receipts.
[[nodiscard]] bool mark_unfinished(const Transaction& tx, InboxMessage receipt);
void mark_finished(const Transaction& tx, const InboxMessage& receipt);

/// Like `set_guard`, for a transaction without a receipt. It does not prevent a commit, and so
/// leaves the work free to set PostgreSQL's isolation level.
void set_marker(const Transaction& tx);
[[nodiscard]] Result<void> check_marker(const Transaction& tx);

}  // namespace postrider::client
