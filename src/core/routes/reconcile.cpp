#include "core/routes/reconcile.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "core/routes/places.hpp"
#include "core/routes/succession.hpp"
#include "core/routes/transfers.hpp"
#include "values/subscriber.hpp"

namespace postrider::core {
namespace {

/// A pause in which no relay ran counts only this much, so that no route lapses after a long outage
/// or a restore merely because another relay starts first.
constexpr milliseconds max_counted_pause = std::chrono::hours(1);
constexpr milliseconds longest_route_interval = std::chrono::minutes(5);
/// A version that ends later than this was written before the clock was set back.
constexpr milliseconds longest_version_term = std::chrono::hours(2);
constexpr std::size_t max_forgotten_filters = 64;
/// A chain of renames takes a pass for each.
constexpr int max_passes = 16;

Transfer retirement_after(const std::string& name, std::int64_t kept_up_to, Unrouted unrouted) {
  return {transfer::Retire{kept_up_to, unrouted}, name, {}, kept_up_to};
}

/// Tells whether a filter counts as in force, although no definition has it any more.
bool is_outdated(const RouteRecord& record, const KnownFilter& filter) {
  return filter.last_seq == highest_seq && !is_in_force(record, filter);
}

/// One pass over the registry. Each step builds on the ones before it.
class Reconciler {
 public:
  Reconciler(RouteRegistry& registry, const RoutePolicy& policy)
      : registry_(registry), policy_(policy) {}

  RouteChanges run() {
    note_filters_in_force();
    follow_stored_routes();
    end_holders();
    for (const auto& holder : registry_.holders)
      drop_superseded_name(holder);
    add_routes();
    for_each_route(&Reconciler::follow_holders);
    for_each_route(&Reconciler::follow_presence);
    for (const auto& [name, target] : left_targets_)
      offer_to_former_target(name, target);
    offer_held_events();  // Offers come first, because the next two steps drop events.
    for_each_route(&Reconciler::take_former_places);
    for_each_route(&Reconciler::retire_if_asked);
    end_former_filters();
    for_each_route(&Reconciler::apply_filter_to_backlog);
    in_transfer_ = routes_in_transfer(registry_);
    for_each_route(&Reconciler::instruct_readers);
    return std::move(changes_);
  }

 private:
  /// A step may rename or erase routes, and so change which route a later holder means.
  void for_each_route(void (Reconciler::*step)(RouteRecord&, const RouteHolders&)) {
    auto all_holders = holders_by_route(registry_);
    for (const auto& name : route_names(registry_)) {
      auto& holders = all_holders[name];
      std::erase_if(holders, [&](const auto* each) { return place_of(registry_, *each) != name; });
      if (const auto found = registry_.routes.find(name); found != registry_.routes.end())
        (this->*step)(found->second, holders);
    }
  }

  void note_filters_in_force() {
    for (const auto& [name, record] : registry_.routes) {
      for (const auto* const each : definitions_of(record))
        before_[name].push_back(*each);
    }
  }

  // Version 0.5.0 has stored its routes without states.
  void follow_stored_routes() {
    auto holders = holders_by_route(registry_);
    for (const auto& name : route_names(registry_)) {
      auto& record = registry_.routes.at(name);
      if (record.presence != Presence::unknown) continue;
      begin_record(record);
      remember_filter(record, record.route());
      record.is_from_flag = std::ranges::any_of(holders[name], [&](const RouteHolder* each) {
        return each->is_from_flag && has_target_of(*each, record);
      });
    }
  }

  void begin_record(RouteRecord& record) {
    record.presence = Presence::present;
    record.missed_up_to = registry_.owed;
    inherit_backlog(registry_, record, record.name());
  }

