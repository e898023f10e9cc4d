#include "store/sql/outbox/route_reading.hpp"

#include "values/stored_routes.hpp"

namespace postrider::store {

Result<std::string> stored_routes_of(Connection& connection, Deadline deadline) {
  if (auto opened = connection.ready(deadline); !opened) return opened.error();
  auto row = connection.named("routes_stored");
  if (row.bind(":at", stored_routes_key).next()) return row.text(0);
  // An old schema lacks the table, and a role of that time may not read it.
  const auto read = row.result();
  if (read || read.error().code == ErrorCode::schema_mismatch ||
      read.error().code == ErrorCode::permission_denied)
    return std::string();
  return read.error();
}

}  // namespace postrider::store
