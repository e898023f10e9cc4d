#include "runtime/routes/stored_routes.hpp"

#include "runtime/routes/route_ages.hpp"

namespace postrider::runtime {
namespace {

Result<StoredRoutes> select_stored_routes(Tables& tables) {
  const auto text = POSTRIDER_TRY(tables.first<std::string>("stored_routes_get"));
  return decode_stored_routes(text.value_or(""));
}

}  // namespace

Result<StoredRoutes> read_stored_routes(Tables& tables) {
  const auto granted = tables.first<std::int64_t>("stored_routes_granted");
  if (granted && *granted == 0) return StoredRoutes();
  auto stored = granted ? select_stored_routes(tables) : granted.error();
  if (!stored && is_table_unavailable(stored.error())) return StoredRoutes();
  return stored;
}

Result<StoredRoutes> change_stored_routes(
    Tables& tables, const std::function<Result<void>(StoredRoutes&)>& change) {
  POSTRIDER_TRY(tables.values<std::int64_t>("stored_routes_lock"));
  auto stored = POSTRIDER_TRY(select_stored_routes(tables));
  const auto before = encode_stored_routes(stored, true);
  POSTRIDER_TRY(change(stored));
  if (encode_stored_routes(stored, true) != before)
    POSTRIDER_TRY(tables.execute("stored_routes_fence"));
  const auto text = POSTRIDER_TRY(with_route_ages(tables, encode_stored_routes(stored)));
  POSTRIDER_TRY(tables.execute("stored_routes_set", {{":routes", text}}));
  return decode_stored_routes(text);  // What no relay could read is not committed.
}

}  // namespace postrider::runtime
