#include "core/routes/registration.hpp"

#include <algorithm>
#include <iterator>

#include "core/routes/places.hpp"
#include "values/subscriber.hpp"

namespace postrider::core {
namespace {

constexpr const char* registering_process = "@registration";

RouteHolder registering_holder(const RouteRegistry& registry, const Route& route) {
  RouteHolder holder;
  holder.process = registering_process;
  holder.owner = subscribers_owner;
  holder.route = route;
  holder.loops = false;
  holder.started_at = registry.now;
  holder.expires_at = registry.now + milliseconds(1);
  return holder;
}

// A type that the newest process lacks is about to be dropped, unless this is its rollback.
void register_types(RouteRegistry& registry, const Route& route, const Route& in_force) {
  const auto holders = holders_of(registry, in_force.name);
  const auto& newest = holders.empty() ? in_force : holders.front()->route;
  for (const auto& type : route.events) {
    if (!matches(newest, type)) registry.states.at(in_force.name).registered_types.insert(type);
  }
}

bool was_retired(const RouteRegistry& registry, const Route& route) {
  return std::ranges::any_of(registry.forgotten_filters, [&](const Route& each) {
    return each.name.starts_with(side_place(route.name, ""));
  });
}

}  // namespace

RouteChanges register_subscribers(RouteRegistry& registry, const std::vector<Route>& subscribers,
                                  const RoutePolicy& policy) {
  auto changes = reconcile(registry, policy);
  std::vector<Route> restored;
  for (const auto& route : subscribers) {
    const auto place = place_of_subscriber(registry, route);
    // The same version has the name that succeeded this one, so this is no rollback.
    const bool is_reused = place != route.name && has_route(subscribers, place);
    if (is_reused) continue;
    if (const auto current = find_in_force(registry, place)) {
      register_types(registry, route, current->route);
    } else {
      registry.holders.push_back(registering_holder(registry, route));
      if (was_retired(registry, route)) restored.push_back(route);
    }
  }
  std::ranges::move(reconcile(registry, policy), std::back_inserter(changes));
  for (const auto& route : restored)
    registry.states[route.name].registered_types.insert(route.events.begin(), route.events.end());
  std::erase_if(registry.holders,
                [](const RouteHolder& each) { return each.process == registering_process; });
  std::ranges::move(reconcile(registry, policy), std::back_inserter(changes));
  return changes;
}

std::string place_of_subscriber(const RouteRegistry& registry, const Route& route) {
  return place_of(registry, registering_holder(registry, route));
}

std::set<std::string> other_names_of(const RouteRegistry& registry, const Route& route) {
  const auto place = place_of_subscriber(registry, route);
  std::set<std::string> names{place};
  if (const auto state = registry.states.find(place); state != registry.states.end()) {
    for (const auto& [former, target] : state->second.former_names) {
      if (!is_stored_route(registry.stored, former)) names.insert(former);
    }
  }
  for (const auto* const holder : holders_of(registry, place))
    names.insert(holder->route.name);
  names.erase(route.name);
  return names;
}

}  // namespace postrider::core