  void end_holders() {
    for (auto& each : registry_.routes) {
      for (auto& [owner, definition] : each.second.definitions) {
        std::erase_if(definition.versions,
                      [&](const RouteVersion& version) { return has_ended(each.second, version); });
      }
    }
    for (const auto& each : registry_.holders) {
      if (is_running(registry_, each)) continue;
      auto& is_clean = stopped_cleanly_.try_emplace(place_of(registry_, each), true).first->second;
      is_clean &= each.has_ended && each.loops;
    }
    // While its leases last, a process without rows would be taken for a bare `Relay`.
    std::erase_if(registry_.holders, [&](const RouteHolder& each) {
      return !is_running(registry_, each) && !holds_lease(registry_, each.process);
    });
  }

  [[nodiscard]] bool has_ended(const RouteRecord& record, const RouteVersion& version) const {
    const auto now = std::chrono::floor<milliseconds>(registry_.now.time_since_epoch());
    const milliseconds until(version.until_ms);
    if (until > now + longest_version_term) return true;
    bool had_holder = false;
    for (const auto& each : registry_.holders) {
      if (place_of(registry_, each) != record.name() || !has_target_of(each, record) ||
          !are_stored_alike(version_of(record, each.route), version.route))
        continue;
      if (is_running(registry_, each)) return false;
      had_holder = true;
    }
    return had_holder || until <= now;
  }

  // A name that comes back as a rename has been owed the same events as its predecessor, which has
  // worked on them meanwhile. Without those, this is an ordinary rename.
  void drop_superseded_name(const RouteHolder& holder) {
    const auto& name = holder.route.name;
    const auto& former = holder.route.renamed_from;
    const auto* const own = find_in_force(registry_, name);
    const auto* const other = find_in_force(registry_, former);
    if (own == nullptr || other == nullptr) return;
    const bool has_left_first =
        own->is_absent() &&
        (!other->is_absent() || other->absent_after_seq > own->absent_after_seq);
    if (!has_left_first || own->former_names.contains(former) || !is_running(registry_, holder) ||
        is_in_transfer(registry_, name) || is_in_transfer(registry_, former))
      return;
    const auto says_so = [&](const RouteHolder* each) {
      return each->route.renamed_from == former;
    };
    if (!has_always_had_filter(*own, holder.route) ||
        !has_always_had_filter(*other, holder.route) ||
        !std::ranges::all_of(holders_of(registry_, name), says_so))
      return;
    const auto missed = other->missed_up_to.contains(name) ? other->missed_up_to.at(name) : 0;
    registry_.transfers.push_back(retirement_after(name, missed, Unrouted::hold));
    forget_route(registry_, name);
  }

  void add_routes() {
    // Of two versions that start together, the one with the former name comes first.
    for (const bool is_renamed : {false, true}) {
      for (const auto& holder : registry_.holders) {
        if (holder.route.renamed_from.empty() == is_renamed || !is_running(registry_, holder))
          continue;
        const auto stored = registry_.routes.find(place_of(registry_, holder));
        if (stored == registry_.routes.end()) {
          add_route(holder);
        } else if (!stored->second.registered_by.empty() && stored->first == holder.route.name) {
          define_registered_route(stored->second, holder);
        }
      }
    }
  }

  // A registration knows neither the destination nor the service.
  void define_registered_route(RouteRecord& record, const RouteHolder& holder) {
    record.registered_by.clear();
    record.definitions = {{holder.owner, {holder.route, holder.destination}}};
    record.owner = holder.owner;
    claim_target(record, holder);
  }

  void claim_target(RouteRecord& record, const RouteHolder& holder) {
    // A service that has taken turns under another's name now has its own.
    const auto is_own = [target = target_of(holder)](const DestinationTurn& each) {
      return without_variant(each.target) == target;
    };
    for (auto& [other_name, other] : registry_.routes) {
      if (std::ranges::any_of(other.turns, is_own)) other.turns.clear();
    }
    record.is_from_flag = holder.is_from_flag;
    collect_side_places(registry_, record, true);
    changes_.push_back({RouteChange::Kind::added, record.name()});
  }

