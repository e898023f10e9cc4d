#pragma once
/// \file
/// Judges configurations: what one would change, whether it may start, and where two collide.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/routes/reconcile.hpp"

namespace postrider::core {

/// Each process reads all routes when one changes, and MySQL keeps 16 MB of them.
inline constexpr std::size_t max_stored_routes = 5000;

/// Why a process must not store its routes.
struct RouteRefusal {
  enum class Kind : std::uint8_t {
    other_filter,   ///< `other_owner` has stored this name with another filter.
    still_owed,     ///< The route is owed messages, and is to become a job route.
    not_from_flag,  ///< `--to` would take the place of a route that a file has declared.
    too_many,       ///< With this route, more than `max_stored_routes` would be stored.
  };

  Kind kind = Kind::other_filter;
  std::string route;
  std::string other_owner = {};
};

[[nodiscard]] std::optional<RouteRefusal> refusal_of(const RouteRegistry& registry,
                                                     const std::vector<RouteHolder>& own);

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
    two_queues,           ///< Processes have different queues for a subscriber.
    two_names,            ///< Processes have `other_name` for it, as in a rename or its rollback.
    two_filters,          ///< Processes ask for different events.
    retired_in_use,       ///< One process retires it, and another has it.
  };

  Kind kind = Kind::owners_filters;
  std::string route;
  std::string owner = {};  ///< These two belong to the first two kinds.
  std::string other_owner = {};
  std::string other_name = {};
  Timestamp since = {};
  bool may_be_deployment = false;  ///< An ordinary deployment causes this too, while it lasts.
};

/// Returns every conflict that exists now. Requires: the registry is reconciled.
[[nodiscard]] std::vector<NameConflict> disagreements(const RouteRegistry& registry);
/// Returns one for each route that has lasted: for a quarter of an hour if a deployment may explain
/// it, and otherwise for `grace`.
[[nodiscard]] std::vector<NameConflict> name_conflicts(const RouteRegistry& registry,
                                                       milliseconds grace);

/// Returns, for each job route, another that makes the same job of some of the same events. Routes
/// of one service and queue are left out, because they stand in one file.
[[nodiscard]] std::map<std::string, std::string> twin_job_routes(const RouteRegistry& registry);

}  // namespace postrider::core
