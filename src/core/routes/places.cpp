#include "core/routes/places.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <tuple>
#include <utility>

#include "values/subscriber.hpp"

namespace postrider::core {
namespace {

/// A term that ends later than this was written before the clock was set back.
constexpr std::chrono::hours longest_holder_term{2};

std::string target_of_jobs(const Route& route) {
  return is_subscriber(route) ? subscribers_target : route.job->job;
}

bool process_has(const RouteRegistry& registry, const std::string& process,
                 const std::string& name) {
  return std::ranges::any_of(registry.holders, [&](const RouteHolder& each) {
    return each.process == process && each.route.name == name;
  });
}

/// Tells a rollback from another route that only uses a name which has become free.
bool is_former_version(const RouteRegistry& registry, const RouteHolder& holder,
                       const RouteRecord& record) {
  if (record.former_names.empty()) return false;
  const auto former = record.former_names.find(holder.route.name);
  const bool has_common_origin = record.former_names.contains(holder.route.renamed_from);
  if (former == record.former_names.end() && !has_common_origin) return false;
  if (process_has(registry, holder.process, record.name())) return false;
  return has_common_origin || former->second == target_of(holder) || has_target_of(holder, record);
}

std::optional<std::string> stored_name_of(const RouteRegistry& registry,
                                          const RouteHolder& holder) {
  const auto& route = holder.route;
  if (registry.routes.contains(route.name)) return route.name;
  if (find_in_force(registry, route.renamed_from) != nullptr) return route.renamed_from;
  // A name is not free before its work has left, or a new route's events would leave with it.
  for (const auto& each : registry.transfers) {
    if (each.from == route.name && each.is<transfer::HandOver, transfer::LateHandOver>() &&
        registry.routes.contains(each.to.front()))
      return each.to.front();
  }
  for (const auto& [name, record] : registry.routes) {
    if (is_former_version(registry, holder, record)) return name;
  }
  return std::nullopt;
}

}  // namespace

const RouteRecord* find_in_force(const RouteRegistry& registry, const std::string& name) {
  const auto found = registry.routes.find(name);
  if (found == registry.routes.end() || found->second.presence == Presence::of_handlers)
    return nullptr;
  return &found->second;
}

std::vector<std::string> route_names(const RouteRegistry& registry) {
  std::vector<std::string> names;
  for (const auto& [name, record] : registry.routes) {
    if (record.presence != Presence::of_handlers) names.push_back(name);
  }
  return names;
}

std::vector<const Route*> definitions_of(const RouteRecord& record) {
  std::vector<const Route*> all;
  for (const auto& [owner, definition] : record.definitions) {
    all.push_back(&definition.route);
    for (const auto& version : definition.versions)
      all.push_back(&version.route);
  }
  return all;
}

bool is_absent(const RouteRegistry& registry, const std::string& place) {
  const auto found = registry.routes.find(place);
  return found == registry.routes.end() || found->second.is_absent();
}

// An offer only copies, so it leaves its source alone.
bool is_in_transfer(const RouteRegistry& registry, const std::string& place) {
  return std::ranges::any_of(registry.transfers, [&](const Transfer& each) {
    return (each.from == place && !each.is<transfer::Offer>()) ||
           std::find(each.to.begin(), each.to.end(), place) != each.to.end();
  });
}

std::set<std::string> routes_in_transfer(const RouteRegistry& registry) {
  std::set<std::string> names;
  for (const auto& each : registry.transfers) {
    names.insert(each.to.begin(), each.to.end());
    if (!each.is<transfer::Offer>()) names.insert(each.from);
  }
  std::erase_if(names, [&](const std::string& name) { return !registry.routes.contains(name); });
  return names;
}

bool is_reserved_from(const RouteRecord& record) {
  return record.presence != Presence::of_handlers &&
         std::ranges::all_of(definitions_of(record),
                             [](const Route* each) { return needs_no_rows(*each); });
}

std::vector<StoredSubscriber> subscribers_of(const RouteRegistry& registry) {
  std::vector<StoredSubscriber> subscribers;
  for (const auto& [name, record] : registry.routes) {
    if (!is_reserved_from(record)) continue;
    auto& subscriber = subscribers.emplace_back(stored_subscriber_of(record.route()));
    subscriber.rebuilt_at = record.rebuilt_at;
    subscriber.history_at = record.history_at;
    subscriber.may_reserve = !record.is_absent() && !is_in_transfer(registry, name);
  }
  return subscribers;
}

std::string target_of(const RouteHolder& holder) {
  return holder.route.job ? target_of_jobs(holder.route) : without_variant(holder.destination);
}

std::string target_of(const RouteDefinition& definition) {
  return definition.route.job ? target_of_jobs(definition.route)
                              : without_variant(definition.destination);
}

std::string target_of(const RouteRecord& record) {
  return target_of(record.definitions.at(record.owner));
}

bool may_be_one_destination(const std::string& digest, const std::string& other) {
  return digest == other || digest.empty() || other.empty() || digest.starts_with(other + '.') ||
         other.starts_with(digest + '.');
}

std::string whole_target_of(const RouteRecord& record) {
  return record.route().job ? target_of(record) : digest_of(record);
}

bool are_other_variants(const std::string& digest, const std::string& other) {
  const auto one = digest.find(variant_mark);
  const auto two = other.find(variant_mark);
  return one != std::string::npos && two != std::string::npos &&
         digest.substr(one) != other.substr(two);
}

const std::string& digest_of(const RouteRecord& record) {
  return record.definitions.at(record.owner).destination;
}

bool has_target_of(const RouteHolder& holder, const RouteRecord& record) {
  if (holder.route.job) return record.route().job && target_of(holder) == target_of(record);
  if (record.route().job || !may_be_one_destination(target_of(holder), target_of(record)))
    return false;
  const auto agrees = [&](const Route* each) { return have_same_filter(*each, holder.route); };
  return !are_other_variants(holder.destination, digest_of(record)) ||
         std::ranges::all_of(definitions_of(record), agrees);
}

bool has_always_had_filter(const RouteRecord& record, const Route& route) {
  return std::ranges::all_of(
      record.filters, [&](const KnownFilter& each) { return have_same_filter(each.route, route); });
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
    return std::ranges::find(registry.holders, process, &RouteHolder::process) ==
           registry.holders.end();
  });
}

