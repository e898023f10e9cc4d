#include "runtime/routes/removed_routes.hpp"

#include <fmt/format.h>
#include <algorithm>

#include "core/routes/places.hpp"
#include "runtime/routes/own_routes.hpp"
#include "runtime/routes/registry_tables.hpp"
#include "runtime/routes/stored_routes.hpp"

namespace postrider::runtime {

namespace {

/// Workers run the jobs of a stored route, and the holder of a route's lease sends its deliveries.
bool is_served_elsewhere(const Session& session, const std::string& name) {
  auto tables = tables_of(session);
  const auto leased = tables.values<std::string>("places_leased");
  if (leased && std::ranges::count(*leased, name) > 0) return true;
  const auto stored = read_stored_routes(tables);
  const auto is_it = [&](const Route& route) { return route.job && route.name == name; };
  return stored && std::ranges::any_of(*stored, [&](const auto& each) {
           return std::ranges::any_of(each.second.routes, is_it);
         });
}

bool is_being_renamed(const Session& session, const std::string& name) {
  auto tables = tables_of(session);
  const auto registry = read_registry(tables);
  const auto means_it = [&](const RouteHolder& own) {
    return own.route.renamed_from == name || (registry && core::place_of(*registry, own) == name);
  };
  return std::ranges::any_of(own_routes(session, program_relays, true), means_it);
}

}  // namespace

std::vector<Finding> diagnose_removed_routes(const Session& session, const Status& status) {
  const auto& settings = session.settings();
  std::vector<Finding> findings;
  if (settings.routes.empty()) return findings;  // a database that is looked at without its file
  for (const auto& counts : status.routes) {
    const auto waiting = counts.due + counts.delayed;
    const bool configured = std::ranges::any_of(
        settings.routes, [&](const auto& each) { return each.route.name == counts.route; });
    if (configured || waiting == 0 || counts.route == enqueue_route) continue;
    if (is_served_elsewhere(session, counts.route)) continue;
    // No route can have the name of a side place, whose backlog has advice of its own.
    const bool is_side_place = Place::parse(counts.route).kind != Place::Kind::route;
    if (is_side_place || is_being_renamed(session, counts.route)) continue;
    findings.push_back(
        {"route_removed", FindingSeverity::warning, "route " + counts.route,
         fmt::format("the route is not configured, but deliveries are waiting for it: {}.",
                     waiting),
         "Workers still run its jobs, but other deliveries are neither sent nor purged.",
         "Configure a route with this name until they are delivered. To drop them, use "
         "`postrider deliveries discard`, or `postrider job cancel` for jobs."});
  }
  return findings;
}

std::shared_ptr<service::Service> removed_routes_service(const Session& session, observe::Log& log,
                                                         milliseconds timeout) {
  const auto step = [&session, &log, timeout](const service::Context&) {
    const auto status = session.backend().operations()->bounded_status(0, Deadline::after(timeout));
    if (!status) return service::Next::done();  // The relay itself reports a database that fails.
    for (const auto& finding : diagnose_removed_routes(session, *status))
      log.write(Severity::warning, finding.code,
                {{"detail", finding.subject + ": " + finding.what + " " + finding.fix}});
    return service::Next::done();
  };
  return service::make_service("removed_routes", step);
}

}  // namespace postrider::runtime