  void add_route(const RouteHolder& holder) {
    const auto& name = holder.route.name;
    auto& record = store_route(registry_, holder.owner, holder.route, holder.destination);
    begin_record(record);
    claim_target(record, holder);
    // Only a route that has been forgotten has filters already. Its queue may have been another.
    if (is_subscriber(holder.route) && !record.filters.empty())
      registry_.transfers.push_back(job_move_of(name));
    bool is_reused = false;
    for (auto& [other_name, other] : registry_.routes)
      is_reused |= other.freed_names.erase(name) > 0;
    if (is_reused) record.rebuilt_at = registry_.now;
    if (holder.starts_from_beginning && registry_.last_seq > 0) {
      using enum transfer::Backfill::Purpose;
      begin_backfill(registry_, name, {registry_.last_seq, is_reused ? fresh_start : start});
    }
    added_.insert(name);
  }

  void follow_holders(RouteRecord& record, const RouteHolders& holders) {
    leave_former_owners(record, holders);
    if (holders.empty()) {
      record.definitions.at(record.owner).route = version_of(record, record.route());
      return;
    }
    const auto target = whole_target_of(record);
    const auto known = std::ssize(changes_);
    Succession(registry_, record.name(), holders, changes_).follow_holders(policy_.term);
    for (auto each = changes_.begin() + known; each != changes_.end(); ++each) {
      if (each->kind == RouteChange::Kind::redirected) left_targets_[each->route] = target;
    }
  }

  // A route that has moved to another service keeps its place there.
  void leave_former_owners(RouteRecord& record, const RouteHolders& holders) const {
    auto& definitions = record.definitions;
    for (auto each = definitions.begin(); each != definitions.end() && definitions.size() > 1;) {
      const auto is_service = [&](const RouteHolder& holder) {
        return holder.owner == each->first && holder.loops && is_running(registry_, holder);
      };
      const bool has_left = std::ranges::any_of(registry_.holders, is_service) &&
                            std::ranges::count(holders, each->first, &RouteHolder::owner) == 0;
      each = has_left ? definitions.erase(each) : std::next(each);
    }
    if (!definitions.contains(record.owner)) record.owner = definitions.begin()->first;
  }

  void follow_presence(RouteRecord& record, const RouteHolders& holders) {
    if (!holders.empty()) {
      record.never_lapses = holders.front()->never_lapses;
      record.is_from_flag &= std::ranges::all_of(holders, &RouteHolder::is_from_flag);
    }
    // Only a lease says that an older sender has the route, which is too little to make jobs again.
    const bool has_process = !holders.empty() || (has_older_sender(registry_, record.name()) &&
                                                  !(record.is_absent() && record.route().job));
    if (has_process || record.unheld_since == Timestamp())
      record.unheld_since = has_process ? Timestamp() : registry_.now;
    const auto without_process = [&] {
      return may_be_restarting(record) ? Presence::restarting : Presence::absent;
    };
    set_presence(record, has_process ? Presence::present : without_process());
    if (has_process) record.absence.reset();
    if (record.is_absent() && policy_.counts_absences &&
        (record.owner == policy_.owner || record.route().job))
      count_absence(record);
  }

  // An absence and its end each make the relay that reads repeat its messages in flight. So a
  // subscriber gets a term to come back, as after a crash, unless a process waits for its end.
  [[nodiscard]] bool may_be_restarting(const RouteRecord& record) const {
    const auto& name = record.name();
    const auto stop = stopped_cleanly_.find(name);
    const bool has_just_stopped = record.presence == Presence::present &&
                                  stop != stopped_cleanly_.end() && stop->second &&
                                  !is_read_by_workers(registry_);
    return is_subscriber(record.route()) &&
           (has_just_stopped || record.presence == Presence::restarting) &&
           std::chrono::abs(registry_.now - record.unheld_since) < policy_.term &&
           std::ranges::count(policy_.retired, name) == 0 && !is_wanted(name) &&
           !is_rolled_back(record);
  }

  /// Tells whether the job route runs which the subscriber was to replace, but had never met.
  [[nodiscard]] bool is_rolled_back(const RouteRecord& subscriber) const {
    return std::ranges::any_of(registry_.holders, [&](const RouteHolder& each) {
      return each.route.job && !is_subscriber(each.route) && is_running(registry_, each) &&
             subscriber.former_names.contains(subscriber_route_name(each.route.name));
    });
  }

