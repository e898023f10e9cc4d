#include "runtime/routes/stored_routes.hpp"

#include "runtime/routes/route_history.hpp"

namespace postrider::runtime {
namespace {

Result<StoredRoutes> select_stored_routes(Tables& tables) {
  const auto text =
      POSTRIDER_TRY(tables.first<std::string>("stored_routes_get", {{":at", stored_routes_key}}));
  return decode_stored_routes(text.value_or("{}"));
}

}  // namespace

Result<StoredRoutes> read_stored_routes(Tables& tables) {
  auto stored = select_stored_routes(tables);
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
  const auto text = encode_stored_routes(stored);
  POSTRIDER_TRY(tables.execute("stored_routes_delete", {{":at", stored_routes_key}}));
  POSTRIDER_TRY(tables.execute(
      "history_insert",
      {{":started_at", stored_routes_key}, {":relay", std::string()}, {":routes", text}}));
  return decode_stored_routes(text);  // What no relay could read is not committed.
}

Result<void> add_last_relay(Tables& tables, StoredRoutes& stored) {
  if (POSTRIDER_TRY(tables.first<std::string>("stored_routes_get", {{":at", stored_routes_key}})))
    return {};
  const auto now = POSTRIDER_TRY(tables.now());
  const auto last = POSTRIDER_TRY(inspect::routes_at(tables, now));
  for (const auto& each : last.value_or(inspect::RecordedRoutes())) {
    if (!each.route.job) stored[program_relays].routes.push_back(each.route);
  }
  return {};
}

}  // namespace postrider::runtime
