#pragma once
/// \file
/// Where sagas meet a database. Applications use `SagaTransaction`; the rest is the seam that a
/// database implements. Sagas have one set of statements, so that seam only runs them.

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/event.hpp>
#include <postrider/result.hpp>
#include <postrider/schema.hpp>

struct pg_conn;
struct sqlite3;
struct st_mysql;

namespace postrider {

enum class SqlDialect : std::uint8_t { sqlite, postgres, mariadb };
enum class SqlType : std::uint8_t { integer, text, time };

struct SqlBytes {
  std::string bytes;
};
/// `std::monostate` is NULL.
using SqlValue = std::variant<std::monostate, std::int64_t, std::string, Timestamp, SqlBytes>;
using SqlRow = std::vector<SqlValue>;

struct SqlParameter {
  const char* name;  ///< with its colon: ":id"
  SqlValue value;
};

struct SqlCall {
  std::string_view name;
  std::string_view text;  ///< in static storage; `{schema}` and `{prefix}` are not filled in
  std::vector<SqlParameter> parameters;  ///< in the same order in every call of one statement
  std::vector<SqlType> columns;
};

struct SqlAnswer {
  std::vector<SqlRow> rows;
  std::int64_t affected = 0;  ///< by an INSERT, UPDATE or DELETE
};

/// An open transaction. Thread safety: that of its connection.
class SqlSession {
 public:
  virtual ~SqlSession() = default;

  [[nodiscard]] virtual SqlDialect dialect() const = 0;
  /// Errors: `no_transaction` as for an `Outbox`; those of the database.
  virtual Result<SqlAnswer> run(const SqlCall& call) = 0;
  /// Writes checked events without aggregates to the outbox. Requires: a `run` has succeeded.
  virtual Result<void> add(std::span<const NewEvent> events) = 0;
  /// Like `run`, but the statement may be sent with the next one or with the commit, which then
  /// reports its error.
  virtual Result<void> run_queued(const SqlCall& call) {
    const auto answer = run(call);
    return answer ? Result<void>() : answer.error();
  }
  /// Like `run` for each call, but in one round trip if the store can. After an error, the
  /// transaction must be rolled back.
  virtual Result<std::vector<SqlAnswer>> run_all(std::span<const SqlCall> calls) {
    std::vector<SqlAnswer> answers;
    for (const auto& call : calls) {
      auto answer = run(call);
      if (!answer) return answer.error();
      answers.push_back(std::move(answer).value());
    }
    return answers;
  }
};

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
  SagaTransaction(SqlSession& session) : session_(&session) {}
  // NOLINTEND(google-explicit-constructor)

  [[nodiscard]] SqlSession& session() const noexcept { return *session_; }

  /// The application's connection, for a local step: `transaction.connection<PGconn>()`. Null when
  /// the transaction belongs to another driver or to a `SagaStore`.
  template <class Connection>
  [[nodiscard]] Connection* connection() const noexcept {
    const auto* const held = std::get_if<Connection*>(&connection_);
    return held == nullptr ? nullptr : *held;
  }

 private:
  std::variant<std::monostate, sqlite3*, pg_conn*, st_mysql*> connection_;
  std::unique_ptr<SqlSession> owned_;
  SqlSession* session_ = owned_.get();
};

/// A connection of Postrider's own, opened when needed; see postrider/store/sagas.hpp.
///
/// Thread safety: one thread at a time.
class SagaStore {
 public:
  using Work = std::function<Result<void>(const SagaTransaction&)>;

  virtual ~SagaStore() = default;

  /// Runs `work` in one transaction, which its error rolls back. After a deadlock it may run again.
  /// Requires: `work` does not throw.
  virtual Result<void> transact(Deadline deadline, const Work& work) = 0;
};

}  // namespace postrider