  /// Tells whether a running process has the name, or is to take over from it.
  [[nodiscard]] bool is_wanted(const std::string& name) const {
    return std::ranges::any_of(registry_.holders, [&](const RouteHolder& each) {
      return (each.route.name == name || each.route.renamed_from == name) &&
             is_running(registry_, each);
    });
  }

  void set_presence(RouteRecord& record, Presence presence) {
    const auto former = std::exchange(record.presence, presence);
    if (former == Presence::present && presence != former)
      record.absent_after_seq = std::min(registry_.last_seq, policy_.read_up_to);
    if (record.is_absent() == (former == Presence::absent)) return;
    changes_.push_back(
        {record.is_absent() ? RouteChange::Kind::absent : RouteChange::Kind::returned,
         record.name()});
    const auto has_gone = [&](const KnownFilter& each) { return is_outdated(record, each); };
    if (record.is_absent()) {
      record.held_after_seq = last_routed_to(record.name());
    } else if (std::ranges::any_of(record.filters, has_gone)) {
      returned_changed_.insert(record.name());
    }
  }

  /// Returns a bound on the route's backlog, with what is on its way there.
  [[nodiscard]] std::int64_t last_routed_to(const std::string& name) const {
    if (is_in_transfer(registry_, name)) return last_routed_in_backlogs();
    return registry_.owed.contains(name) ? registry_.owed.at(name) : 0;
  }

  void count_absence(RouteRecord& record) const {
    const auto absence = record.absence.value_or(Absence{{}, registry_.now});
    const auto pause = std::chrono::floor<milliseconds>(registry_.now - absence.counted_at);
    const auto length = absence.length + std::clamp(pause, milliseconds(0), max_counted_pause);
    const bool is_due = std::chrono::abs(pause) >= policy_.interval() / 2;
    record.absence = is_due ? Absence{length, registry_.now} : absence;
  }

  /// Tells whether the route has had this filter when the pass began, under any name.
  [[nodiscard]] bool was_in_force(const RouteRecord& record, const Route& route) const {
    const auto had_it = [&](const std::string& name) {
      const auto is_it = [&](const Route& each) { return have_same_filter(each, route); };
      return before_.contains(name) && std::ranges::any_of(before_.at(name), is_it);
    };
    const auto had_it_formerly = [&](const auto& former) { return had_it(former.first); };
    return !record.filters.empty() &&
           (had_it(record.name()) || std::ranges::any_of(record.former_names, had_it_formerly));
  }

  /// Tells whether what the route has got may have gone to another target than its present one.
  [[nodiscard]] bool has_sent_elsewhere(const RouteRecord& record) const {
    return std::ranges::any_of(record.turns, [&](const DestinationTurn& each) {
      return without_variant(each.target) != target_of(record) ||
             left_targets_.contains(record.name());
    });
  }

  // The backlog follows its route, but the former target has asked for it too, and may still run.
  void offer_to_former_target(const std::string& name, const std::string& whole_target) {
    const auto target = without_variant(whole_target);
    const auto* const own = find_in_force(registry_, name);
    if (own == nullptr || is_subscriber(own->route()) || target == subscribers_target ||
        (!registry_.owed.contains(name) && !is_in_transfer(registry_, name)))
      return;
    transfer::Offer offer{registry_.last_seq, {{own->route()}}};
    offer.former_filters.front().route.name = side_place(name, target);
    std::vector<std::string> takers;
    for (const auto& [other_name, other] : registry_.routes) {
      if (other_name == name || other.presence != Presence::present || target_of(other) != target ||
          are_other_variants(digest_of(other), whole_target))
        continue;
      takers.push_back(other_name);
      if (has_sent_elsewhere(other)) continue;
      for (const auto& filter : other.filters)
        offer.former_filters.emplace_back(filter).route.name = other_name;
    }
    if (!takers.empty()) registry_.transfers.push_back({offer, name, takers});
  }

