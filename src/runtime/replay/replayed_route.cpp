#include "runtime/replay/replayed_route.hpp"

#include "core/routes/places.hpp"
#include "runtime/routes/registry_tables.hpp"
#include "values/registry_codec.hpp"

namespace postrider::replay {

Route job_route_in_force(const StoredRoutes& stored, const Route& own) {
  for (const auto& each : definitions_in_force(stored)) {
    if (each.name == own.name && each.job) return each;
  }
  return own;
}

Result<ReplayedRoute> read_replayed_route(Tables& tables, const Route& own) {
  if (!own.job) return ReplayedRoute{own};
  const auto registry = POSTRIDER_TRY(runtime::read_registry(tables));
  ReplayedRoute found{job_route_in_force(stored_routes_of(registry), own)};
  if (const auto* const record = core::find_in_force(registry, own.name)) {
    for (const auto& [former, target] : record->former_names) {
      if (!registry.routes.contains(former)) found.former_names.push_back(former);
    }
  }
  return found;
}

}  // namespace postrider::replay
