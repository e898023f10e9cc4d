// Stores the routes of an app's handlers, so that every relay feeds them.

#include <fmt/format.h>
#include <algorithm>
#include <cerrno>
#include "application/state.hpp"
#include "runtime/routes/stored_routes.hpp"

namespace postrider::app_parts {
namespace {

std::string executable_name() {
  const std::string name = program_invocation_short_name;
  return name.empty() ? "app" : name;
}

std::set<std::string> event_types_of(const std::vector<Route>& routes) {
  std::set<std::string> types;
  for (const auto& route : routes)
    types.insert(route.events.begin(), route.events.end());
  return types;
}

/// Without a name, only the executable and the types can tell a replica from another service.
Result<void> check_is_replica(const RouteGroup& group, const std::set<std::string>& types) {
  const auto stored = event_types_of(group.routes);
  const bool is_nested =
      std::ranges::includes(stored, types) || std::ranges::includes(types, stored);
  if (group.routes.empty() || (group.program == executable_name() && is_nested)) return {};
  return runtime::config_error(fmt::format(
      "another app without a name, in the program '{}', handles events of this database, and the "
      "two would take each other's. Set receive.consumer to a name for this service, or to 'app' "
      "if it is a new version of that one.",
      group.program));
}

/// No type is dropped, because a replica of another version may handle it.
void merge_route(std::vector<Route>& stored, Route route) {
  auto old = std::ranges::find(stored, route.name, &Route::name);
  if (old == stored.end()) old = stored.insert(old, route);
  const auto types = event_types_of({*old, route});
  route.events.assign(types.begin(), types.end());
  *old = std::move(route);
}

}  // namespace

Result<std::vector<std::string>> State::subscribe() {
  const auto implicit = subscriptions.routes(has_broker());
  std::vector<Route> own;
  for (const auto& each : all_routes(has_broker())) {
    if (has_route(implicit, each.route.name)) own.push_back(each.route);
  }
  const auto types = event_types_of(own);
  const auto store = [&](Tables& tables) {
    return runtime::change_stored_routes(tables, [&](StoredRoutes& all) -> Result<void> {
      POSTRIDER_TRY(runtime::add_last_relay(tables, all));
      auto& group = all[subscriptions.name()];
      const bool is_named = !session.settings().receive.consumer.empty();
      if (!is_named) POSTRIDER_TRY(check_is_replica(group, types));
      if (group.program.empty()) group.program = executable_name();
      for (const auto& route : own)
        merge_route(group.routes, route);
      return {};
    });
  };
  std::vector<std::string> unhandled;
  if (!own.empty()) {
    auto stored = POSTRIDER_TRY(transact(session, store));
    std::ranges::set_difference(event_types_of(stored[subscriptions.name()].routes), types,
                                std::back_inserter(unhandled));
  }
  must_subscribe = false;
  return unhandled;
}

std::string State::relay_owner() const {
  const auto& consumer = session.settings().receive.consumer;
  return "relay of " + (consumer.empty() ? executable_name() : consumer);
}

}  // namespace postrider::app_parts
