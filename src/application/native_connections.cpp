#include "application/native_connections.hpp"

#include <chrono>
#include <postrider/libpq.hpp>
#include <postrider/mariadb.hpp>
#include <postrider/sqlite.hpp>
#include <string_view>
#include <utility>
#include "registry/declaration.hpp"
#include "runtime/session/session.hpp"

#ifdef POSTRIDER_APP_SQLITE
#include <sqlite3.h>
#endif
#ifdef POSTRIDER_APP_POSTGRES
#include <libpq-fe.h>

#include "store/postgres/connection/postgres_conninfo.hpp"
#endif
#ifdef POSTRIDER_APP_MARIADB
#include <errmsg.h>
#include <mysql.h>

#include "store/mariadb/connection/mariadb_connection.hpp"
#endif

namespace postrider::app_parts {
namespace {

template <class Handle, class OwnTransaction>
class NativeConnection final : public AppConnection {
 public:
  NativeConnection(std::shared_ptr<Handle> handle, const SchemaNames& names)
      : handle_(std::move(handle)) {
    options_.names = names;
  }

  void transact(const Work& work) override {
    auto open = OwnTransaction::begin(handle_.get()).value();
    const bool commits = work(handle_.get(), Transaction(handle_.get(), options_));
    if (commits) open.commit().value();
  }

 private:
  const std::shared_ptr<Handle> handle_;
  OutboxOptions options_;
};

[[noreturn, maybe_unused]] void throw_unreachable(const char* origin, const std::string& cause) {
  throw Exception({ErrorCode::unavailable, Disposition::retry,
                   "cannot connect to the database: " + cause, origin, ""});
}

#ifdef POSTRIDER_APP_SQLITE
std::shared_ptr<sqlite3> open_sqlite(const std::string& url) {
  constexpr int busy_timeout_ms = 10'000;
  const auto path = registry::path_of(url, "sqlite:app.db").value();
  sqlite3* raw = nullptr;
  const int code = sqlite3_open_v2(path.c_str(), &raw, SQLITE_OPEN_READWRITE, nullptr);
  std::shared_ptr<sqlite3> database(raw, sqlite3_close_v2);
  if (code != SQLITE_OK)
    throw_unreachable("sqlite",
                      path + " cannot be opened. Call migrate() first, or correct the path.");
  sqlite3_busy_timeout(raw, busy_timeout_ms);
  sqlite3_exec(raw, "PRAGMA foreign_keys = ON; PRAGMA synchronous = FULL", nullptr, nullptr,
               nullptr);
  return database;
}
#endif

#ifdef POSTRIDER_APP_POSTGRES
/// Later keywords win, so the URL's own follow the defaults.
std::string conninfo_with_defaults(const std::string& url) {
  const std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)> options(
      PQconninfoParse(url.c_str(), nullptr), PQconninfoFree);
  if (!options || store::postgres::is_malformed(url))
    throw Exception(runtime::config_error(
        "the store's URL cannot be read. Write @, / and % of a password as %40, %2F and %25."));
  std::string conninfo =
      "connect_timeout=10 keepalives_idle=10 keepalives_interval=5 keepalives_count=3 "
      "tcp_user_timeout=15000 client_encoding=UTF8";
  if (const char* mode = store::postgres::default_ssl_mode(url))
    conninfo.append(" sslmode=").append(mode);
  if (store::postgres::host_list(url).prefer_writable)
    conninfo += " target_session_attrs=read-write";
  for (const auto* option = options.get(); option->keyword != nullptr; ++option) {
    if (option->val == nullptr) continue;
    conninfo.append(" ").append(option->keyword).append("='");
    for (const char c : std::string_view(option->val)) {
      if (c == '\'' || c == '\\') conninfo += '\\';
      conninfo += c;
    }
    conninfo += '\'';
  }
  return conninfo;
}

std::shared_ptr<PGconn> open_postgres(const std::string& conninfo) {
  std::shared_ptr<PGconn> connection(PQconnectdb(conninfo.c_str()), PQfinish);
  if (PQstatus(connection.get()) != CONNECTION_OK)
    throw_unreachable("postgres", PQerrorMessage(connection.get()));
  return connection;
}
#endif

#ifdef POSTRIDER_APP_MARIADB
/// The store's connection knows the URL's hosts and TLS modes. The handle keeps it alive.
std::shared_ptr<MYSQL> open_mariadb(const std::string& url) {
  MariadbOptions options;
  options.url = url;
  const auto owner = std::make_shared<store::mariadb::MariadbConnection>(
      options, store::mariadb::AffectedRows::changed);
  owner->keep_session();
  owner->ready(Deadline::after(std::chrono::seconds(10))).value();
  // A handler's SQL must mean the same as on the application's other connections.
  const auto* const settings = "SET SESSION time_zone = DEFAULT, sql_mode = DEFAULT";
  // Without autocommit, what a handler writes after an ignored deadlock can still be rolled back.
  if (mysql_set_server_option(owner->handle(), MYSQL_OPTION_MULTI_STATEMENTS_OFF) != 0 ||
      mysql_query(owner->handle(), settings) != 0 || mysql_autocommit(owner->handle(), 0) != 0)
    throw_unreachable("mariadb", mysql_error(owner->handle()));
  return {owner, owner->handle()};
}

/// A connection with an unread result refuses even a rollback. It is replaced, so that it neither
/// keeps its locks nor looks like an outage.
class MysqlAppConnection final : public AppConnection {
 public:
  MysqlAppConnection(std::string url, SchemaNames names)
      : url_(std::move(url)), names_(std::move(names)) {}

  void transact(const Work& work) override {
    if (!handle_) handle_ = open_mariadb(url_);
    const std::unique_ptr<MysqlAppConnection, decltype(&close_if_stuck)> closing(this,
                                                                                 close_if_stuck);
    NativeConnection<MYSQL, MariadbTransaction>(handle_, names_).transact(work);
  }

 private:
  static void close_if_stuck(MysqlAppConnection* self) {
    if (mysql_errno(self->handle_.get()) == CR_COMMANDS_OUT_OF_SYNC) self->handle_.reset();
  }

  const std::string url_;
  const SchemaNames names_;
  std::shared_ptr<MYSQL> handle_;
};
#endif

}  // namespace

std::string address_for([[maybe_unused]] SqlDialect dialect, const std::string& url) {
#ifdef POSTRIDER_APP_POSTGRES
  if (dialect == SqlDialect::postgres) return conninfo_with_defaults(url);
#endif
  return url;
}

std::unique_ptr<AppConnection> connect_natively([[maybe_unused]] SqlDialect dialect,
                                                [[maybe_unused]] const std::string& address,
                                                [[maybe_unused]] const SchemaNames& names) {
#ifdef POSTRIDER_APP_SQLITE
  if (dialect == SqlDialect::sqlite)
    return std::make_unique<NativeConnection<sqlite3, SqliteTransaction>>(open_sqlite(address),
                                                                          names);
#endif
#ifdef POSTRIDER_APP_POSTGRES
  if (dialect == SqlDialect::postgres)
    return std::make_unique<NativeConnection<PGconn, PostgresTransaction>>(open_postgres(address),
                                                                           names);
#endif
#ifdef POSTRIDER_APP_MARIADB
  if (dialect == SqlDialect::mariadb) return std::make_unique<MysqlAppConnection>(address, names);
#endif
  throw Exception(runtime::config_error("this build lacks the store's client library."));
}

}  // namespace postrider::app_parts
