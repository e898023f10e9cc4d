#pragma once
/// \file
/// The definition of a route by which a replay selects events and makes jobs.

#include <string>
#include <vector>

#include <postrider/route.hpp>

#include "tables/tables.hpp"
#include "values/stored_routes.hpp"

namespace postrider::replay {

struct ReplayedRoute {
  Route route;
  /// The finished jobs of a job route keep the name that it had when they ran.
  std::vector<std::string> former_names = {};
};

/// Returns the definition by which the readers make the jobs of `own`.
[[nodiscard]] Route job_route_in_force(const StoredRoutes& stored, const Route& own);
/// A route that makes no jobs is returned as it is.
[[nodiscard]] Result<ReplayedRoute> read_replayed_route(Tables& tables, const Route& own);

}  // namespace postrider::replay
