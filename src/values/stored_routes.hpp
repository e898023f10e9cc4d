#pragma once
/// \file
/// The cell `routes` of `outbox_stored_routes`, which lists the routes by owner. It is enough for
/// reading events and for displays. Whatever changes routes works on a `RouteRegistry`.

#include <map>
#include <set>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>
#include <postrider/route.hpp>

namespace postrider {

/// The retained events that version 0.7.0 has yet to give to the routes of its first relay.
struct Backfill {
  std::vector<std::string> routes;  ///< It is empty when nothing is left to do.
  std::int64_t after_seq = 0;
  std::int64_t last_seq = 0;
};

/// The definition that a running process has of a route, while others have a different one.
struct RouteVersion {
  Route route;
  std::int64_t until_ms = 0;  ///< By the database's clock. The process renews it.
};

/// The routes of an app's handlers, or those that a relay has besides.
struct RouteGroup {
  std::vector<Route> routes;  ///< Their destinations are not stored.
  /// A digest of each route's destination, by the route's name. Version 0.4.0 stores none.
  std::map<std::string, std::string> destinations;
  std::vector<RouteVersion> versions;
  std::set<std::string> never_lapse;
  std::set<std::string> owed_jobs;  ///< These job routes are owed their events, and make no jobs.
  std::string program;              ///< the executable that has the handlers; empty for a relay
  std::string app_name;             ///< The named app that has taken over the unnamed app's group.
  Backfill backfill;

  [[nodiscard]] bool has_handlers() const { return !program.empty(); }
};

/// By owner.
using StoredRoutes = std::map<std::string, RouteGroup>;

/// All relays of the program count as one owner.
inline constexpr const char* program_relays = "postrider relay";

[[nodiscard]] bool has_route(const std::vector<Route>& routes, const std::string& name);
/// Compares what is stored of two routes.
[[nodiscard]] bool are_stored_alike(const Route& one, const Route& other);
[[nodiscard]] bool have_same_filter(const Route& one, const Route& other);
/// Returns every definition that takes events, also those of handlers.
[[nodiscard]] std::vector<Route> definitions_in_force(const StoredRoutes& stored);

/// Whether any owner has a route of this name.
[[nodiscard]] bool is_stored_route(const StoredRoutes& stored, const std::string& name);

/// Returns JSON. `only_routes` leaves out what does not affect routing, for a comparison.
[[nodiscard]] std::string encode_stored_routes(const StoredRoutes& stored,
                                               bool only_routes = false);
/// An empty text has no routes.
[[nodiscard]] Result<StoredRoutes> decode_stored_routes(const std::string& text);

/// These two convert one route, without its destination. The second throws as nlohmann::json does.
[[nodiscard]] nlohmann::json route_entry(const Route& route);
[[nodiscard]] Route route_of_entry(const nlohmann::json& entry, const std::string& owner);
[[nodiscard]] std::string stored_text(const nlohmann::json& document);
[[nodiscard]] Error unreadable_stored_routes();

}  // namespace postrider
