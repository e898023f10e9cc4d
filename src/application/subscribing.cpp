// Stores the routes of an app's handlers, so that every relay feeds them.

#include <fmt/format.h>
#include <algorithm>
#include <cerrno>
#include "application/state.hpp"
#include "base/system.hpp"
#include "core/routes/registration.hpp"
#include "runtime/routes/registry_tables.hpp"
#include "runtime/subscribers/registering.hpp"

namespace postrider::app_parts {
namespace {

std::string executable_name() {
  const std::string name = os::program_name();
  return name.empty() ? "app" : name;
}

std::set<std::string> event_types_of(const std::vector<Route>& routes) {
  std::set<std::string> types;
  for (const auto& route : routes)
    types.insert(route.events.begin(), route.events.end());
  return types;
}

/// Without a name, only the executable can tell a replica from another service.
Result<void> check_is_replica(const HandlerApp& app) {
  if (app.program.empty() || app.program == executable_name()) return {};
  return runtime::config_error(fmt::format(
      "another app without a name, in the program '{}', handles events of this database, and the "
      "two would take each other's. Pass a name to App. Set receive.consumer to 'app' instead "
      "if this is a new version of that one.",
      app.program));
}

std::vector<Route> handler_routes(const State& state) {
  const auto implicit = state.subscriptions.routes(state.has_broker());
  std::vector<Route> own;
  for (const auto& each : state.all_routes(state.has_broker())) {
    if (has_route(implicit, each.route.name)) own.push_back(each.route);
  }
  return own;
}

bool have_common_type(const std::vector<Route>& routes, const std::vector<Route>& others) {
  return std::ranges::any_of(event_types_of(others), [&](const std::string& type) {
    return type == "*" ||
           std::ranges::any_of(routes, [&](const Route& route) { return matches(route, type); });
  });
}

std::optional<bool> wishes_to_replace(const State& state) {
  const auto& key = *config::find_key("receive", "replaces_unnamed");
  if (state.options.replaces_unnamed ||
      config::find_value(state.session.loaded(), key, -1) == nullptr)
    return state.options.replaces_unnamed;
  return state.session.settings().replaces_unnamed;
}

/// Whether a named app is the next version of the unnamed one, and not a second service.
Result<bool> is_unnamed_successor(const State& state, const RouteRegistry& registry) {
  const auto found = registry.apps.find(unnamed_app);
  if (found == registry.apps.end() || registry.apps.contains(state.subscriptions.name()))
    return false;
  const auto& unnamed = found->second;
  const auto wish = wishes_to_replace(state);
  if (wish == true && !unnamed.app_name.empty() && unnamed.app_name != state.name()) {
    return runtime::config_error(
        fmt::format("the app '{}' has already replaced the unnamed one. Use that name, or remove "
                    "AppOptions::replaces_unnamed.",
                    unnamed.app_name));
  }
  if (wish) return *wish;
  if (!unnamed.app_name.empty()) return unnamed.app_name == state.name();
  if (!have_common_type(handler_routes(state), core::routes_of(registry, unnamed_app)) ||
      state.has_unnamed_neighbour())
    return false;
  // Its configuration can make one executable several services, as 0.4.0 has advised.
  const bool is_same_program = unnamed.program == executable_name();
  if (is_same_program && state.is_named_in_code) return true;
  if (!is_same_program && !state.is_named_in_code) return false;
  return runtime::config_error(fmt::format(
      "an app without a name, in the program '{}', handles some of the same events as '{}'. Set "
      "AppOptions::replaces_unnamed, or the key receive.replaces_unnamed, to true if this is its "
      "next version, or to false if this is another service.",
      unnamed.program, state.name()));
}

/// Returns all the routes that the app then has.
Result<std::vector<Route>> store_handler_routes(State& state, RouteRegistry& registry) {
  auto& subscriptions = state.subscriptions;
  if (POSTRIDER_TRY(is_unnamed_successor(state, registry))) subscriptions.replace_unnamed();
  auto& app = registry.apps[subscriptions.name()];
  if (state.name().empty()) {
    POSTRIDER_TRY(check_is_replica(app));
  } else if (state.name() != unnamed_app && subscriptions.name() == unnamed_app) {
    app.app_name = state.name();
  }
  return core::store_handlers(registry, subscriptions.name(), executable_name(),
                              handler_routes(state));
}

}  // namespace

Result<std::vector<std::string>> State::subscribe(core::RegisteredUntil until) {
  std::vector<Route> stored;
  const auto store = [&](Tables& tables) {
    const auto work = [&](RouteRegistry& registry, auto& /*open*/) -> Result<void> {
      stored = POSTRIDER_TRY(store_handler_routes(*this, registry));
      return {};
    };
    return runtime::change_registry(tables, {}, work);
  };
  POSTRIDER_TRY(runtime::register_subscribers(session, declared, until));
  std::vector<std::string> unhandled;
  if (!handler_routes(*this).empty()) {
    POSTRIDER_TRY(transact(session, store));
    std::ranges::set_difference(event_types_of(stored), event_types_of(handler_routes(*this)),
                                std::back_inserter(unhandled));
    has_subscribed = true;
  }
  must_subscribe = false;
  return unhandled;
}

std::string State::relay_owner() const {
  const bool began_unnamed = name() != unnamed_app && subscriptions.name() == unnamed_app;
  return "relay of " + (began_unnamed ? executable_name() : name());
}

}  // namespace postrider::app_parts
