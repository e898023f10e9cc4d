#pragma once
/// \file
/// The native connections of SOCI and Qt SQL, which every call takes as its transaction.
///
///     postrider::add(postrider::soci_handle<soci::postgresql_session_backend>(sql), event);
///     postrider::add(postrider::qt_handle<pg_conn>(database), event);
///
/// Requires: SOCI or Qt uses the same client library as Postrider. Qt's own installer has a private
/// copy of SQLite, and MySQL needs MariaDB's connector. Use `Statements` otherwise.
/// Errors: they throw `invalid_argument` if the connection is closed or is to another database.

#include <concepts>
#include <string_view>

#include <postrider/client.hpp>

namespace postrider {

namespace client_parts {
[[noreturn]] void refuse_handle();
}

/// `Backend` is SOCI's `postgresql_session_backend`, `mysql_session_backend` or
/// `sqlite3_session_backend`.
template <class Backend, class SociSession>
[[nodiscard]] auto* soci_handle(SociSession& session) {
  // SOCI exports no type information for a dynamic_cast.
  using Native = decltype(Backend::conn_);
  constexpr std::string_view name = std::same_as<Native, pg_conn*>    ? "postgresql"
                                    : std::same_as<Native, st_mysql*> ? "mysql"
                                                                      : "sqlite3";
  if (session.get_backend() == nullptr || session.get_backend_name() != name)
    client_parts::refuse_handle();
  const Native native = static_cast<Backend*>(session.get_backend())->conn_;
  if constexpr (name == "sqlite3") {
    return reinterpret_cast<sqlite3*>(native);  // SOCI declares it in a namespace of its own.
  } else {
    return native;
  }
}

/// `Connection` is `pg_conn`, `st_mysql` or `sqlite3`. Include <QSqlDriver> and <QVariant>.
template <class Connection, class QtDatabase>
[[nodiscard]] Connection* qt_handle(const QtDatabase& database) {
  const auto handle = database.driver()->handle();
  const std::string_view type = database.isOpen() && handle.isValid() ? handle.typeName() : "";
  const bool fits = std::same_as<Connection, pg_conn>    ? type == "PGconn*" || type == "pg_conn*"
                    : std::same_as<Connection, st_mysql> ? type == "MYSQL*" || type == "st_mysql*"
                                                         : type == "sqlite3*";
  if (!fits) client_parts::refuse_handle();
  return *static_cast<Connection* const*>(handle.constData());
}

}  // namespace postrider
