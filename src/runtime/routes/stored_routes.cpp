#include "runtime/routes/stored_routes.hpp"

#include <algorithm>

#include "runtime/routes/route_ages.hpp"

namespace postrider::runtime {
namespace {

Error stored_routes_unavailable(ErrorCode code) {
  return {code, Disposition::stop,
          code == ErrorCode::schema_mismatch
              ? "the routes of C++ apps need the table outbox_stored_routes. Run `postrider "
                "migrate`, or call App::migrate."
              : "this user may not store routes in outbox_stored_routes. Run `postrider migrate "
                "--grants`, and give it the role relay.",
          "routes", ""};
}

Result<StoredRoutes> select_stored_routes(Tables& tables) {
  const auto granted = POSTRIDER_TRY(tables.first<std::int64_t>("stored_routes_granted"));
  if (!granted) return stored_routes_unavailable(ErrorCode::schema_mismatch);
  if (*granted == 0) return stored_routes_unavailable(ErrorCode::permission_denied);
  const auto text = POSTRIDER_TRY(tables.first<std::string>("stored_routes_get"));
  return decode_stored_routes(text.value_or(""));
}

Result<StoredRoutes> rewrite_stored_routes(
    Tables& tables, const std::function<Result<void>(StoredRoutes&)>& change) {
  const auto tokens = POSTRIDER_TRY(tables.values<std::int64_t>("stored_routes_lock"));
  auto stored = POSTRIDER_TRY(select_stored_routes(tables));
  const auto before = encode_stored_routes(stored, true);
  POSTRIDER_TRY(change(stored));
  const bool had_no_relay =
      precedes_relay(stored) || std::ranges::count(tokens, 0) == std::ssize(tokens);
  for (auto& [owner, group] : stored)
    group.precedes_relay = had_no_relay && !stored.contains(program_relays);
  if (encode_stored_routes(stored, true) != before)
    POSTRIDER_TRY(tables.execute("stored_routes_fence"));
  const auto text = POSTRIDER_TRY(with_route_ages(tables, encode_stored_routes(stored)));
  POSTRIDER_TRY(tables.execute("stored_routes_set", {{":routes", text}}));
  return decode_stored_routes(text);  // What no relay could read is not committed.
}

}  // namespace

Result<StoredRoutes> read_stored_routes(Tables& tables) {
  auto stored = select_stored_routes(tables);
  if (!stored && is_table_unavailable(stored.error())) return StoredRoutes();
  return stored;
}

Result<StoredRoutes> change_stored_routes(
    Tables& tables, const std::function<Result<void>(StoredRoutes&)>& change) {
  auto stored = rewrite_stored_routes(tables, change);
  if (!stored && stored.error().code == ErrorCode::permission_denied)
    return stored_routes_unavailable(ErrorCode::permission_denied);
  return stored;
}

}  // namespace postrider::runtime
