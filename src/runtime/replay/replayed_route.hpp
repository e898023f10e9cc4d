#pragma once
/// \file
/// The definition of a route by which a replay selects events.

#include <string>
#include <vector>

#include <postrider/route.hpp>

#include "tables/tables.hpp"

namespace postrider::replay {

struct ReplayedRoute {
  Route route;
  /// The finished jobs of a job route keep the name that it had when they ran.
  std::vector<std::string> former_names = {};
};

/// A route that makes no jobs is returned as it is.
[[nodiscard]] Result<ReplayedRoute> read_replayed_route(Tables& tables, const Route& own);

}  // namespace postrider::replay
