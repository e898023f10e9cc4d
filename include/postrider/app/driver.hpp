#pragma once
/// \file
/// How an `App` opens the transactions of its handlers. Specialize `AppDriver` to let handlers take
/// the transaction of another library, as postrider/app/pqxx.hpp does.

#include <functional>
#include <memory>
#include <optional>
#include <postrider/client.hpp>
#include <string>

namespace postrider {

/// A connection on which handlers run, one at a time.
class AppConnection {
 public:
  /// `handle` is what `AppDriver::handle` gives to the handler. The work returns whether to commit.
  using Work = std::function<bool(void* handle, const Transaction& tx)>;

  virtual ~AppConnection() = default;

  /// Runs `work` in a new transaction. An exception rolls it back and is passed on.
  virtual void transact(const Work& work) = 0;

  /// Makes the running statement fail. It is called on another thread, when the handler has been
  /// asked to stop. It may block or throw, and the connection is not used again.
  virtual void cancel_query() {}
  /// Returns the socket, or -1. The app shuts it down if cancelling does not end the transaction.
  [[nodiscard]] virtual int socket() const { return -1; }
  /// Returns libpq's connection under a library that has one, or null once that is closed. The app
  /// then prepares its own statements there, and sends several of them in one round trip.
  [[nodiscard]] virtual pg_conn* libpq_connection() const { return nullptr; }
};

struct AppConnector {
  std::optional<SqlDialect> dialect = {};  ///< It is empty if any database will do.
  /// Gets libpq's connection string or the store's URL, and throws if it cannot connect.
  /// Of several hosts, the string names the store's current one first.
  /// Null stands for the database's C library.
  std::unique_ptr<AppConnection> (*connect)(const std::string& address,
                                            const SchemaNames& names) = nullptr;
};

/// Narrows the string that `connect` gets on PostgreSQL to the one address that accepts it now. It
/// is for a library that cannot follow libpq to another socket while it connects.
///
/// Blocking: it opens and closes a connection. Errors: throws `unavailable` if that fails.
[[nodiscard]] std::string with_one_address(const std::string& conninfo);

/// `Handle` is the type of a handler's first parameter.
template <class Handle>
struct AppDriver;

template <>
struct AppDriver<const Transaction&> {
  static constexpr AppConnector connector{};
  // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): the app owns the transaction.
  static const Transaction& handle(void* /*open*/, const Transaction& tx) { return tx; }
};

template <class Connection, SqlDialect dialect>
struct NativeAppDriver {
  static constexpr AppConnector connector{dialect};
  static Connection* handle(void* open, const Transaction& /*tx*/) {
    return static_cast<Connection*>(open);
  }
};

template <>
struct AppDriver<sqlite3*> : NativeAppDriver<sqlite3, SqlDialect::sqlite> {};
template <>
struct AppDriver<pg_conn*> : NativeAppDriver<pg_conn, SqlDialect::postgres> {};
template <>
struct AppDriver<st_mysql*> : NativeAppDriver<st_mysql, SqlDialect::mariadb> {};

}  // namespace postrider
