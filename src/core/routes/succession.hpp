#pragma once
/// \file
/// Decides which name, destination and filters one route has while processes come and go.
///
/// Invariant: the name and the target in force stay for as long as a process has them. Only filters
/// of that target are united. What another target asks for besides waits in its side place.

#include <string>

#include "core/routes/places.hpp"
#include "core/routes/reconcile.hpp"

namespace postrider::core {

class Succession {
 public:
  /// Requires: the route is stored, has a state, and has a running holder.
  Succession(RouteRegistry& registry, const std::string& name, RouteChanges& changes)
      : registry_(registry),
        changes_(changes),
        holders_(holders_of(registry, name)),
        current_(find_in_force(registry, name).value()) {}

  void follow_holders(milliseconds term);
  /// Requires: all routes have followed their holders.
  void set_side_routes();
  /// Takes over the places of former names that the route has been stored beside.
  void take_former_places(Unrouted unrouted);

 private:
  [[nodiscard]] const std::string& name() const { return current_.route.name; }
  [[nodiscard]] RouteState& state() { return registry_.states.at(name()); }
  [[nodiscard]] const RouteHolder* successor() const;
  void move_subscriber();
  void rename_to(const Route& successor_route);
  void redirect_to(const RouteHolder& next);
  void sort_backlog(const std::string& former_target);
  void unite_filters(milliseconds term);
  void put_in_force(const Route& route, const std::string& owner);
  void follow_owners();

  RouteRegistry& registry_;
  RouteChanges& changes_;
  const RouteHolders holders_;
  RouteInForce current_;
};

/// Stores the holder's route for its owner, in place of one with that name.
void store_route(RouteGroup& group, const Route& route, const std::string& destination);
void erase_route(RouteGroup& group, const std::string& name);
/// Removes the route from all owners, with its state.
void erase_route(RouteRegistry& registry, const std::string& name);
/// Lets a route in force take what a forgotten one has left in `place`, if it asks for it.
void inherit_backlog(RouteRegistry& registry, const std::string& name, const std::string& place);
/// Returns the transfer that brings the open jobs of a subscriber into its present queue.
[[nodiscard]] Transfer job_move_of(const std::string& name);
/// Adds the types that have been registered for a subscriber.
void add_registered_types(const RouteState& state, Route& route);
/// Adds a filter to those that the route has had.
void remember_filter(RouteState& state, const Route& route);
/// Lets the route collect what waits for its target. A route that has had that target before takes
/// nothing from other routes' side places, because it may have sent those events itself.
void collect_side_places(RouteRegistry& registry, const std::string& name, bool has_new_target);

}  // namespace postrider::core
