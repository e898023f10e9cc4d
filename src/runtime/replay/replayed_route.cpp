#include "runtime/replay/replayed_route.hpp"

#include "core/routes/places.hpp"
#include "runtime/routes/registry_tables.hpp"

namespace postrider::replay {

Result<ReplayedRoute> read_replayed_route(Tables& tables, const Route& own) {
  if (!own.job) return ReplayedRoute{own};
  const auto registry = POSTRIDER_TRY(runtime::read_registry(tables));
  const auto stored = registry.routes.find(own.name);
  const bool is_stored = stored != registry.routes.end() && stored->second.route().job;
  ReplayedRoute found{is_stored ? stored->second.route() : own};
  if (const auto* const record = core::find_in_force(registry, own.name)) {
    for (const auto& [former, target] : record->former_names) {
      if (!registry.routes.contains(former)) found.former_names.push_back(former);
    }
  }
  return found;
}

}  // namespace postrider::replay
