#pragma once
/// \file
/// All that a database knows of its routes and of their processes. `core/routes` has the rules, and
/// docs/internals/deployments.md the reasons.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/route.hpp>

#include "values/place.hpp"
#include "values/stored_routes.hpp"
#include "values/transfer.hpp"

namespace postrider {

/// One process has one definition of a route. This is a row of `outbox_route_holders`.
struct RouteHolder {
  std::string process;  ///< the owner of its leases
  std::string owner;    ///< its service
  Route route;
  std::string destination;  ///< A digest. See `core::may_be_one_destination`.
  bool loops = true;
  bool is_from_flag = false;           ///< The route comes from `--to`.
  bool never_lapses = false;           ///< The user has written `removed_routes = "off"`.
  bool starts_from_beginning = false;  ///< If the route is new, it gets the retained events.
  /// The routes that the process retires. Only its first holder has them.
  std::vector<std::string> retires;
  Timestamp started_at;
  Timestamp expires_at;  ///< After this time, only a lease shows that the process runs.
  bool has_ended = false;
};

/// A route has left `target` for another destination, after the last process with it had ended.
struct DestinationTurn {
  std::string target;
  Timestamp at;
};

/// For how long relays have run without a route. This is a row of `outbox_route_absences`.
struct Absence {
  milliseconds length{0};
  Timestamp counted_at;
  friend bool operator==(const Absence&, const Absence&) = default;
};

/// What one service has stored under a route's name.
struct RouteDefinition {
  Route route;
  std::string destination = {};  ///< A digest. Version 0.4.0 has stored none.
  std::vector<RouteVersion> versions = {};
};

enum class Presence : std::uint8_t {
  unknown,      ///< The database has no state for the route, until `reconcile` gives it one.
  present,      ///< A process has it.
  restarting,   ///< A subscriber's last worker has just stopped. Its jobs are still made.
  absent,       ///< No process has it, so it is owed its events.
  of_handlers,  ///< It feeds an app's handlers. It always takes its events, and no rule applies.
};

/// All that is known of one route.
struct RouteRecord {
  /// By owner. There are several if services share the route, or disagree about its name.
  std::map<std::string, RouteDefinition> definitions;
  std::string owner;               ///< Its definition exists, and is in force.
  std::vector<Route> side_routes;  ///< What other targets of this name ask for.
  /// A subscriber also takes these types, because `subscribe` has announced them.
  std::set<std::string> registered_types;
  bool is_from_flag = false;
  bool never_lapses = false;
  /// Who has stored the route, for as long as no process has had it. The first one redefines it.
  std::string registered_by;

  Presence presence = Presence::unknown;
  bool owes_jobs = false;             ///< Readers owe it its events, and make none of its jobs.
  Timestamp unheld_since;             ///< It is zero while the route has a process.
  std::int64_t absent_after_seq = 0;  ///< Later events came after the route's last process.
  std::int64_t held_after_seq = highest_seq;  ///< Later events were routed in its absence.
  std::optional<Absence> absence;

  std::map<std::string, std::string> former_names;  ///< each with its last target
  std::set<std::string> freed_names;  ///< It has given them up, but its finished jobs keep them.
  std::vector<KnownFilter> filters;   ///< The latest filters that have been in force.
  /// For each place that had a backlog when the route was added, the last event of that backlog
  /// which the route may not have got.
  std::map<std::string, std::int64_t> missed_up_to;
  std::vector<DestinationTurn> turns;
  Timestamp history_at;  ///< When its latest backfill began, or zero.
  Timestamp rebuilt_at;  ///< When its jobs last began anew, under new ids, or zero.

  [[nodiscard]] const Route& route() const { return definitions.at(owner).route; }
  [[nodiscard]] const std::string& name() const { return route().name; }
  [[nodiscard]] bool is_absent() const { return presence == Presence::absent; }
};

/// A C++ app whose handlers have routes.
struct HandlerApp {
  std::string program;        ///< its executable
  std::string app_name = {};  ///< the named app that has taken over from the unnamed one
};

struct RouteRegistry {
  std::map<std::string, RouteRecord> routes;  ///< by name
  std::map<std::string, HandlerApp> apps;     ///< by owner
  std::vector<Transfer> transfers;            ///< They run in this order.
  std::set<std::string> sides_with_deliveries;
  /// The filters that chose the backlogs of forgotten routes. Each is named as its side place.
  std::vector<Route> forgotten_filters;
  std::vector<RouteHolder> holders;

  // The rules only read the rest.
  Timestamp now;
  std::int64_t last_seq = 0;
  /// The first event that is neither routed nor held. It is read only for a retirement.
  std::int64_t first_unread_seq = highest_seq;
  std::set<std::string> readers;  ///< the processes that own partitions
  /// The routes that a reader lacks, each with the process that holds its lease, if any.
  std::map<std::string, std::string> route_leases;
  /// How many rows `outbox_subscribers` has, if the store has that table.
  std::optional<std::size_t> subscriber_rows;
  std::map<std::string, std::int64_t> owed;  ///< the last event that each place is owed
};

}  // namespace postrider
