#pragma once
/// \file
/// For applications on PostgreSQL with libpq: events and receipts inside a transaction of their own
/// `PGconn*` (`pg_conn*` to the compiler).
///
///     auto placed = postrider::transaction(connection, [&] {
///       … INSERT INTO orders …
///       return postrider::add(connection, event);
///     });
///     if (!placed && placed.error().code == postrider::ErrorCode::commit_unknown) {
///       … connect again, then ask: resolve_commit(connection, *commit_ticket(placed.error()))
///     }
///
/// Ownership: a connection is borrowed for the length of the call; nothing is left prepared on it.
/// Blocking: calls wait for the server as PQexec does. A connection with `tcp_user_timeout` does
///   not wait for ever when the network is gone.
/// Errors: after `conflict` (deadlock, serialization failure) and `busy` (lock timeout), roll back
///   and repeat the whole transaction. A call is `invalid_argument` while a command runs on the
///   connection or in pipeline mode, and `unsupported` when `client_encoding` is not UTF8.
/// Cost: an event takes one round trip, or two with an idempotency key.

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include <postrider/sql_driver.hpp>
#include <postrider/transaction.hpp>

struct pg_conn;

namespace postrider {

/// A driver that prepares the statements that write on `connection` when it first runs them, which
/// spares the server parsing and planning. Keep one beside each connection and pass it instead:
///
///     const auto driver = postrider::make_preparing_driver(connection);
///     postrider::add(*driver, event);
///
/// Requires: the session keeps its prepared statements, so no pooler in transaction mode. After
///   `DISCARD ALL` or `PQreset` one call fails, and the next transaction prepares anew.
/// Ownership: borrows the connection; what was prepared stays until the session ends.
/// Thread safety: that of the connection.
[[nodiscard]] std::unique_ptr<SqlDriver> make_preparing_driver(pg_conn* connection);

using PostgresOutbox = OutboxWriter;

/// The error that a SQLSTATE stands for, for a `SqlDriver`. An empty one means that the connection
/// was lost. `constraint` and `server_message` may be empty; neither may hold a value of a row.
[[nodiscard]] Error postgres_error(std::string_view sqlstate, std::string_view server_message,
                                   std::string_view constraint, std::string_view doing);

/// Whether text travels unchanged in this client encoding. Errors: `unsupported`.
[[nodiscard]] Result<void> check_client_encoding(std::string_view encoding);

/// What identifies a transaction after its connection is gone.
struct CommitTicket {
  std::uint64_t xid = 0;  ///< PostgreSQL's xid8
  std::string server;     ///< system identifier and timeline: "7312…/1"
  friend bool operator==(const CommitTicket&, const CommitTicket&) = default;
};

/// One line for logs: "xid 7431 on 7312…/1".
[[nodiscard]] std::string to_string(const CommitTicket& ticket);

/// The ticket that a `commit_unknown` of `PostgresTransaction` carries in its `native_code`.
/// Errors: `not_found` when the error carries none.
[[nodiscard]] Result<CommitTicket> commit_ticket(const Error& error);

enum class CommitState : std::uint8_t {
  committed,
  aborted,
  open,  ///< the server has not noticed yet that the connection is gone: ask again
};

/// Asks what became of a transaction whose COMMIT was not answered. `connection` is a new one to
/// the same server, without an open transaction.
///
/// Only if the server itself crashed in between, a transaction of which nothing had reached its
/// disk leaves its number to another one; who cannot live with that looks for the event's id as
/// well.
///
/// Errors: `commit_unknown` when this server cannot know: another one, another timeline after a
///   failover, or a transaction too old. Look for the event by its id.
[[nodiscard]] Result<CommitState> resolve_commit(pg_conn* connection, const CommitTicket& ticket);

/// A transaction that ends with its object: rolled back, unless it was committed.
///
/// Requires: the connection outlives it and is used by one thread at a time.
class PostgresTransaction {
 public:
  /// BEGIN, at the session's isolation level, and takes the number that `ticket` holds, in one
  /// round trip. Errors: `invalid_argument` when a transaction is open already.
  [[nodiscard]] static Result<PostgresTransaction> begin(pg_conn* connection);

  ~PostgresTransaction();
  PostgresTransaction(PostgresTransaction&& other) noexcept
      : connection_(std::exchange(other.connection_, nullptr)), ticket_(std::move(other.ticket_)) {}
  PostgresTransaction& operator=(PostgresTransaction&&) = delete;

  [[nodiscard]] const CommitTicket& ticket() const noexcept { return ticket_; }

  /// Errors: `commit_unknown` when no answer came, with the ticket: never run the work again before
  ///   `resolve_commit` has answered. `no_transaction` when a statement failed and nobody told, or
  ///   somebody else has ended it. After any error it is rolled back as far as we can tell.
  Result<void> commit();
  /// Idempotent; nothing after `commit`.
  void roll_back() noexcept;

 private:
  PostgresTransaction(pg_conn* connection, CommitTicket ticket)
      : connection_(connection), ticket_(std::move(ticket)) {}

  pg_conn* connection_;
  CommitTicket ticket_;
};

/// Runs `work()` in a transaction; see postrider/transaction.hpp for how it ends.
template <class Work>
auto transaction(pg_conn* connection, Work&& work) {
  return complete_transaction(PostgresTransaction::begin(connection), std::forward<Work>(work));
}

}  // namespace postrider
