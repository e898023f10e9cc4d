#include "core/routes/places.hpp"

#include <algorithm>
#include <chrono>
#include <tuple>

#include "values/subscriber.hpp"

namespace postrider::core {
namespace {

/// A term that ends later than this was written before the clock was set back.
constexpr std::chrono::hours longest_holder_term{2};

/// A subscriber's versions are one consumer under any name, so their filters are always united.
std::string target_of_jobs(const Route& route) {
  return is_subscriber(route) ? "(subscriber)" : route.job->job;
}

bool process_has(const RouteRegistry& registry, const std::string& process,
                 const std::string& name) {
  return std::ranges::any_of(registry.holders, [&](const RouteHolder& each) {
    return each.process == process && each.route.name == name;
  });
}

/// Tells a rollback from another route that only uses a name which has become free.
bool is_former_version(const RouteRegistry& registry, const RouteHolder& holder,
                       const std::string& name, const RouteState& state) {
  const auto former = state.former_names.find(holder.route.name);
  const bool has_common_origin = state.former_names.contains(holder.route.renamed_from);
  if (former == state.former_names.end() && !has_common_origin) return false;
  const auto current = find_in_force(registry, name);
  if (!current || process_has(registry, holder.process, name)) return false;
  return has_common_origin || former->second == target_of(holder) ||
         has_target_of(holder, *current);
}

std::optional<std::string> stored_name_of(const RouteRegistry& registry,
                                          const RouteHolder& holder) {
  const auto& route = holder.route;
  if (is_stored_route(registry.stored, route.name)) return route.name;
  if (find_in_force(registry, route.renamed_from)) return route.renamed_from;
  // A name is not free before its work has left, or a new route's events would leave with it.
  for (const auto& each : registry.transfers) {
    if (each.kind == Transfer::Kind::hand_over && each.from == route.name &&
        registry.states.contains(each.to.front()))
      return each.to.front();
  }
  for (const auto& [name, state] : registry.states) {
    if (is_former_version(registry, holder, name, state)) return name;
  }
  return std::nullopt;
}

}  // namespace

std::string target_of(const RouteHolder& holder) {
  return holder.route.job ? target_of_jobs(holder.route) : holder.destination;
}

std::string target_of(const RouteGroup& group, const Route& route) {
  if (route.job) return target_of_jobs(route);
  const auto digest = group.destinations.find(route.name);
  return digest == group.destinations.end() ? std::string() : digest->second;
}

bool may_be_one_destination(const std::string& digest, const std::string& other) {
  return digest == other || digest.empty() || other.empty() || digest.starts_with(other + '.') ||
         other.starts_with(digest + '.');
}

bool has_target_of(const RouteHolder& holder, const RouteInForce& current) {
  if (holder.route.job) return current.route.job && target_of(holder) == current.target;
  return !current.route.job && may_be_one_destination(holder.destination, current.target);
}

std::string side_place(const std::string& route, const std::string& target) {
  constexpr std::size_t longest_target = 128;  // The tables take names of up to 255 bytes.
  return route + side_place_mark + target.substr(0, longest_target);
}

std::string suspended_place(const std::string& route, const std::string& target) {
  return side_place(side_place(route, "suspended"), target);
}

bool is_suspended_place(const std::string& place) {
  return place.find(suspended_place("", "")) != std::string::npos;
}

bool feeds_handlers(const StoredRoutes& stored, const std::string& name) {
  return std::ranges::any_of(stored, [&](const auto& each) {
    return each.second.has_handlers() && has_route(each.second.routes, name);
  });
}

std::set<std::string> route_names(const StoredRoutes& stored) {
  std::set<std::string> names;
  for (const auto& [owner, group] : stored) {
    for (const auto& route : group.routes) {
      if (!feeds_handlers(stored, route.name)) names.insert(route.name);
    }
  }
  return names;
}

std::optional<RouteInForce> find_in_force(const RouteRegistry& registry, const std::string& name) {
  std::optional<RouteInForce> found;
  if (feeds_handlers(registry.stored, name)) return found;
  const auto state = registry.states.find(name);
  for (const auto& [owner, group] : registry.stored) {
    const auto route = std::ranges::find(group.routes, name, &Route::name);
    if (route == group.routes.end()) continue;
    if (!found || (state != registry.states.end() && state->second.owner == owner))
      found = {*route, owner, target_of(group, *route)};
  }
  return found;
}

std::vector<Route> definitions_in_force(const StoredRoutes& stored) {
  std::vector<Route> all;
  for (const auto& [owner, group] : stored) {
    for (const auto& some : {group.routes, versions_in_force(group)})
      all.insert(all.end(), some.begin(), some.end());
  }
  return all;
}

bool holds_lease(const RouteRegistry& registry, const std::string& process) {
  return registry.readers.contains(process) ||
         std::ranges::any_of(registry.route_leases,
                             [&](const auto& each) { return each.second == process; });
}

bool is_running(const RouteRegistry& registry, const RouteHolder& holder) {
  const bool is_in_term =
      holder.expires_at > registry.now && holder.expires_at <= registry.now + longest_holder_term;
  return !holder.has_ended && (is_in_term || holds_lease(registry, holder.process));
}

std::set<std::string> senders_of(const RouteRegistry& registry, const std::string& name) {
  const auto lease = registry.route_leases.find(name);
  if (lease == registry.route_leases.end()) return registry.readers;
  return lease->second.empty() ? std::set<std::string>() : std::set{lease->second};
}

bool has_older_sender(const RouteRegistry& registry, const std::string& name) {
  return std::ranges::any_of(senders_of(registry, name), [&](const std::string& process) {
    return std::ranges::count(registry.holders, process, &RouteHolder::process) == 0;
  });
}

bool has_running_relay(const RouteRegistry& registry) {
  return registry.has_older_relay || std::ranges::any_of(registry.holders, [&](const auto& each) {
           return each.owner != subscribers_owner && each.loops && is_running(registry, each);
         });
}

bool is_read_by_workers(const RouteRegistry& registry) {
  return std::ranges::all_of(registry.readers, [&](const std::string& process) {
    const auto holder = std::ranges::find(registry.holders, process, &RouteHolder::process);
    return holder != registry.holders.end() && holder->owner == subscribers_owner;
  });
}

std::string place_of(const RouteRegistry& registry, const RouteHolder& holder) {
  if (const auto name = stored_name_of(registry, holder)) return *name;
  // The former name may itself be waiting for its turn.
  for (const auto& each : registry.holders) {
    if (each.route.name != holder.route.renamed_from || !is_running(registry, each)) continue;
    if (const auto name = stored_name_of(registry, each)) return *name;
  }
  return holder.route.name;
}

RouteHolders holders_of(const RouteRegistry& registry, const std::string& name) {
  RouteHolders found;
  const auto state = registry.states.find(name);
  const bool was_renamed = state != registry.states.end() && !state->second.former_names.empty();
  for (const auto& holder : registry.holders) {
    const bool may_mean_it =
        was_renamed || holder.route.name == name || !holder.route.renamed_from.empty();
    if (may_mean_it && is_running(registry, holder) && place_of(registry, holder) == name)
      found.push_back(&holder);
  }
  std::ranges::sort(found, [](const RouteHolder* one, const RouteHolder* other) {
    return std::tie(one->started_at, one->process) > std::tie(other->started_at, other->process);
  });
  return found;
}

bool may_replace(const RouteRegistry& registry, const RouteHolder& holder,
                 const std::string& name) {
  const auto state = registry.states.find(name);
  return !holder.is_from_flag || !registry.knows_processes || state == registry.states.end() ||
         state->second.is_from_flag;
}

bool may_serve(const RouteRegistry& registry, const RouteHolder& holder) {
  const auto& name = holder.route.name;
  const auto current = find_in_force(registry, name);
  if (!current) return place_of(registry, holder) == name;
  if (has_target_of(holder, *current))
    return !is_subscriber(holder.route) || are_placed_alike(holder.route, current->route);
  if (holder.route.job || current->route.job || !may_replace(registry, holder, name)) return false;
  const auto agrees = [&](const Route& each) { return have_same_filter(each, holder.route); };
  // The backlog may have been chosen by an earlier filter.
  const auto state = registry.states.find(name);
  if (state != registry.states.end() &&
      !std::ranges::all_of(state->second.filters, agrees, &KnownFilter::route))
    return false;
  return std::ranges::all_of(holders_of(registry, name), agrees, &RouteHolder::route) &&
         std::ranges::all_of(definitions_in_force(registry.stored),
                             [&](const Route& each) { return each.name != name || agrees(each); });
}

bool is_in_transfer(const RouteRegistry& registry, const std::string& name) {
  const auto moves_it = [&](const Transfer& each) {
    return std::ranges::count(each.to, name) > 0 ||
           (each.from == name && each.kind != Transfer::Kind::offer);
  };
  const auto fills_it = [&](const auto& each) {
    return std::ranges::count(each.second.backfill.routes, name) > 0;
  };
  return std::ranges::any_of(registry.transfers, moves_it) ||
         std::ranges::any_of(registry.stored, fills_it);
}

bool is_absent(const RouteRegistry& registry, const std::string& place) {
  const auto state = registry.states.find(place);
  return state == registry.states.end() ? !is_stored_route(registry.stored, place)
                                        : state->second.is_absent;
}

}  // namespace postrider::core
