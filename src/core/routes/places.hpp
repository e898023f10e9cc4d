#pragma once
/// \file
/// Answers questions about a registry, and changes nothing.
///
/// Invariant: a stored name has one *target* in force, which is its destination's digest or its
/// job. Each running holder belongs to one stored route, perhaps under a former or a future name.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "values/route_registry.hpp"

namespace postrider::core {

struct RouteInForce {
  Route route;
  std::string owner;
  std::string target;
};

using RouteHolders = std::vector<const RouteHolder*>;

[[nodiscard]] std::string target_of(const RouteHolder& holder);
[[nodiscard]] std::string target_of(const RouteGroup& group, const Route& route);
/// A digest may lack its second part, which follows a dot, or be empty. It then says less.
[[nodiscard]] bool may_be_one_destination(const std::string& digest, const std::string& other);
[[nodiscard]] bool has_target_of(const RouteHolder& holder, const RouteInForce& current);
[[nodiscard]] std::string side_place(const std::string& route, const std::string& target);
/// Returns the side place for what a target asks for before it has come into force.
[[nodiscard]] std::string suspended_place(const std::string& route, const std::string& target);
/// Such events are no backlog of any route, as their target may have been a withdrawn canary's.
[[nodiscard]] bool is_suspended_place(const std::string& place);

/// The routes of an app's handlers follow none of these rules. Only that app runs their jobs.
[[nodiscard]] bool feeds_handlers(const StoredRoutes& stored, const std::string& name);
/// These two leave those routes out.
[[nodiscard]] std::set<std::string> route_names(const StoredRoutes& stored);
[[nodiscard]] std::optional<RouteInForce> find_in_force(const RouteRegistry& registry,
                                                        const std::string& name);
/// Returns every definition that takes events, also those of handlers.
[[nodiscard]] std::vector<Route> definitions_in_force(const StoredRoutes& stored);

[[nodiscard]] bool holds_lease(const RouteRegistry& registry, const std::string& process);
[[nodiscard]] bool is_running(const RouteRegistry& registry, const RouteHolder& holder);
/// Returns the processes whose leases let them send on the route, if they have it.
[[nodiscard]] std::set<std::string> senders_of(const RouteRegistry& registry,
                                               const std::string& name);
/// Tells whether one of those has no holders, as a process of 0.5.0 or a bare `Relay`.
[[nodiscard]] bool has_older_sender(const RouteRegistry& registry, const std::string& name);
/// Tells whether a process runs that has other routes than subscribers.
[[nodiscard]] bool has_running_relay(const RouteRegistry& registry);
/// Tells whether every owner of a partition has only subscribers.
[[nodiscard]] bool is_read_by_workers(const RouteRegistry& registry);

/// Returns the name of the stored route that the holder means, or its own name if there is none.
[[nodiscard]] std::string place_of(const RouteRegistry& registry, const RouteHolder& holder);
/// Returns the running holders that mean this route, the newest first.
[[nodiscard]] RouteHolders holders_of(const RouteRegistry& registry, const std::string& name);

/// `--to` never replaces a route that a file has declared.
[[nodiscard]] bool may_replace(const RouteRegistry& registry, const RouteHolder& holder,
                               const std::string& name);
/// Tells whether the holder's definition may send the route's events. Another destination may do
/// so only while all definitions, past and present, ask for the same events.
[[nodiscard]] bool may_serve(const RouteRegistry& registry, const RouteHolder& holder);
[[nodiscard]] bool is_in_transfer(const RouteRegistry& registry, const std::string& name);
/// A place that is no stored route counts as absent too.
[[nodiscard]] bool is_absent(const RouteRegistry& registry, const std::string& place);

}  // namespace postrider::core
