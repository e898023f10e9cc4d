#include "features/common/route_lookup.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "cli/table.hpp"
#include "config/suggestion.hpp"
#include "runtime/routes/stored_routes.hpp"
#include "values/subscriber.hpp"

namespace postrider::cli {
namespace {

const FoundRoute* route_named(const std::vector<FoundRoute>& routes, const std::string& name) {
  const auto found =
      std::ranges::find_if(routes, [&](const FoundRoute& each) { return each.route.name == name; });
  return found == routes.end() ? nullptr : &*found;
}

Result<std::vector<FoundRoute>> routes_to_search(const runtime::Session& session,
                                                 const std::string& name) {
  auto configured = known_routes(session.settings(), {});
  if (route_named(configured, name) != nullptr) return configured;
  auto tables = tables_of(session);
  const auto stored = POSTRIDER_TRY(runtime::read_stored_routes(tables));
  return known_routes(session.settings(), stored);
}

Result<bool> has_left_work(const runtime::Session& session, const std::string& route) {
  auto tables = tables_of(session);
  const auto found =
      POSTRIDER_TRY(tables.first<std::int64_t>("route_has_work", {{":route", route}}));
  return found.has_value();
}

}  // namespace

std::vector<FoundRoute> known_routes(const config::Settings& settings, const StoredRoutes& stored) {
  std::vector<FoundRoute> routes;
  routes.reserve(settings.routes.size());
  for (const auto& each : settings.routes)
    routes.push_back({each.route, &each});
  for (const auto& [owner, group] : stored) {
    for (const auto& route : group.routes) {
      if (route_named(routes, route.name) == nullptr) routes.push_back({route, nullptr});
    }
  }
  return routes;
}

Result<FoundRoute> find_route(const runtime::Session& session, const std::string& name) {
  const auto routes = POSTRIDER_TRY(routes_to_search(session, name));
  for (const auto& meant : {name, subscriber_route_name(name)}) {
    if (const auto* const found = route_named(routes, meant)) return *found;
  }
  std::vector<std::string> names;
  for (const auto& each : routes)
    names.push_back(name.starts_with(subscriber_prefix) ? each.route.name : shown_name(each.route));
  const auto near = config::nearest(name, names);
  const auto advice = near ? "Did you mean " + *near + "?" : "`postrider route list` shows them.";
  const auto is_a_subscriber = [](const FoundRoute& each) { return is_subscriber(each.route); };
  const std::string kinds =
      std::ranges::any_of(routes, is_a_subscriber) ? "route or subscriber" : "route";
  return Error{ErrorCode::invalid_argument, Disposition::reject,
               "there is no " + kinds + " '" + harmless(name) + "'. " + advice, "cli", ""};
}

Result<void> check_route_exists(const runtime::Session& session, const std::string& name) {
  // No configuration has the routes of enqueued jobs and of unrouted events.
  if (name.empty() || name.starts_with('@') || name == "unrouted") return {};
  const auto found = find_route(session, name);
  if (found) return {};
  for (const auto& retired : {name, subscriber_route_name(name)}) {
    if (POSTRIDER_TRY(has_left_work(session, retired))) return {};
  }
  return found.error();
}

// A subscriber that has replaced a route of its name must not hide what that route has left.
Result<std::string> route_name_of(const runtime::Session& session, const std::string& name) {
  if (name.empty() || name.starts_with(subscriber_prefix) || name.starts_with('@')) return name;
  const auto routes = POSTRIDER_TRY(routes_to_search(session, name));
  if (route_named(routes, name) != nullptr) return name;
  const auto of_subscriber = subscriber_route_name(name);
  if (route_named(routes, of_subscriber) == nullptr) {
    const bool is_retired = POSTRIDER_TRY(has_left_work(session, of_subscriber));
    if (!is_retired) return name;
  }
  const bool is_retired_route = POSTRIDER_TRY(has_left_work(session, name));
  return is_retired_route ? name : of_subscriber;
}

Result<std::optional<std::string>> route_filter_of(const runtime::Session& session,
                                                   const std::optional<std::string>& name) {
  if (!name) return name;
  auto route = POSTRIDER_TRY(route_name_of(session, *name));
  return std::optional(std::move(route));
}

const std::string& shown_name(const Route& route) {
  return route.job && is_subscriber(route) ? route.job->job : route.name;
}

std::string route_in_words(const Route& route) {
  return (is_subscriber(route) ? "subscriber " : "route ") + shown_name(route);
}

}  // namespace postrider::cli
