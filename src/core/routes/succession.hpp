#pragma once
/// \file
/// Decides which name, destination and filters one route has while processes come and go.
///
/// Invariant: the name and the target in force stay for as long as a process has them. Only filters
/// of that target are united. What another target asks for besides waits in its side place.

#include <set>
#include <string>
#include <utility>

#include "core/routes/places.hpp"
#include "core/routes/reconcile.hpp"

namespace postrider::core {

class Succession {
 public:
  /// Requires: the route is stored, and `holders` are its running holders, of which it has some.
  Succession(RouteRegistry& registry, const std::string& name, RouteHolders holders,
             RouteChanges& changes)
      : registry_(registry),
        changes_(changes),
        holders_(std::move(holders)),
        record_(&registry.routes.at(name)) {}

  void follow_holders(milliseconds term);
  /// Requires: all routes have followed their holders.
  void set_side_routes();
  /// Takes over the places of former names that the route has been stored beside.
  void take_former_places(Unrouted unrouted);

 private:
  [[nodiscard]] std::string name() const { return record_->name(); }
  [[nodiscard]] const Route& route() const { return record_->route(); }
  [[nodiscard]] bool must_stay() const;
  [[nodiscard]] const RouteHolder* successor() const;
  void succeed(const RouteHolder& next);
  void move_subscriber();
  void rename_to(const Route& successor_route);
  void note_turn();
  void redirect_to(const RouteHolder& next, const std::string& former_target);
  void sort_backlog(const std::string& former_target);
  void unite_filters(milliseconds term);
  void put_in_force(const Route& next, const std::string& target);
  void follow_owners();

  RouteRegistry& registry_;
  RouteChanges& changes_;
  const RouteHolders holders_;
  RouteRecord* record_;
};

/// Stores a route for one owner, in place of the definition that it has of that name.
RouteRecord& store_route(RouteRegistry& registry, const std::string& owner, const Route& route,
                         const std::string& destination);
void erase_route(RouteRegistry& registry, const std::string& name);
/// Lets a route in force take what a forgotten one has left in `place`, if it asks for it.
void inherit_backlog(RouteRegistry& registry, RouteRecord& record, const std::string& place);
/// Returns the transfer that brings the open jobs of a subscriber into its present queue.
[[nodiscard]] Transfer job_move_of(const std::string& name);
/// Returns `route` as a version of the stored route, with the types that are registered for that.
[[nodiscard]] Route version_of(const RouteRecord& record, const Route& route);
/// Returns the types that are registered for a subscriber which is to replace this job route.
[[nodiscard]] std::set<std::string> announced_types(const RouteRecord& record);
/// Replaces them. Their events wait in a side place, unless the job route takes them.
void announce_types(RouteRecord& record, const std::set<std::string>& types);
/// Adds the version, or renews it if a third of its term has passed.
void keep_version(RouteRecord& record, const Route& route, Timestamp now, milliseconds term);
/// Adds a filter to those that the route has had.
void remember_filter(RouteRecord& record, const Route& route);
/// Tells whether a definition of the route, or one of its versions, has this filter.
[[nodiscard]] bool is_in_force(const RouteRecord& record, const KnownFilter& filter);
/// If a former filter has asked for more than those in force, the rest of its backlog moves to the
/// side place of `target`. Returns whether that transfer has been added.
bool set_aside_excluded(RouteRegistry& registry, RouteRecord& record, const std::string& target);
/// Lets the route collect what waits for its target. A route that has had that target before takes
/// nothing from other routes' side places, because it may have sent those events itself. Nor does a
/// subscriber, because all subscribers have the same target. What another route keeps for another
/// variant stays.
void collect_side_places(RouteRegistry& registry, const RouteRecord& record, bool has_new_target);

}  // namespace postrider::core
