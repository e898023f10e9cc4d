#pragma once
/// \file
/// What `QuerySession` needs to know of MariaDB.

#include <optional>

#include "store/common/query_session.hpp"
#include "store/mariadb/mariadb_connection.hpp"
#include "store/mariadb/mariadb_writing.hpp"

namespace postrider::store::mariadb {

struct MariadbDialect {
  static constexpr auto dialect = SqlDialect::mariadb;

  static void bind(MariadbQuery& query, const char* name, Timestamp value) {
    query.bind(name, value);
  }
  static void bind(MariadbQuery& query, const char* name, const SqlBytes& value) {
    query.bind_bytes(name, value.bytes);
  }
  static std::optional<Timestamp> time(const MariadbQuery& query, int column) {
    return query.time(column);
  }

  template <class Connection>
  static Result<void> insert(Connection& connection, const NewEvent& event, const EventId& id) {
    return insert_events(connection, {&event, 1}, {&id, 1});
  }
};

}  // namespace postrider::store::mariadb
