#pragma once
/// \file
/// Judges configurations: what one would change, whether it may start, and where two collide.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/routes/reconcile.hpp"

namespace postrider::core {

/// Why a process must not store its routes.
struct RouteRefusal {
  enum class Kind : std::uint8_t {
    other_filter,     ///< `other_owner` has stored this name with another filter.
    still_owed,       ///< The route is owed messages, and is to become a job route.
    needs_migration,  ///< A rename or a retirement needs `outbox_route_holders`.
  };

  Kind kind = Kind::other_filter;
  std::string route;
  std::string other_owner = {};
};

[[nodiscard]] std::optional<RouteRefusal> refusal_of(const RouteRegistry& registry,
                                                     const std::vector<RouteHolder>& own,
                                                     const RoutePolicy& policy);

/// Returns what will have changed once `own` has replaced its predecessors. Those are the owner's
/// processes that have one of its routes, or all of the owner's if none has. Each of the owner's
/// routes that is then absent is listed too, even if it is so already.
[[nodiscard]] RouteChanges plan_deployment(RouteRegistry registry, std::vector<RouteHolder> own,
                                           RoutePolicy policy);

/// One name means two routes, so at least one of them misses events.
struct NameConflict {
  enum class Kind : std::uint8_t {
    owners_filters,       ///< Two owners have stored it with different filters.
    owners_destinations,  ///< The same with different destinations.
    running_together,     ///< Processes with different destinations have it now.
    taking_turns,         ///< Its destination keeps changing back.
    two_queues,           ///< Processes have long had different queues for a subscriber.
  };

  Kind kind = Kind::owners_filters;
  std::string route;
  std::string owner = {};
  std::string other_owner = {};
  Timestamp since = {};  ///< only of the last two kinds
};

/// Destinations may overlap for `grace`, as in a deployment. Requires: the registry is reconciled.
[[nodiscard]] std::vector<NameConflict> name_conflicts(const RouteRegistry& registry,
                                                       milliseconds grace);

}  // namespace postrider::core
