#pragma once
/// \file
/// For applications on SQLite: events and receipts inside a transaction of their own `sqlite3*`.
///
///     postrider::SqliteOutbox outbox;
///     auto placed = postrider::transaction(db, [&]() -> postrider::Result<postrider::EventId> {
///       … INSERT INTO orders …
///       return outbox.add(db, event);
///     });
///
/// Ownership: a handle is borrowed for the length of the call; nothing is left prepared on it.
/// Requires: the outbox is in the main database of the handle, not in an attached one.
/// Errors: a write is `no_transaction` in autocommit mode, and in a deferred transaction that has
///   only read: another writer may have committed since, and then it can never write. Begin with
///   BEGIN IMMEDIATE. It is `unsupported` with PRAGMA synchronous below FULL: a power cut could
///   undo a commit whose event was sent.
///   After an error of the database other than `already_exists` and `busy`, the commit fails,
///   unless the transaction is rolled back to a savepoint from before the call.
/// Cost: a statement is prepared in each call.

#include <utility>

#include <postrider/transaction.hpp>

struct sqlite3;

namespace postrider {

using SqliteOutbox = OutboxWriter;
using SqliteInbox = InboxWriter;

/// A transaction that ends with its object: rolled back, unless it was committed.
///
/// Requires: the handle outlives it and is used by one thread at a time.
class SqliteTransaction {
 public:
  /// BEGIN IMMEDIATE. Errors: `invalid_argument` when one is open already; `busy` when another
  /// connection writes for longer than the busy timeout.
  [[nodiscard]] static Result<SqliteTransaction> begin(sqlite3* database);

  ~SqliteTransaction();
  SqliteTransaction(SqliteTransaction&& other) noexcept
      : database_(std::exchange(other.database_, nullptr)) {}
  SqliteTransaction& operator=(SqliteTransaction&&) = delete;

  /// Errors: `no_transaction` when somebody else has ended it. After any error it is rolled back.
  Result<void> commit();
  /// Idempotent; nothing after `commit`.
  void roll_back() noexcept;

 private:
  explicit SqliteTransaction(sqlite3* database) : database_(database) {}

  sqlite3* database_;
};

/// Runs `work()` in a transaction; see postrider/transaction.hpp for how it ends.
template <class Work>
auto transaction(sqlite3* database, Work&& work) {
  return complete_transaction(SqliteTransaction::begin(database), std::forward<Work>(work));
}

}  // namespace postrider