  void offer_held_events() {
    transfer::Offer offer;
    std::vector<std::string> takers;
    for (const auto& name : route_names(registry_)) {
      auto& record = registry_.routes.at(name);
      const auto routes = definitions_of(record);
      const auto is_known = [&](const Route* each) { return was_in_force(record, *each); };
      if (!std::ranges::all_of(routes, is_known)) {
        takers.push_back(name);
        // The filters that a new route has inherited are named as when they were forgotten.
        const bool is_new = added_.contains(name);
        const auto named = is_new ? side_place(name, target_of(record)) : name;
        for (const auto& filter : record.filters)
          offer.former_filters.emplace_back(filter).route.name = named;
        if (!is_new) collect_side_places(registry_, record, false);
      }
      for (const auto* const each : routes)
        remember_filter(record, *each);
    }
    if (!takers.empty()) queue_offers(std::move(offer), takers);
  }

  void queue_offers(transfer::Offer offer, const std::vector<std::string>& takers) {
    auto& transfers = registry_.transfers;
    for (const auto& owed : registry_.owed) {
      const auto& place = owed.first;
      const bool has_left_some = returned_changed_.contains(place) && takers.size() > 1;
      if ((!is_absent(registry_, place) && !has_left_some) || place == held_place) continue;
      const auto* const record = find_in_force(registry_, place);
      offer.last_seq = owed.second;
      offer.wanted_up_to = record != nullptr
                               ? std::min(record->held_after_seq, record->absent_after_seq)
                               : unattended_after(registry_, place);
      if (offer.wanted_up_to >= offer.last_seq) continue;
      const auto empties_it = [&](const Transfer& each) {
        return each.from == place && each.may_drop_events();
      };
      transfers.insert(std::ranges::find_if(transfers, empties_it), {offer, place, takers});
    }
    // A retirement or a late rename may still add to the held events, so they come last.
    if (registry_.owed.contains(held_place) ||
        std::ranges::any_of(transfers, &Transfer::may_drop_events))
      transfers.push_back({transfer::Offer{}, held_place, takers});
  }

  void take_former_places(RouteRecord& record, const RouteHolders& holders) {
    if (!holders.empty())
      Succession(registry_, record.name(), holders, changes_).take_former_places(policy_.unrouted);
  }

  // A rollback registers a retired subscriber again while the workers that retire it still run.
  [[nodiscard]] bool is_being_restored(const RouteRecord& record) const {
    return std::ranges::is_permutation(record.registered_types, record.route().events) &&
           std::ranges::any_of(registry_.holders, [&](const RouteHolder& each) {
             return each.owner == subscribers_owner && each.started_at < record.unheld_since &&
                    is_running(registry_, each);
           });
  }

  void retire_if_asked(RouteRecord& record, const RouteHolders& /*holders*/) {
    // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): it outlives the record.
    const auto name = record.name();
    const bool is_listed =
        std::ranges::contains(policy_.retired, name) ||
        (!record.registered_by.empty() && std::ranges::contains(policy_.withdrawn, name));
    const bool lapses = policy_.lapse_after.count() > 0 && !record.never_lapses &&
                        record.owner == policy_.owner && record.absence &&
                        record.absence->length >= policy_.lapse_after;
    if (!record.is_absent() || (!is_listed && !lapses) || is_in_transfer(registry_, name)) return;
    // Its older backlog includes the events that no relay has read yet.
    if (registry_.first_unread_seq <= record.absent_after_seq) return;
    if (is_wanted(name) || is_being_restored(record)) return;
    if (registry_.owed.contains(name)) {
      registry_.transfers.push_back(retirement_of(registry_, name, policy_.unrouted));
      // A subscriber's earlier events become jobs, which its handler can still finish.
      if (is_subscriber(record.route()))
        registry_.transfers.push_back({transfer::MakeJobs{record.route()}, name});
    }
    forget_route(registry_, name);
    changes_.push_back({is_listed ? RouteChange::Kind::retired : RouteChange::Kind::lapsed, name});
  }

