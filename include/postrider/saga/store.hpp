#pragma once
/// \file
/// Where sagas meet a database.

#include <memory>
#include <variant>

#include <postrider/clock.hpp>
#include <postrider/event.hpp>
#include <postrider/result.hpp>
#include <postrider/schema.hpp>

struct pg_conn;
struct sqlite3;
struct st_mysql;

namespace postrider {

namespace store {
class Database;
class Session;
}  // namespace store

/// The transaction that the application has open on its own connection. A driver's handle converts
/// to it: `sagas.handle(db, event)`, or `sagas.handle({db, names}, event)` with other table names.
///
/// Ownership: borrows the connection, and leaves nothing prepared on it once it is destroyed.
class SagaTransaction {
 public:
  // NOLINTBEGIN(google-explicit-constructor)
  SagaTransaction(sqlite3* database, const SchemaNames& names = {});
  SagaTransaction(pg_conn* connection, const SchemaNames& names = {});
  SagaTransaction(st_mysql* connection, const SchemaNames& names = {});
  SagaTransaction(store::Session& session) : session_(&session) {}
  // NOLINTEND(google-explicit-constructor)

  /// For Postrider's own use.
  [[nodiscard]] store::Session& session() const noexcept { return *session_; }

  /// The application's connection, for a local step: `transaction.connection<PGconn>()`. Null when
  /// the transaction belongs to another driver or to Postrider.
  template <class Connection>
  [[nodiscard]] Connection* connection() const noexcept {
    const auto* const held = std::get_if<Connection*>(&connection_);
    return held == nullptr ? nullptr : *held;
  }

 private:
  std::variant<std::monostate, sqlite3*, pg_conn*, st_mysql*> connection_;
  std::shared_ptr<store::Session> owned_;
  store::Session* session_ = owned_.get();
};

}  // namespace postrider
