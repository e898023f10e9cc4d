#pragma once
/// \file
/// What `QuerySession` needs to know of SQLite.

#include <optional>

#include "base/timestamp_text.hpp"
#include "store/common/query_session.hpp"
#include "store/sqlite/sqlite_rows.hpp"
#include "store_sqlite_sql.hpp"

namespace postrider::store::sqlite {

struct SqliteDialect {
  static constexpr auto dialect = SqlDialect::sqlite;

  static void bind(SqliteQuery& query, const char* name, Timestamp value) {
    query.bind(name, timestamp_text(value));
  }
  static void bind(SqliteQuery& query, const char* name, const SqlBytes& value) {
    query.bind_borrowed_bytes(name, value.bytes);
  }
  static std::optional<Timestamp> time(const SqliteQuery& query, int column) {
    return parse_timestamp(query.text(column));
  }

  template <class Connection>
  static Result<void> insert(Connection& connection, const NewEvent& event, const EventId& id) {
    auto row = connection.query(sql::store_sqlite::events_insert);
    if (auto bound = bind_event(row, event, id); !bound) return bound;
    if (auto written = row.run(); !written) return written;
    if (connection.changes() != 1) return nothing_written("sqlite");
    return {};
  }
};

}  // namespace postrider::store::sqlite
