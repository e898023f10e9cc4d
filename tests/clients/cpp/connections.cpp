#include "clients/cpp/connections.hpp"

#include <libpq-fe.h>
#include <mysql.h>
#include <sqlite3.h>

#include <cstdlib>
#include <optional>

#include <postrider/mariadb.hpp>
#include <postrider/pqxx.hpp>
#include <postrider/sqlite.hpp>

namespace actor {
namespace {

using postrider::ErrorCode;
using postrider::Result;
using postrider::SqlDialect;
using postrider::SqlStatement;
using postrider::SqlTextRows;

postrider::Error driver_error(ErrorCode code, const char* message) {
  return {code, postrider::Disposition::reject, message, "actor", ""};
}

class SqliteDriver final : public postrider::SqlDriver {
 public:
  explicit SqliteDriver(sqlite3* db) : db_(db) {}

  [[nodiscard]] SqlDialect dialect() const override { return SqlDialect::sqlite; }
  Result<void> check_transaction() override {
    if (sqlite3_get_autocommit(db_) == 0) return {};
    return driver_error(ErrorCode::no_transaction, "autocommit");
  }
  Result<SqlTextRows> run(const SqlStatement& statement) override {
    sqlite3_stmt* prepared = nullptr;
    if (sqlite3_prepare_v2(db_, statement.sql.c_str(), -1, &prepared, nullptr) != SQLITE_OK)
      return driver_error(ErrorCode::schema_mismatch, sqlite3_errmsg(db_));
    int number = 0;
    for (const auto& value : statement.values)
      sqlite3_bind_text(prepared, ++number, value.c_str(), -1, nullptr);
    SqlTextRows answer;
    while (sqlite3_step(prepared) == SQLITE_ROW) {
      auto& row = answer.rows.emplace_back();
      for (int column = 0; column < sqlite3_column_count(prepared); ++column) {
        auto& value = row.emplace_back();
        if (const auto* text = sqlite3_column_text(prepared, column))
          value = reinterpret_cast<const char*>(text);
      }
    }
    if (const int code = sqlite3_finalize(prepared); code != SQLITE_OK)
      return driver_error(
          code == SQLITE_CONSTRAINT ? ErrorCode::already_exists : ErrorCode::schema_mismatch,
          sqlite3_errmsg(db_));
    answer.affected = sqlite3_changes(db_);
    return answer;
  }

 private:
  sqlite3* db_;
};

class MysqlDriver final : public postrider::SqlDriver {
 public:
  explicit MysqlDriver(MYSQL* db) : db_(db) {}

  [[nodiscard]] SqlDialect dialect() const override { return SqlDialect::mariadb; }
  [[nodiscard]] std::string mariadb_server_info() const override {
    return mysql_get_server_info(db_);
  }
  Result<void> check_transaction() override {
    if ((db_->server_status & SERVER_STATUS_IN_TRANS) != 0) return {};
    return driver_error(ErrorCode::no_transaction, "autocommit");
  }
  Result<SqlTextRows> run(const SqlStatement& statement) override {
    if (mysql_query(db_, with_values(statement).c_str()) != 0) {
      const auto other =
          mysql_errno(db_) == 1146 ? ErrorCode::schema_mismatch : ErrorCode::internal;
      return driver_error(mysql_errno(db_) == 1062 ? ErrorCode::already_exists : other,
                          mysql_error(db_));
    }
    const std::shared_ptr<MYSQL_RES> result(mysql_store_result(db_), mysql_free_result);
    SqlTextRows answer{{}, static_cast<std::int64_t>(mysql_affected_rows(db_))};
    while (MYSQL_ROW values = result ? mysql_fetch_row(result.get()) : nullptr) {
      auto& row = answer.rows.emplace_back(mysql_num_fields(result.get()));
      for (std::size_t column = 0; column < row.size(); ++column) {
        if (values[column] != nullptr) row[column] = values[column];
      }
    }
    return answer;
  }

