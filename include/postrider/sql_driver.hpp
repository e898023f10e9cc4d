#pragma once
/// \file
/// Connects postrider/client.hpp to a database library that it does not know: `Statements` for an
/// asynchronous one, and `SqlDriver` for a blocking one.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/result.hpp>

namespace postrider {

enum class SqlDialect : std::uint8_t { sqlite, postgres, mariadb };

struct SqlStatement {
  std::string_view name;            ///< for error messages, in static storage
  std::string sql;                  ///< with `$1` on PostgreSQL, and otherwise with `?`
  std::vector<std::string> values;  ///< Bind each as a UTF-8 string. None is null.
};

struct SqlTextRows {
  /// Each value is in the server's text form, except that a binary column has its plain bytes.
  std::vector<std::vector<std::optional<std::string>>> rows;
  std::int64_t affected = 0;  ///< by an INSERT, UPDATE or DELETE
};

/// The application's open transaction. postrider/pqxx.hpp is an example.
class SqlDriver {
 public:
  virtual ~SqlDriver() = default;

  /// MySQL is `SqlDialect::mariadb`.
  [[nodiscard]] virtual SqlDialect dialect() const = 0;
  /// Errors: `no_transaction` if a statement would commit by itself.
  virtual Result<void> check_transaction() = 0;
  /// Errors: those of the database. A duplicate key must have the code `already_exists`.
  virtual Result<SqlTextRows> run(const SqlStatement& statement) = 0;
  /// On MariaDB, return what `mysql_get_server_info` does. Locking reads then begin with a comment,
  /// as writes do, which keeps snapshot isolation from rolling back the transaction.
  [[nodiscard]] virtual std::string mariadb_server_info() const { return {}; }
};

/// A specialisation with `using type = TheDriver` makes a `Handle&` convert to a `Transaction`.
/// If one connection has several handles, add `static const void* connection_of(Handle&)`.
template <class Handle>
struct SqlDriverFor {};

/// Collects statements instead of running them. Pass it in place of a transaction, then run them in
/// order in your own transaction, and roll that back if one fails:
///
///     postrider::Statements statements(postrider::SqlDialect::postgres);
///     postrider::enqueue(statements, send_mail, {"ada@example.org"});
///     for (const auto& each : statements) co_await execute(each.sql, each.values);
///
/// It takes events, jobs, their batches and `set_schedule`, and it starts, signals and cancels the
/// sagas of a `SagaType`. Any call that needs an answer from the database fails as `unsupported`,
/// as do the idempotency key of an event or a job and, except on PostgreSQL, a unique key. There
/// the row of the statement has the `id` and the `outcome` of a job with a unique key, which
/// `enqueue` cannot know. On MySQL and SQLite, an event's delay uses this machine's clock.
class Statements final : public SqlDriver {
 public:
  explicit Statements(SqlDialect dialect) : dialect_(dialect) {}

  [[nodiscard]] auto begin() const noexcept { return statements_.begin(); }
  [[nodiscard]] auto end() const noexcept { return statements_.end(); }

  [[nodiscard]] SqlDialect dialect() const override { return dialect_; }
  Result<void> check_transaction() override { return {}; }
  Result<SqlTextRows> run(const SqlStatement& statement) override;

 private:
  SqlDialect dialect_;
  std::vector<SqlStatement> statements_;
};

}  // namespace postrider
