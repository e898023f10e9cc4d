#include "store/sql/outbox/route_reading.hpp"

#include "base/try.hpp"
#include "store/sql/rows.hpp"
#include "values/registry_codec.hpp"

namespace postrider::store {

Result<std::string> stored_routes_of(Connection& connection, Deadline deadline) {
  POSTRIDER_TRY(connection.ready(deadline));
  auto granted = connection.named("routes_stored_granted");
  const auto answer = POSTRIDER_TRY(integers_of(granted));
  if (answer.at(0) == 0) {
    return connection.error(
        ErrorCode::permission_denied, Disposition::stop,
        "this user may not read outbox_stored_routes. Run `postrider migrate --grants`.");
  }
  auto row = connection.named("routes_stored");
  if (row.next()) return with_side_routes(row.text(0), row.text(1));
  POSTRIDER_TRY(row.result());
  return std::string();
}

}  // namespace postrider::store
