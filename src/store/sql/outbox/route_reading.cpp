#include "store/sql/outbox/route_reading.hpp"

#include "base/try.hpp"

namespace postrider::store {
namespace {

Result<bool> has_stored_routes_table(Connection& connection) {
  auto granted = connection.named("routes_stored_granted");
  if (!granted.next()) {
    POSTRIDER_TRY(granted.result());
    return false;
  }
  if (granted.integer(0) == 1) return true;
  return connection.error(
      ErrorCode::permission_denied, Disposition::stop,
      "this user may not read outbox_stored_routes. Run `postrider migrate --grants`.");
}

}  // namespace

Result<std::string> stored_routes_of(Connection& connection, Deadline deadline) {
  POSTRIDER_TRY(connection.ready(deadline));
  const bool has_table = POSTRIDER_TRY(has_stored_routes_table(connection));
  if (!has_table) return std::string();
  auto row = connection.named("routes_stored");
  if (row.next()) return row.text(0);
  POSTRIDER_TRY(row.result());
  return std::string();
}

}  // namespace postrider::store
