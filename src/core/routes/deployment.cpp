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
constexpr std::chrono::minutes longest_deployment{15};

std::optional<RouteRefusal> refusal_of_route(const RouteRegistry& registry,
                                             const RouteHolder& own) {
  using enum RouteRefusal::Kind;
  const auto& name = own.route.name;
  const auto place = place_of(registry, own);
  const auto* const record = find_in_force(registry, place);
  if (record == nullptr || !record->registered_by.empty()) return std::nullopt;
  if (own.is_from_flag && !record->is_from_flag && record->presence != Presence::unknown &&
      !has_target_of(own, *record))
    return RouteRefusal{not_from_flag, place};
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

/// Returns the oldest holder that differs from the oldest of all, or null.
const RouteHolder* first_dissenter(const RouteHolders& holders,
                                   bool (*agree)(const Route&, const Route&)) {
  const auto found = std::find_if(holders.rbegin(), holders.rend(), [&](const RouteHolder* each) {
    return !agree(each->route, holders.back()->route);
  });
  return found == holders.rend() ? nullptr : *found;
}

void add_conflicts_of_holders(const std::string& name, const RouteHolders& holders,
                              std::vector<NameConflict>& conflicts) {
  using enum NameConflict::Kind;
  const auto have_one_name = [](const Route& one, const Route& other) {
    return one.name == other.name;
  };
  const auto have_one_queue = [](const Route& one, const Route& other) {
    return !is_subscriber(one) || !is_subscriber(other) || one.job->queue == other.job->queue;
  };
  if (const auto* const first = first_dissenter(holders, have_one_name)) {
    const auto& other = (first->route.name == name ? holders.back() : first)->route.name;
    const auto declares_it = [&](const RouteHolder* each) {
      return each->route.renamed_from == name || each->route.renamed_from == other;
    };
    conflicts.push_back({two_names, name, "", "", other, first->started_at,
                         std::ranges::any_of(holders, declares_it)});
  }
  if (const auto* const first = first_dissenter(holders, have_one_queue))
    conflicts.push_back({two_queues, name, "", "", "", first->started_at, true});
  if (const auto* const first = first_dissenter(holders, have_same_filter))
    conflicts.push_back({two_filters, name, "", "", "", first->started_at, true});
}

/// Returns since when a running process has been retiring each name.
std::map<std::string, Timestamp> running_retirements(const RouteRegistry& registry) {
  std::map<std::string, Timestamp> retired;
  for (const auto& each : registry.holders) {
    if (!is_running(registry, each)) continue;
    for (const auto& name : each.retires) {
      auto& since = retired.try_emplace(name, each.started_at).first->second;
      since = std::min(since, each.started_at);
    }
  }
  return retired;
}

bool may_take_one_event(const Route& one, const Route& other) {
  const auto has_type_of = [](const Route& route, const Route& patterns) {
    return std::ranges::any_of(patterns.events,
                               [&](const std::string& type) { return matches(route, type); });
  };
  const auto may_agree = [](const auto& first, const auto& second) {
    return first.empty() || second.empty() || first == second;
  };
  return (has_type_of(one, other) || has_type_of(other, one)) &&
         may_agree(one.aggregate_types, other.aggregate_types) &&
         may_agree(one.match_headers, other.match_headers);
}

std::optional<Timestamp> taking_turns_since(const RouteRegistry& registry,
                                            const RouteRecord& record) {
  auto turns = record.turns;
  std::erase_if(turns,
                [&](const auto& each) { return each.at < registry.now - turns_remembered_for; });
  if (turns.empty() || turns.back().at < registry.now - turns_reported_for) return std::nullopt;
  std::set<std::string> targets{target_of(record)};
  auto next = target_of(record);
  for (auto each = turns.rbegin(); each != turns.rend(); ++each) {
    // A series of new secrets at one address is no return to an earlier target.
    const auto address = without_variant(each->target);
    targets.insert(address == next ? each->target : address);
    next = address;
  }
  const auto returns = turns.size() + 1 - targets.size();
  return returns > most_returns ? std::optional(turns.front().at) : std::nullopt;
}

}  // namespace

std::optional<RouteRefusal> refusal_of(const RouteRegistry& registry,
                                       const std::vector<RouteHolder>& own) {
  auto stored = registry.routes.size();
  for (const auto& each : own) {
    if (auto refusal = refusal_of_route(registry, each)) return refusal;
    if (!registry.routes.contains(place_of(registry, each)) && ++stored > max_stored_routes)
      return RouteRefusal{RouteRefusal::Kind::too_many, each.route.name};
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

std::vector<NameConflict> disagreements(const RouteRegistry& registry) {
  using enum NameConflict::Kind;
  std::vector<NameConflict> conflicts;
  auto all_holders = holders_by_route(registry);
  const auto retired = running_retirements(registry);
  for (const auto& name : route_names(registry)) {
    const auto& record = registry.routes.at(name);
    const auto& holders = all_holders[name];
    if (auto of_owners = conflict_of_owners(record)) conflicts.push_back(*std::move(of_owners));
    if (const auto since = together_since(record, holders))
      conflicts.push_back({.kind = running_together, .route = name, .since = *since});
    add_conflicts_of_holders(name, holders, conflicts);
    if (retired.contains(name) && !holders.empty()) {
      const auto since = std::max(retired.at(name), holders.back()->started_at);
      conflicts.push_back({retired_in_use, name, "", "", "", since, true});
    }
    if (const auto since = taking_turns_since(registry, record))
      conflicts.push_back({.kind = taking_turns, .route = name, .since = *since});
  }
  return conflicts;
}

std::vector<NameConflict> name_conflicts(const RouteRegistry& registry, milliseconds grace) {
  std::vector<NameConflict> lasting;
  for (auto& each : disagreements(registry)) {
    const milliseconds patience = each.may_be_deployment ? longest_deployment : grace;
    const bool is_stored = !each.owner.empty() || each.kind == NameConflict::Kind::taking_turns;
    if ((is_stored || each.since + patience <= registry.now) &&
        (lasting.empty() || lasting.back().route != each.route))
      lasting.push_back(std::move(each));
  }
  return lasting;
}

std::map<std::string, std::string> twin_job_routes(const RouteRegistry& registry) {
  std::map<std::string, std::vector<const RouteRecord*>> by_job;
  for (const auto& [name, record] : registry.routes) {
    if (record.route().job && record.presence != Presence::of_handlers)
      by_job[record.route().job->job].push_back(&record);
  }
  std::map<std::string, std::string> twins;
  for (const auto& [job, records] : by_job) {
    for (const auto* const one : records) {
      const auto twin = std::ranges::find_if(records, [&](const RouteRecord* other) {
        return (one->owner != other->owner ||
                one->route().job->queue != other->route().job->queue) &&
               may_take_one_event(one->route(), other->route());
      });
      if (twin != records.end()) twins[one->name()] = (*twin)->name();
    }
  }
  return twins;
}

}  // namespace postrider::core
