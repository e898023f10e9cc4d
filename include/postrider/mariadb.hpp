#pragma once
/// \file
/// For applications on MariaDB with libmariadb: events and receipts inside a transaction of their
/// own `MYSQL*` (`st_mysql*` to the compiler).
///
///     auto placed = postrider::transaction(connection, [&] {
///       … INSERT INTO orders …
///       return postrider::add(connection, event);
///     });
///
/// The session may have any character set, sql_mode, isolation level and time zone.
/// Requires: all results of earlier statements were read.
/// Ownership: a connection is borrowed for the length of the call; nothing is left prepared on it.
/// Blocking: calls wait for the server as mysql_real_query does; MYSQL_OPT_READ_TIMEOUT bounds it.
/// Errors: after `conflict` (deadlock, a row changed since it was read) and `busy` (lock wait
///   timeout, after which the server has undone that statement alone), roll back and repeat the
///   whole transaction.

#include <utility>

#include <postrider/transaction.hpp>

struct st_mysql;

namespace postrider {

/// A transaction that ends with its object: rolled back, unless it was committed.
///
/// Requires: the connection outlives it and is used by one thread at a time.
class MariadbTransaction {
 public:
  /// START TRANSACTION, at the session's isolation level. Errors: `invalid_argument` when a
  /// transaction is open already.
  [[nodiscard]] static Result<MariadbTransaction> begin(st_mysql* connection);

  ~MariadbTransaction();
  MariadbTransaction(MariadbTransaction&& other) noexcept
      : connection_(std::exchange(other.connection_, nullptr)) {}
  MariadbTransaction& operator=(MariadbTransaction&&) = delete;

  /// Errors: `commit_unknown` when no answer came: connect again and look for the event by its id
  ///   before the work is repeated. `no_transaction` when somebody else has ended it: a statement
  ///   that commits by itself (CREATE, ALTER, …), or a deadlock whose error was not returned. After
  ///   any error it is rolled back as far as we can tell.
  Result<void> commit();
  /// Idempotent; nothing after `commit`.
  void roll_back() noexcept;

 private:
  explicit MariadbTransaction(st_mysql* connection) : connection_(connection) {}

  st_mysql* connection_;
};

/// Runs `work()` in a transaction; see postrider/transaction.hpp for how it ends.
template <class Work>
auto transaction(st_mysql* connection, Work&& work) {
  return complete_transaction(MariadbTransaction::begin(connection), std::forward<Work>(work));
}

}  // namespace postrider
