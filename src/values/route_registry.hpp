#pragma once
/// \file
/// All that a database knows of its routes and of their processes. `core/routes` has the rules, and
/// docs/internals/deployments.md the reasons.
///
/// A *place* is a name under which work waits. It is a route's name, a side place, or `held_place`.

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/relay_values.hpp>

#include "values/stored_routes.hpp"

namespace postrider {

/// It holds the events that only retired routes have matched, until another route does.
inline constexpr const char* held_place = "@unrouted";

/// One process has one definition of a route. This is a row of `outbox_route_holders`.
struct RouteHolder {
  std::string process;  ///< the owner of its leases
  std::string owner;    ///< its service, which is a key of `StoredRoutes`
  Route route;
  std::string destination;  ///< A digest. See `core::may_be_one_destination`.
  bool loops = true;
  bool is_from_flag = false;  ///< The route comes from `--to`.
  bool never_lapses = false;  ///< The user has written `removed_routes = "off"`.
  Timestamp started_at;
  Timestamp expires_at;  ///< After this time, only a lease shows that the process runs.
  bool has_ended = false;
};

/// A route has left `target` for another destination, after the last process with it had ended.
struct DestinationTurn {
  std::string target;
  Timestamp at;
};

/// A filter that a route has or has had.
struct KnownFilter {
  static constexpr std::int64_t in_force = std::numeric_limits<std::int64_t>::max();
  Route route;
  std::int64_t last_seq = in_force;  ///< It has taken no later event of any backlog.
};

/// What has to be remembered of a stored route after the rows of its processes have gone.
struct RouteState {
  std::string owner;  ///< If several owners have stored the name, this one's route is in force.
  bool is_from_flag = false;
  bool never_lapses = false;
  bool is_absent = false;
  std::int64_t absent_after_seq = 0;  ///< Later events came after the route's last process.
  bool is_counted = false;            ///< The route has been given a row in `absences`.
  Timestamp older_process_until;      ///< So long, a process of 0.5.0 may have the route.
  Timestamp unheld_since;             ///< It is zero while the route has a holder.
  std::map<std::string, std::string> former_names;  ///< each with its last target
  /// For each place that had a backlog when the route was added, the last event of that backlog
  /// which the route has not got. A late rename hands over only up to there.
  std::map<std::string, std::int64_t> missed_up_to;
  std::vector<KnownFilter> filters;  ///< The latest filters that have been in force.
  std::vector<Route> side_routes;    ///< What other destinations of this name ask for.
  std::vector<DestinationTurn> turns;
  /// A subscriber takes these types for a version that has been registered, and has not run yet.
  std::set<std::string> registered_types;
};

/// Work that moves between places, page by page. Its routes send nothing until it has finished.
struct Transfer {
  static constexpr std::int64_t all_events = std::numeric_limits<std::int64_t>::max();
  /// The numbers are a stored format.
  enum class Kind : std::uint8_t {
    hand_over,  ///< A rename moves the deliveries, and the owed events up to `boundary_seq`.
    set_aside,  ///< What the route's new destination does not ask for moves to a side place.
    collect,    ///< What the route asks for moves back from a side place.
    offer,      ///< New routes get a copy of the owed events that no route has taken.
    retire,     ///< The owed events after `boundary_seq` are dropped, or follow `unrouted`.
    make_jobs,  ///< Owed events become jobs. It is stored only for a retired subscriber.
    move_jobs,  ///< The open jobs of a subscriber move to its new queue.
  };

  Kind kind = Kind::hand_over;
  std::string from;
  std::vector<std::string> to = {};
  std::int64_t boundary_seq = all_events;
  Unrouted unrouted = Unrouted::hold;
  std::vector<KnownFilter> former_filters = {};  ///< The routes of `to` have had these filters.
  bool reads_deliveries = false;                 ///< The owed events come first.
  std::int64_t after_seq = 0;
  std::int64_t wanted_up_to = 0;  ///< In a late rename, the former name had a process until here.
  std::optional<Route> retired_route = {};  ///< It makes the jobs, as it is no longer stored.
};

/// For how long relays have run without a route. This is a row of `outbox_route_absences`.
struct Absence {
  milliseconds length{0};
  Timestamp counted_at;
  friend bool operator==(const Absence&, const Absence&) = default;
};

struct RouteRegistry {
  StoredRoutes stored;
  std::map<std::string, RouteState> states;
  std::vector<Transfer> transfers;  ///< They run in this order.
  std::set<std::string> sides_with_deliveries;
  /// The filters that chose the backlogs of forgotten routes. Each is named as its side place.
  std::vector<Route> forgotten_filters;
  std::vector<RouteHolder> holders;
  std::map<std::string, Absence> absences;

  // The rules only read the rest.
  /// Before migration 035, or without its grants, a process knows only itself and stores no state.
  bool knows_processes = true;
  Timestamp now;
  std::int64_t last_seq = 0;
  /// The first event that is neither routed nor held. It is read only for a retirement.
  std::int64_t first_unread_seq = Transfer::all_events;
  bool has_older_relay = false;   ///< One of 0.5.0 runs, with routes that nobody else knows.
  std::set<std::string> readers;  ///< the processes that own partitions
  /// The routes that a reader lacks, each with the process that holds its lease, if any.
  std::map<std::string, std::string> route_leases;
  std::map<std::string, std::int64_t> owed;  ///< the last event that each place is owed
};

/// These two convert the fields from `states` to `forgotten_filters`. An empty text has none.
[[nodiscard]] std::string encode_route_states(const RouteRegistry& registry);
[[nodiscard]] Result<void> decode_route_states(const std::string& text, RouteRegistry& registry);

/// These two convert the fields of a holder that have no column.
[[nodiscard]] std::string encode_definition(const RouteHolder& holder);
[[nodiscard]] Result<void> decode_definition(const std::string& text, RouteHolder& holder);

}  // namespace postrider