  // If such a filter returns, it is offered the events that have been routed in between.
  void end_former_filters() {
    const auto last_seq = last_routed_in_backlogs();
    for (auto& [name, record] : registry_.routes) {
      for (auto& filter : record.filters) {
        if (is_outdated(record, filter)) filter.last_seq = last_seq;
      }
    }
  }

  // A subscriber's worker checks the type of each job. A route without a target sends nothing yet.
  void apply_filter_to_backlog(RouteRecord& record, const RouteHolders& /*holders*/) {
    if (!is_subscriber(record.route()) && !target_of(record).empty())
      set_aside_excluded(registry_, record, whole_target_of(record));
  }

  /// Returns a bound on the routed events that any backlog has.
  [[nodiscard]] std::int64_t last_routed_in_backlogs() const {
    std::int64_t last = 0;
    for (const auto& [place, last_seq] : registry_.owed)
      last = std::max(last, last_seq);
    return last;
  }

  /// Sets what the readers do with the route's events, besides sending them.
  void instruct_readers(RouteRecord& record, const RouteHolders& holders) {
    const auto& name = record.name();
    const auto announced = announced_types(record);
    announce_types(record, {});
    if (!holders.empty()) {
      Succession(registry_, name, holders, changes_).set_side_routes();
    } else {
      record.side_routes.clear();
    }
    announce_types(record, announced);
    // A single pass makes the jobs that are owed, and so need not interrupt the readers twice.
    const bool has_only_passes =
        !holders.empty() && std::ranges::none_of(holders, &RouteHolder::loops);
    record.owes_jobs = record.is_absent() || has_only_passes || registry_.owed.contains(name) ||
                       in_transfer_.contains(name) || is_reserved_from(record);
  }

  RouteRegistry& registry_;
  const RoutePolicy& policy_;
  std::map<std::string, std::vector<Route>> before_;
  std::map<std::string, bool> stopped_cleanly_;  ///< for each route of a process that has gone
  std::set<std::string> added_;
  std::map<std::string, std::string> left_targets_;  ///< for each route that has been redirected
  std::set<std::string> returned_changed_;           ///< These have come back with another filter.
  std::set<std::string> in_transfer_;
  RouteChanges changes_;
};

}  // namespace

milliseconds RoutePolicy::interval() const {
  return lapse_after.count() == 0 ? longest_route_interval
                                  : std::min(longest_route_interval, lapse_after / 4);
}

// One change can allow another, as when a rename frees a name.
RouteChanges reconcile(RouteRegistry& registry, const RoutePolicy& policy) {
  RouteChanges changes;
  for (int passes = 0; passes < max_passes; ++passes) {
    const auto made = Reconciler(registry, policy).run();
    if (made.empty()) break;
    changes.insert(changes.end(), made.begin(), made.end());
  }
  return changes;
}

void forget_route(RouteRegistry& registry, const std::string& name) {
  if (const auto* const record = find_in_force(registry, name)) {
    auto& forgotten = registry.forgotten_filters;
    for (const auto& filter : record->filters) {
      if (forgotten.size() >= max_forgotten_filters) forgotten.erase(forgotten.begin());
      forgotten.emplace_back(filter.route).name = side_place(name, whole_target_of(*record));
    }
  }
  erase_route(registry, name);
}

bool free_former_name(RouteRegistry& registry, const std::string& name) {
  bool is_freed = false;
  for (auto& [current, record] : registry.routes) {
    if (record.former_names.erase(name) == 0) continue;
    record.freed_names.insert(name);
    is_freed = true;
  }
  return is_freed;
}

Transfer retirement_of(const RouteRegistry& registry, const std::string& name, Unrouted unrouted) {
  return retirement_after(name, last_event_wanted(registry, name), unrouted);
}

std::int64_t last_event_wanted(const RouteRegistry& registry, const std::string& name) {
  const auto* const record = find_in_force(registry, name);
  const bool has_ended =
      record != nullptr && (record->is_absent() || record->presence == Presence::restarting);
  return has_ended ? record->absent_after_seq : registry.last_seq;
}

}  // namespace postrider::core
