#include "runtime/replay/replayed_route.hpp"

#include "core/routes/places.hpp"
#include "runtime/routes/registry_tables.hpp"

namespace postrider::replay {

Route job_route_in_force(const StoredRoutes& stored, const Route& own) {
  for (const auto& each : core::definitions_in_force(stored)) {
    if (each.name == own.name && each.job) return each;
  }
  return own;
}

Result<ReplayedRoute> read_replayed_route(Tables& tables, const Route& own) {
  if (!own.job) return ReplayedRoute{own};
  const auto registry = POSTRIDER_TRY(runtime::read_registry(tables));
  ReplayedRoute found{job_route_in_force(registry.stored, own)};
  if (const auto state = registry.states.find(own.name); state != registry.states.end()) {
    for (const auto& [former, target] : state->second.former_names) {
      if (!is_stored_route(registry.stored, former)) found.former_names.push_back(former);
    }
  }
  return found;
}

}  // namespace postrider::replay