 private:
  std::string with_values(const SqlStatement& statement) {
    std::string sql = statement.sql;
    std::size_t at = 0;
    for (const auto& value : statement.values) {
      std::string escaped(2 * value.size() + 1, '\0');
      escaped.resize(mysql_real_escape_string(db_, escaped.data(), value.data(), value.size()));
      at = sql.find('?', at);
      sql.replace(at, 1, "'" + escaped + "'");
      at += escaped.size() + 2;
    }
    return sql;
  }

  MYSQL* db_;
};

template <class Handle, class Open>
class Native final : public Connection {
 public:
  Native(std::shared_ptr<Handle> handle, std::unique_ptr<postrider::SqlDriver> driver)
      : handle_(std::move(handle)), driver_(std::move(driver)) {}

  void begin() override { open_.emplace(Open::begin(handle_.get()).value()); }
  void commit() override { open_->commit().value(); }
  void roll_back() override { open_.reset(); }
  postrider::Transaction tx() override {
    if (driver_) return {*driver_, outbox_options()};
    return {handle_.get(), outbox_options()};
  }

 private:
  std::shared_ptr<Handle> handle_;
  std::unique_ptr<postrider::SqlDriver> driver_;
  std::optional<Open> open_;
};

class Pqxx final : public Connection {
 public:
  explicit Pqxx(const std::string& url) : db_(url) {
    open<pqxx::nontransaction>();
    open_->exec("SET TimeZone = 'Asia/Kathmandu'");
  }

  void begin() override { open<pqxx::work>(); }
  void commit() override {
    open_->commit();
    roll_back();
  }
  void roll_back() override { open<pqxx::nontransaction>(); }
  postrider::Transaction tx() override { return {*open_, outbox_options()}; }

 private:
  template <class Kind>
  void open() {
    open_.reset();
    open_ = std::make_unique<Kind>(db_);
  }

  pqxx::connection db_;
  std::unique_ptr<pqxx::transaction_base> open_;
};

}  // namespace

std::string variable(const char* name) {
  const char* const value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nothing sets one.
  return value == nullptr ? "" : value;
}

postrider::OutboxOptions outbox_options() {
  return {.names = {.schema = variable("ACTOR_SCHEMA"), .prefix = variable("ACTOR_PREFIX")}};
}

std::unique_ptr<Connection> connect(const std::string& driver) {
  const auto url = variable("ACTOR_STORE");
  const auto after = [&](char separator) { return url.substr(url.rfind(separator) + 1); };
  const bool is_own = driver == "sql_driver";
  if (driver == "pqxx") return std::make_unique<Pqxx>(url);
  if (url.starts_with("postgres")) {
    return std::make_unique<Native<PGconn, postrider::PostgresTransaction>>(
        std::shared_ptr<PGconn>(PQconnectdb(url.c_str()), PQfinish), nullptr);
  }
  if (url.starts_with("sqlite")) {
    sqlite3* file = nullptr;
    sqlite3_open(after(':').c_str(), &file);
    sqlite3_busy_timeout(file, 60'000);
    return std::make_unique<Native<sqlite3, postrider::SqliteTransaction>>(
        std::shared_ptr<sqlite3>(file, sqlite3_close),
        is_own ? std::make_unique<SqliteDriver>(file) : nullptr);
  }
  const std::shared_ptr<MYSQL> db(mysql_init(nullptr), mysql_close);
  mysql_options(db.get(), MYSQL_SET_CHARSET_NAME, "utf8mb4");
  mysql_real_connect(db.get(), "127.0.0.1", "tester", "", after('/').c_str(),
                     static_cast<unsigned>(std::stoi(after(':'))), nullptr, 0);
  return std::make_unique<Native<MYSQL, postrider::MariadbTransaction>>(
      db, is_own ? std::make_unique<MysqlDriver>(db.get()) : nullptr);
}

}  // namespace actor