bool has_running_relay(const RouteRegistry& registry) {
  return std::ranges::any_of(registry.holders, [&](const auto& each) {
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

std::map<std::string, RouteHolders> holders_by_route(const RouteRegistry& registry) {
  std::map<std::string, RouteHolders> found;
  for (const auto& holder : registry.holders) {
    if (is_running(registry, holder)) found[place_of(registry, holder)].push_back(&holder);
  }
  for (auto& [name, holders] : found) {
    std::ranges::sort(holders, [](const RouteHolder* one, const RouteHolder* other) {
      return std::tie(one->started_at, one->process) > std::tie(other->started_at, other->process);
    });
  }
  return found;
}

RouteHolders holders_of(const RouteRegistry& registry, const std::string& name) {
  return std::move(holders_by_route(registry)[name]);
}

bool may_serve(const RouteRegistry& registry, const RouteHolder& holder) {
  const auto& name = holder.route.name;
  const auto* const record = find_in_force(registry, name);
  if (record == nullptr) return place_of(registry, holder) == name;
  if (has_target_of(holder, *record))
    return !is_subscriber(holder.route) || are_placed_alike(holder.route, record->route());
  if (holder.route.job || record->route().job) return false;
  const auto agrees = [&](const Route& each) { return have_same_filter(each, holder.route); };
  return std::ranges::all_of(definitions_of(*record), [&](auto* each) { return agrees(*each); }) &&
         std::ranges::all_of(holders_of(registry, name), agrees, &RouteHolder::route);
}

}  // namespace postrider::core
