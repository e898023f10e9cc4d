#include "core/routes/deployment.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <set>
#include <utility>

#include "core/routes/places.hpp"
#include "values/subscriber.hpp"

namespace postrider::core {
namespace {

/// A rollback and a second deployment go back to a known destination twice.
constexpr std::size_t most_returns = 2;
/// These two cover relays that run once a day.
constexpr std::chrono::days turns_remembered_for{7};
constexpr std::chrono::hours turns_reported_for{25};

std::optional<RouteRefusal> refusal_of_route(const RouteRegistry& registry,
                                             const RouteHolder& own) {
  using enum RouteRefusal::Kind;
  const auto& name = own.route.name;
  if (!registry.knows_processes && find_in_force(registry, own.route.renamed_from) != nullptr)
    return RouteRefusal{needs_migration, own.route.renamed_from};
  const auto place = place_of(registry, own);
  const auto* const record = find_in_force(registry, place);
  if (record == nullptr) return std::nullopt;
  // Events that waited for a process are no reason, if one with the job route runs already.
  if (own.route.job && !record->route().job && registry.owed.contains(place) &&
      std::ranges::none_of(holders_of(registry, place),
                           [](const RouteHolder* each) { return each->route.job.has_value(); }))
    return RouteRefusal{still_owed, place};
  if (place == name && !record->definitions.contains(own.owner) &&
      !have_same_filter(own.route, record->route()))
    return RouteRefusal{other_filter, name, record->owner};
  return std::nullopt;
}

std::set<std::string> predecessors_of(const RouteRegistry& registry,
                                      const std::vector<RouteHolder>& own,
                                      const RoutePolicy& policy) {
  std::set<std::string> places(policy.retired.begin(), policy.retired.end());
  for (const auto& each : own)
    places.insert({place_of(registry, each), each.route.renamed_from});
  std::set<std::string> related;
  std::set<std::string> all;
  for (const auto& each : registry.holders) {
    if (each.owner != policy.owner) continue;
    all.insert(each.process);
    if (places.contains(place_of(registry, each))) related.insert(each.process);
  }
  return related.empty() ? all : related;
}

std::optional<NameConflict> conflict_of_owners(const RouteRecord& record) {
  using enum NameConflict::Kind;
  const auto& [first_owner, first] = *record.definitions.begin();
  for (const auto& [owner, each] : record.definitions) {
    if (!have_same_filter(first.route, each.route))
      return NameConflict{owners_filters, record.name(), owner, first_owner};
    if (each.route.job ? target_of(each) != target_of(first)
                       : !may_be_one_destination(target_of(each), target_of(first)))
      return NameConflict{owners_destinations, record.name(), owner, first_owner};
  }
  return std::nullopt;
}

std::optional<Timestamp> together_since(const RouteRecord& record, const RouteHolders& holders) {
  std::optional<Timestamp> in_force;
  std::optional<Timestamp> other;
  for (const auto* const each : holders)
    (has_target_of(*each, record) ? in_force : other) = each->started_at;
  return other ? std::max(in_force, other) : std::nullopt;
}

/// A deployment ends, but two services that use one name for their subscribers stay.
bool keeps_two_queues(const RouteRegistry& registry, const RouteHolders& holders) {
  constexpr std::chrono::minutes longest_deployment{15};
  std::set<std::string> queues;
  for (const auto* const each : holders) {
    if (is_subscriber(each->route) && each->started_at + longest_deployment <= registry.now)
      queues.insert(each->route.job->queue);
  }
  return queues.size() > 1;
}

std::optional<Timestamp> taking_turns_since(const RouteRegistry& registry,
                                            const RouteRecord& record) {
  auto turns = record.turns;
  std::erase_if(turns,
                [&](const auto& each) { return each.at < registry.now - turns_remembered_for; });
  if (turns.empty() || turns.back().at < registry.now - turns_reported_for) return std::nullopt;
  std::set<std::string> targets{target_of(record)};
  for (const auto& each : turns)
    targets.insert(each.target);
  const auto returns = turns.size() + 1 - targets.size();
  return returns > most_returns ? std::optional(turns.front().at) : std::nullopt;
}

}  // namespace

std::optional<RouteRefusal> refusal_of(const RouteRegistry& registry,
                                       const std::vector<RouteHolder>& own,
                                       const RoutePolicy& policy) {
  for (const auto& each : own) {
    if (auto refusal = refusal_of_route(registry, each)) return refusal;
  }
  for (const auto& name : policy.retired) {
    if (!registry.knows_processes && find_in_force(registry, name) != nullptr)
      return RouteRefusal{RouteRefusal::Kind::needs_migration, name};
  }
  return std::nullopt;
}

RouteChanges plan_deployment(RouteRegistry registry, std::vector<RouteHolder> own,
                             RoutePolicy policy) {
  std::erase_if(registry.holders, [&](const auto& each) { return !is_running(registry, each); });
  const auto predecessors = predecessors_of(registry, own, policy);
  std::erase_if(registry.holders,
                [&](const auto& each) { return predecessors.contains(each.process); });
  for (auto& each : own) {
    each.started_at = registry.now;
    registry.holders.push_back(std::move(each));
  }
  for (auto& each : registry.holders)
    each.expires_at = registry.now + policy.term;
  for (auto& [name, record] : registry.routes) {
    for (auto& [owner, definition] : record.definitions)
      definition.versions.clear();
  }
  registry.readers.clear();
  registry.route_leases.clear();
  registry.knows_processes = true;
  policy.counts_absences = false;

  RouteChanges changes;
  for (int rounds = 0; rounds < 3; ++rounds) {
    registry.transfers.clear();  // Some changes wait for the transfers of others.
    std::ranges::move(reconcile(registry, policy), std::back_inserter(changes));
  }
  std::erase_if(changes, [&](const RouteChange& each) {
    return each.kind == RouteChange::Kind::absent ||
           (each.kind == RouteChange::Kind::returned && !registry.owed.contains(each.route));
  });
  for (const auto& [name, record] : registry.routes) {
    if (record.is_absent() && record.definitions.contains(policy.owner))
      changes.push_back({RouteChange::Kind::absent, name});
  }
  return changes;
}

std::vector<NameConflict> name_conflicts(const RouteRegistry& registry, milliseconds grace) {
  using enum NameConflict::Kind;
  std::vector<NameConflict> conflicts;
  auto holders = holders_by_route(registry);
  for (const auto& name : route_names(registry)) {
    const auto& record = registry.routes.at(name);
    const auto together = together_since(record, holders[name]);
    if (auto of_owners = conflict_of_owners(record)) {
      conflicts.push_back(*std::move(of_owners));
    } else if (together && *together + grace <= registry.now) {
      conflicts.push_back({.kind = running_together, .route = name, .since = *together});
    } else if (keeps_two_queues(registry, holders[name])) {
      conflicts.push_back({.kind = two_queues, .route = name});
    } else if (const auto since = taking_turns_since(registry, record)) {
      conflicts.push_back({.kind = taking_turns, .route = name, .since = *since});
    }
  }
  return conflicts;
}

}  // namespace postrider::core
