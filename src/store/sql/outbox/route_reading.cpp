#include "store/sql/outbox/route_reading.hpp"

#include "base/try.hpp"
#include "store/sql/rows.hpp"
#include "values/registry_codec.hpp"

namespace postrider::store {

Result<std::string> stored_routes_of(Connection& connection, Deadline deadline) {
  POSTRIDER_TRY(connection.ready(deadline));
  auto row = connection.named("routes_stored");
  if (row.next()) return with_side_routes(row.text(0), row.text(1));
  POSTRIDER_TRY(row.result());
  return std::string();
}

}  // namespace postrider::store
