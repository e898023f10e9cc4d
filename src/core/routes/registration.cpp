#include "core/routes/registration.hpp"

#include <algorithm>
#include <iterator>
#include <map>

#include "core/routes/places.hpp"
#include "core/routes/succession.hpp"
#include "values/subscriber.hpp"

namespace postrider::core {
namespace {

constexpr const char* registering_process = "@registration";

RouteHolder registering_holder(const RouteRegistry& registry, const Route& route) {
  RouteHolder holder;
  holder.process = registering_process;
  holder.owner = is_subscriber(route) ? subscribers_owner : program_relays;
  holder.route = with_stored_predecessor(registry, route);
  holder.loops = false;
  holder.started_at = registry.now;
  holder.expires_at = registry.now + milliseconds(1);
  return holder;
}

void end_registration(RouteRegistry& registry, const RoutePolicy& policy, RouteChanges& changes) {
  std::erase_if(registry.holders,
                [](const RouteHolder& each) { return each.process == registering_process; });
  std::ranges::move(reconcile(registry, policy), std::back_inserter(changes));
}

// A worker must not leave its types behind, as it may be a canary, or the last of an old version.
void register_types(RouteRegistry& registry, RouteRecord& record, const Route& route,
                    const RoutePolicy& policy, RegisteredUntil until) {
  const auto holders = holders_of(registry, record.name());
  const auto is_lacked = [&](const std::string& type) {
    const auto lacks_it = [&](const RouteHolder* each) { return !matches(each->route, type); };
    return holders.empty() ? !matches(record.route(), type)
                           : std::ranges::any_of(holders, lacks_it);
  };
  if (until == RegisteredUntil::deployed) {
    std::ranges::copy_if(route.events,
                         std::inserter(record.registered_types, record.registered_types.end()),
                         is_lacked);
  } else if (std::ranges::any_of(route.events, is_lacked)) {
    keep_version(record, version_of(record, route), registry.now, policy.term);
  }
}

void announce_to_job_route(RouteRecord& record, const Route& subscriber) {
  auto types = announced_types(record);
  types.insert(subscriber.events.begin(), subscriber.events.end());
  announce_types(record, types);
}

bool was_retired(const RouteRegistry& registry, const Route& route) {
  return std::ranges::any_of(registry.forgotten_filters, [&](const Route& each) {
    return Place::parse(each.name).route == route.name;
  });
}

using FormerNames = std::map<std::string, std::string>;

// A version that has a former name beside its successor is no rollback, so that name is new. Takes
// such names out of the records, unless something still depends on them, and returns them by route.
std::map<std::string, FormerNames> set_aside_reused_names(RouteRegistry& registry,
                                                          const std::vector<Route>& subscribers) {
  std::map<std::string, FormerNames> aside;
  for (const auto& route : subscribers) {
    const auto names_it = [&](const Route& each) { return each.renamed_from == route.name; };
    const auto needs_it = [&](const RouteHolder& each) {
      return is_running(registry, each) && (each.route.name == route.name || names_it(each.route));
    };
    if (!is_name_taken(registry, subscribers, route) || is_in_transfer(registry, route.name) ||
        std::ranges::any_of(subscribers, names_it) ||
        std::ranges::any_of(registry.holders, needs_it))
      continue;
    const auto successor = registry.routes.find(place_of_subscriber(registry, route));
    if (successor != registry.routes.end())
      aside[successor->first].insert(successor->second.former_names.extract(route.name));
  }
  return aside;
}

}  // namespace

bool is_name_taken(const RouteRegistry& registry, const std::vector<Route>& subscribers,
                   const Route& route) {
  const auto place = place_of_subscriber(registry, route);
  return place != route.name && has_route(subscribers, place);
}

RouteChanges register_subscribers(RouteRegistry& registry, const std::vector<Route>& subscribers,
                                  const RoutePolicy& policy, RegisteredUntil until) {
  auto changes = reconcile(registry, policy);
  std::vector<Route> restored;
  auto aside = set_aside_reused_names(registry, subscribers);
  for (const auto& route : subscribers) {
    if (is_name_taken(registry, subscribers, route)) continue;
    const auto place = place_of_subscriber(registry, route);
    if (const auto* const record = find_in_force(registry, place)) {
      if (is_subscriber(record->route())) {
        register_types(registry, registry.routes.at(place), route, policy, until);
      } else if (until == RegisteredUntil::deployed) {
        announce_to_job_route(registry.routes.at(place), route);
      }
    } else {
      registry.holders.push_back(registering_holder(registry, route));
      registry.holders.back().starts_from_beginning =
          std::ranges::contains(policy.from_beginning, route.name);
      if (was_retired(registry, route)) restored.push_back(route);
    }
  }
  std::ranges::move(reconcile(registry, policy), std::back_inserter(changes));
  for (auto& [name, former_names] : aside) {
    if (const auto found = registry.routes.find(name); found != registry.routes.end())
      found->second.former_names.merge(former_names);
  }
  for (const auto& route : restored) {
    if (const auto found = registry.routes.find(route.name); found != registry.routes.end())
      found->second.registered_types.insert(route.events.begin(), route.events.end());
  }
  end_registration(registry, policy, changes);
  return changes;
}

std::vector<Route> unregistered_routes(const RouteRegistry& registry, std::vector<Route> routes) {
  std::erase_if(routes, [&](const Route& route) {
    const auto stored =
        registry.routes.find(place_of(registry, registering_holder(registry, route)));
    // Without its destination, a rollback cannot be told from a new route with a former name.
    const auto has_had_name = [&](const auto& each) {
      return each.second.former_names.contains(route.name);
    };
    if (stored == registry.routes.end()) return std::ranges::any_of(registry.routes, has_had_name);
    return stored->second.registered_by.empty() || stored->first != route.name ||
           have_same_filter(stored->second.route(), route);
  });
  return routes;
}

RouteChanges register_routes(RouteRegistry& registry, const std::vector<Route>& routes,
                             const RoutePolicy& policy, const std::string& source) {
  auto changes = reconcile(registry, policy);
  auto added = unregistered_routes(registry, routes);
  std::set<std::string> without_backlog;
  for (auto& route : added) {
    route.renamed_from.clear();  // Only a process takes over what a former name has left.
    registry.holders.push_back(registering_holder(registry, route));
    if (!was_retired(registry, route)) without_backlog.insert(route.name);
  }
  std::ranges::move(reconcile(registry, policy), std::back_inserter(changes));
  end_registration(registry, policy, changes);
  for (const auto& route : added) {
    const auto found = registry.routes.find(route.name);
    if (found == registry.routes.end()) continue;
    found->second.registered_by = source;
    if (without_backlog.contains(route.name)) found->second.absent_after_seq = 0;
  }
  return changes;
}

Route with_stored_predecessor(const RouteRegistry& registry, Route subscriber) {
  const auto former = subscriber.renamed_from;
  if (!former.starts_with(subscriber_prefix) || registry.routes.contains(former)) return subscriber;
  if (const auto* const own = find_in_force(registry, subscriber.name)) {
    for (const auto& [name, target] : own->former_names) {
      if (subscriber_route_name(name) == former) subscriber.renamed_from = name;
    }
    if (own->former_names.contains(subscriber.renamed_from)) return subscriber;
  }
  for (const auto& [name, record] : registry.routes) {
    if (record.route().job && record.presence != Presence::of_handlers &&
        subscriber_route_name(name) == former)
      subscriber.renamed_from = name;
  }
  return subscriber;
}

// No type is dropped, because a replica of another version may handle it.
std::vector<Route> store_handlers(RouteRegistry& registry, const std::string& app,
                                  const std::string& program, const std::vector<Route>& routes) {
  if (auto& known = registry.apps[app]; known.program.empty()) known.program = program;
  for (auto route : routes) {
    std::set types(route.events.begin(), route.events.end());
    const auto old = registry.routes.find(route.name);
    if (old != registry.routes.end() && old->second.definitions.contains(app)) {
      const auto& events = old->second.definitions.at(app).route.events;
      types.insert(events.begin(), events.end());
    }
    route.events.assign(types.begin(), types.end());
    store_route(registry, app, route, "").presence = Presence::of_handlers;
  }
  return routes_of(registry, app);
}

std::vector<Route> routes_of(const RouteRegistry& registry, const std::string& owner) {
  std::vector<Route> routes;
  for (const auto& [name, record] : registry.routes) {
    if (record.definitions.contains(owner)) routes.push_back(record.definitions.at(owner).route);
  }
  return routes;
}

bool forget_type(RouteRegistry& registry, const std::string& name, const std::string& type) {
  const auto found = registry.routes.find(name);
  if (found == registry.routes.end()) return false;
  if (auto announced = announced_types(found->second); announced.erase(type) > 0) {
    announce_types(found->second, announced);
    return true;
  }
  auto& definitions = found->second.definitions;
  auto removed = found->second.registered_types.erase(type);
  for (auto& [owner, definition] : definitions)
    removed += std::erase(definition.route.events, type);
  std::erase_if(definitions, [](const auto& each) { return each.second.route.events.empty(); });
  if (definitions.empty()) {
    erase_route(registry, name);
  } else if (!definitions.contains(found->second.owner)) {
    found->second.owner = definitions.begin()->first;
  }
  return removed > 0;
}

std::string place_of_subscriber(const RouteRegistry& registry, const Route& route) {
  return place_of(registry, registering_holder(registry, route));
}

// Other former names may be freed at any time, and their next user's jobs must not run here.
std::set<std::string> other_names_of(const RouteRegistry& registry, const Route& route) {
  const auto place = place_of_subscriber(registry, route);
  std::set<std::string> names{place};
  if (!route.renamed_from.empty() && !registry.routes.contains(route.renamed_from))
    names.insert(route.renamed_from);
  for (const auto& each : registry.transfers) {
    if (each.is<transfer::HandOver, transfer::LateHandOver>() && each.to.front() == place)
      names.insert(each.from);
  }
  // While another name is stored, a third one may succeed it.
  for (const auto* const holder :
       place != route.name ? holders_of(registry, place) : RouteHolders())
    names.insert(holder->route.name);
  names.erase(route.name);
  return names;
}

}  // namespace postrider::core
