#pragma once
/// \file
/// Stores routes, subscribers and handlers before any process has them, so that their events wait.
///
/// Invariant: a registration only adds, because the processes of the former version still run.

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "core/routes/reconcile.hpp"

namespace postrider::core {

/// For how long a subscriber keeps the types that a registration adds.
enum class RegisteredUntil : std::uint8_t {
  deployed,  ///< until every running process of the subscriber has them
  started,   ///< A worker that is about to start adds them for a term.
};

/// Adds the subscribers and event types that are missing, and reconciles.
RouteChanges register_subscribers(RouteRegistry& registry, const std::vector<Route>& subscribers,
                                  const RoutePolicy& policy,
                                  RegisteredUntil until = RegisteredUntil::deployed);
/// Returns those of a relay's `routes` that `register_routes` would store.
[[nodiscard]] std::vector<Route> unregistered_routes(const RouteRegistry& registry,
                                                     std::vector<Route> routes);
/// Adds the routes that are missing, without their destinations, and reconciles. `source` stands
/// for their configuration, which may withdraw them until a process has had them.
RouteChanges register_routes(RouteRegistry& registry, const std::vector<Route>& routes,
                             const RoutePolicy& policy, const std::string& source);
/// Tells whether `route` would share the place of another of the `subscribers` of its version, to
/// which a rename links it. A registration leaves such a subscriber out.
[[nodiscard]] bool is_name_taken(const RouteRegistry& registry,
                                 const std::vector<Route>& subscribers, const Route& route);
/// A subscriber names its predecessor as in the code, where that can be a job route's name too.
/// Returns the subscriber with the name that is stored in `renamed_from`.
[[nodiscard]] Route with_stored_predecessor(const RouteRegistry& registry, Route subscriber);

/// Adds the routes of an app's handlers, and their event types. Returns all that the app now has.
std::vector<Route> store_handlers(RouteRegistry& registry, const std::string& app,
                                  const std::string& program, const std::vector<Route>& routes);
/// Returns the routes that this owner has stored.
[[nodiscard]] std::vector<Route> routes_of(const RouteRegistry& registry, const std::string& owner);
/// An operator removes a type, and with its last one a route. Returns whether the route had it.
bool forget_type(RouteRegistry& registry, const std::string& name, const std::string& type);

/// Returns the name under which the subscriber is stored, or its own name if it is not.
[[nodiscard]] std::string place_of_subscriber(const RouteRegistry& registry, const Route& route);
/// Returns the other names that open jobs of this subscriber may have.
[[nodiscard]] std::set<std::string> other_names_of(const RouteRegistry& registry,
                                                   const Route& route);

}  // namespace postrider::core
