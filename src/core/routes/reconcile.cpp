#include "core/routes/reconcile.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

#include "core/routes/places.hpp"
#include "core/routes/succession.hpp"
#include "values/subscriber.hpp"

namespace postrider::core {
namespace {

/// A pause in which no relay ran counts only this much, so that no route lapses after a long outage
/// or a restore merely because another relay starts first.
constexpr milliseconds max_counted_pause = std::chrono::hours(1);
/// A process of 0.5.0 deletes the absences of its routes at least this often.
constexpr milliseconds longest_route_interval = std::chrono::minutes(5);
constexpr milliseconds older_process_term = 3 * longest_route_interval;
/// A version that ends later than this was written before the clock was set back.
constexpr milliseconds longest_version_term = std::chrono::hours(2);
constexpr std::size_t max_forgotten_filters = 64;

class Reconciler {
 public:
  Reconciler(RouteRegistry& registry, const RoutePolicy& policy)
      : registry_(registry), policy_(policy), before_(definitions_in_force(registry.stored)) {}

  RouteChanges run() {
    follow_stored_routes();
    end_holders();
    for (const auto& holder : registry_.holders)
      drop_superseded_name(holder);
    add_routes();
    for (const auto& name : names()) {
      leave_former_owners(name);
      is_held(name) ? Succession(registry_, name, changes_).follow_holders(policy_.term)
                    : follow_registration(name);
    }
    for (const auto& name : names())
      follow_presence(name);
    if (registry_.knows_processes) {
      offer_untaken_events();  // It comes first, because the next two steps drop events.
      for (const auto& name : names()) {
        if (is_stored_route(registry_.stored, name) && is_held(name))
          Succession(registry_, name, changes_).take_former_places(policy_.unrouted);
      }
      for (const auto& name : names())
        retire_if_asked(name);
      end_former_filters();
    } else {
      registry_.transfers.clear();  // No other process would know of them.
    }
    for (const auto& name : names())
      publish(name);
    return std::move(changes_);
  }

 private:
  [[nodiscard]] std::set<std::string> names() const { return route_names(registry_.stored); }
  [[nodiscard]] bool is_held(const std::string& name) const {
    return !holders_of(registry_, name).empty();
  }

  // A process of 0.5.0 stores and forgets routes without their states.
  void follow_stored_routes() {
    const auto stored = names();
    const auto is_forgotten = [&](const auto& each) { return !stored.contains(each.first); };
    std::erase_if(registry_.states, is_forgotten);
    std::erase_if(registry_.absences, is_forgotten);
    for (const auto& name : stored) {
      if (registry_.states.contains(name)) continue;
      const auto current = find_in_force(registry_, name).value();
      auto& state = add_state(name, current.owner);
      state.never_lapses = registry_.stored.at(current.owner).never_lapse.contains(name);
      remember_filter(state, current.route);
      state.is_from_flag = std::ranges::any_of(holders_of(registry_, name), [&](const auto* each) {
        return each->is_from_flag && has_target_of(*each, current);
      });
    }
  }

  RouteState& add_state(const std::string& name, const std::string& owner) {
    auto& state = registry_.states[name];
    state.owner = owner;
    state.missed_up_to = registry_.owed;
    inherit_backlog(registry_, name, name);
    return state;
  }

  void end_holders() {
    const auto now_ms = std::chrono::floor<milliseconds>(registry_.now.time_since_epoch()).count();
    for (auto& [owner, group] : registry_.stored) {
      std::erase_if(group.versions, [&](const RouteVersion& version) {
        if (version.until_ms > now_ms + longest_version_term.count()) return true;
        if (has_holder_of(version.route, true)) return false;
        return version.until_ms <= now_ms || has_holder_of(version.route, false);
      });
    }
    // While its leases last, a process without rows would be taken for one of 0.5.0.
    std::erase_if(registry_.holders, [&](const RouteHolder& each) {
      return !is_running(registry_, each) && !holds_lease(registry_, each.process);
    });
  }

  void follow_registration(const std::string& name) {
    const auto& state = registry_.states.at(name);
    if (state.registered_types.empty()) return;
    auto current = find_in_force(registry_, name).value();
    add_registered_types(state, current.route);
    store_route(registry_.stored[current.owner], current.route, "");
  }

  [[nodiscard]] bool has_holder_of(const Route& version, bool that_runs) const {
    const auto current = find_in_force(registry_, version.name);
    return current && std::ranges::any_of(registry_.holders, [&](const RouteHolder& each) {
             auto route = placed_like(each.route, version);
             add_registered_types(registry_.states.at(version.name), route);
             return is_running(registry_, each) == that_runs && has_target_of(each, *current) &&
                    place_of(registry_, each) == current->route.name &&
                    are_stored_alike(route, version);
           });
  }

  // A name that comes back as a rename has been owed the same events as its predecessor, which has
  // worked on them meanwhile. Without those, this is an ordinary rename.
  void drop_superseded_name(const RouteHolder& holder) {
    const auto& name = holder.route.name;
    const auto& former = holder.route.renamed_from;
    if (!registry_.states.contains(name) || !registry_.states.contains(former)) return;
    const auto& own = registry_.states.at(name);
    const auto& other = registry_.states.at(former);
    const bool has_left_first =
        own.is_absent && (!other.is_absent || other.absent_after_seq > own.absent_after_seq);
    if (!has_left_first || own.former_names.contains(former) || !is_running(registry_, holder) ||
        is_in_transfer(registry_, name) || is_in_transfer(registry_, former))
      return;
    const auto agrees = [&](const Route& each) { return have_same_filter(each, holder.route); };
    const auto says_so = [&](const RouteHolder* each) {
      return each->route.renamed_from == former;
    };
    if (!std::ranges::all_of(own.filters, agrees, &KnownFilter::route) ||
        !std::ranges::all_of(other.filters, agrees, &KnownFilter::route) ||
        !std::ranges::all_of(holders_of(registry_, name), says_so))
      return;
    const auto missed = other.missed_up_to.contains(name) ? other.missed_up_to.at(name) : 0;
    registry_.transfers.push_back({.kind = Transfer::Kind::retire,
                                   .from = name,
                                   .boundary_seq = missed,
                                   .after_seq = missed});
    erase_route(registry_, name);
  }

  void add_routes() {
    const bool follows_apps =
        precedes_relay(registry_.stored) && !registry_.stored.contains(program_relays);
    // Of two versions that start together, the one with the former name comes first.
    for (const bool is_renamed : {false, true}) {
      for (const auto& holder : registry_.holders) {
        if (holder.route.renamed_from.empty() != is_renamed && is_running(registry_, holder) &&
            !is_stored_route(registry_.stored, place_of(registry_, holder)))
          add_route(holder, follows_apps && holder.owner == program_relays);
      }
    }
  }

  void add_route(const RouteHolder& holder, bool needs_backfill) {
    const auto& name = holder.route.name;
    const auto target = target_of(holder);
    // A service that has taken turns under another's name now has its own.
    for (auto& [other, state] : registry_.states) {
      if (std::ranges::count(state.turns, target, &DestinationTurn::target) > 0)
        state.turns.clear();
    }
    auto& group = registry_.stored[holder.owner];
    store_route(group, holder.route, holder.destination);
    add_state(name, holder.owner).is_from_flag = holder.is_from_flag;
    collect_side_places(registry_, name, true);
    // Only a route that has been forgotten has filters already. Its queue may have been another.
    if (is_subscriber(holder.route) && !registry_.states.at(name).filters.empty())
      registry_.transfers.push_back(job_move_of(name));
    if (needs_backfill) {
      group.backfill.routes.push_back(name);
      group.backfill.last_seq = registry_.last_seq;
    }
    changes_.push_back({RouteChange::Kind::added, name});
  }

  // A route that has moved to another service keeps its place there.
  void leave_former_owners(const std::string& name) {
    const auto holders = holders_of(registry_, name);
    const auto has_it = [&](const auto& each) { return has_route(each.second.routes, name); };
    for (auto& each : registry_.stored) {
      const auto is_service = [&](const RouteHolder& holder) {
        return holder.owner == each.first && holder.loops && is_running(registry_, holder);
      };
      if (std::ranges::count_if(registry_.stored, has_it) > 1 &&
          std::ranges::any_of(registry_.holders, is_service) &&
          std::ranges::count(holders, each.first, &RouteHolder::owner) == 0)
        erase_route(each.second, name);
    }
  }

  void follow_presence(const std::string& name) {
    auto& state = registry_.states.at(name);
    const auto current = find_in_force(registry_, name).value();
    auto holders = holders_of(registry_, name);
    if (holders.empty()) state.side_routes.clear();
    std::erase_if(holders, [&](const RouteHolder* each) {
      return !has_target_of(*each, current) && !may_replace(registry_, *each, name);
    });
    if (!holders.empty()) {
      state.never_lapses = holders.front()->never_lapses;
      state.is_from_flag =
          state.is_from_flag && std::ranges::all_of(holders, &RouteHolder::is_from_flag);
      state.older_process_until = {};
    } else if (state.is_counted && !registry_.absences.contains(name)) {
      state.older_process_until = registry_.now + older_process_term;
      state.is_counted = false;
    }
    // Only a lease says that an older sender has the route, which is too little to make jobs again.
    const bool has_older =
        has_older_sender(registry_, name) && !(state.is_absent && current.route.job);
    const bool has_process = !holders.empty() || has_older;
    if (has_process || state.unheld_since == Timestamp())
      state.unheld_since = has_process ? Timestamp() : registry_.now;
    const bool absent = registry_.knows_processes && !has_process &&
                        !(current.route.job && may_have_older_standby(state));
    if (std::exchange(state.is_absent, absent) != absent) {
      if (absent) state.absent_after_seq = registry_.last_seq;
      changes_.push_back({absent ? RouteChange::Kind::absent : RouteChange::Kind::returned, name});
    }
    if (has_process) {
      if (!holders.empty() || registry_.knows_processes) registry_.absences.erase(name);
      state.is_counted = false;
    } else if (policy_.counts_absences && registry_.knows_processes &&
               (current.owner == policy_.owner || current.route.job)) {
      count_absence(name);
      state.is_counted = true;
    }
  }

  // A relay of 0.5.0 shows that it has a job route only every few minutes, and makes no owed jobs.
  [[nodiscard]] bool may_have_older_standby(const RouteState& state) const {
    return state.older_process_until > registry_.now ||
           (registry_.has_older_relay && state.unheld_since + older_process_term > registry_.now);
  }

  void count_absence(const std::string& name) {
    auto& absence = registry_.absences.try_emplace(name, Absence{{}, registry_.now}).first->second;
    const auto pause = std::chrono::floor<milliseconds>(registry_.now - absence.counted_at);
    if (std::chrono::abs(pause) < policy_.interval() / 2) return;
    absence = {absence.length + std::clamp(pause, milliseconds(0), max_counted_pause),
               registry_.now};
  }

  /// Tells whether the route has had this filter when the call began, under any name.
  [[nodiscard]] bool was_in_force(const Route& route) const {
    const auto& state = registry_.states.at(route.name);
    return !state.filters.empty() && std::ranges::any_of(before_, [&](const Route& each) {
      return (each.name == route.name || state.former_names.contains(each.name)) &&
             have_same_filter(each, route);
    });
  }

  [[nodiscard]] bool is_new(const std::string& name) const {
    return std::ranges::count(changes_, RouteChange{RouteChange::Kind::added, name}) > 0;
  }

  void offer_untaken_events() {
    Transfer offer{Transfer::Kind::offer, ""};
    for (const auto& route : definitions_in_force(registry_.stored)) {
      if (!registry_.states.contains(route.name)) continue;
      auto& state = registry_.states.at(route.name);
      if (!was_in_force(route) && !state.is_from_flag &&
          std::ranges::count(offer.to, route.name) == 0) {
        offer.to.push_back(route.name);
        for (const auto& filter : state.filters) {
          if (!is_new(route.name))
            offer.former_filters.emplace_back(filter).route.name = route.name;
        }
        if (!is_new(route.name)) collect_side_places(registry_, route.name, false);
      }
      remember_filter(state, route);
    }
    if (!offer.to.empty()) queue_offers(std::move(offer));
  }

  // If such a filter returns, it is offered the events that have been routed in between.
  void end_former_filters() {
    const auto routes = definitions_in_force(registry_.stored);
    for (auto& state : registry_.states) {
      for (auto& filter : state.second.filters) {
        const auto has_it = [&](const Route& each) {
          return each.name == state.first && have_same_filter(each, filter.route);
        };
        if (filter.last_seq == KnownFilter::in_force && std::ranges::none_of(routes, has_it))
          filter.last_seq = last_routed_in_backlogs();
      }
    }
  }

  /// Returns a bound on the routed events that a backlog has, or that a backfill can add to one.
  [[nodiscard]] std::int64_t last_routed_in_backlogs() const {
    const auto relays = registry_.stored.find(program_relays);
    if (relays == registry_.stored.end()) return registry_.last_seq;
    auto last = relays->second.backfill.last_seq;
    for (const auto& [place, last_seq] : registry_.owed)
      last = std::max(last, last_seq);
    return last;
  }

  void queue_offers(Transfer offer) {
    auto& transfers = registry_.transfers;
    const auto drops_events = [](const Transfer& each) {
      return each.kind != Transfer::Kind::offer && each.boundary_seq != Transfer::all_events;
    };
    for (const auto& [place, last_seq] : registry_.owed) {
      if (!is_absent(registry_, place) || place == held_place) continue;
      offer.from = place;
      offer.boundary_seq = last_seq;
      const auto empties_it = [&](const Transfer& each) {
        return each.from == offer.from && drops_events(each);
      };
      transfers.insert(std::ranges::find_if(transfers, empties_it), offer);
    }
    // A retirement or a late rename may still add to the held events, so they come last.
    if (registry_.owed.contains(held_place) || std::ranges::any_of(transfers, drops_events))
      transfers.push_back({Transfer::Kind::offer, held_place, offer.to});
  }

  // A rollback registers a retired subscriber again while the workers that retire it still run.
  [[nodiscard]] bool is_being_restored(const RouteState& state, const Route& route) const {
    return std::ranges::is_permutation(state.registered_types, route.events) &&
           std::ranges::any_of(registry_.holders, [&](const RouteHolder& each) {
             return each.owner == subscribers_owner && each.started_at < state.unheld_since &&
                    is_running(registry_, each);
           });
  }

  void retire_if_asked(const std::string& name) {
    const auto& state = registry_.states.at(name);
    if (!state.is_absent || is_in_transfer(registry_, name)) return;
    // Its older backlog includes the events that no relay has read yet.
    if (registry_.first_unread_seq <= state.absent_after_seq) return;
    const auto is_wanted = [&](const RouteHolder& each) {
      return is_running(registry_, each) &&
             (each.route.name == name || each.route.renamed_from == name);
    };
    if (std::ranges::any_of(registry_.holders, is_wanted)) return;
    const auto absence = registry_.absences.find(name);
    const bool is_listed = std::ranges::count(policy_.retired, name) > 0;
    const bool lapses = policy_.lapse_after.count() > 0 && !state.never_lapses &&
                        state.owner == policy_.owner && absence != registry_.absences.end() &&
                        absence->second.length >= policy_.lapse_after;
    if (!is_listed && !lapses) return;
    if (is_being_restored(state, find_in_force(registry_, name)->route)) return;
    if (registry_.owed.contains(name)) end_backlog(name);
    forget_route(registry_, name);
    changes_.push_back({is_listed ? RouteChange::Kind::retired : RouteChange::Kind::lapsed, name});
  }

  // A subscriber's earlier events become jobs, which its handler can finish without subscribing.
  void end_backlog(const std::string& name) {
    const auto retirement = retirement_of(registry_, name, policy_.unrouted);
    registry_.transfers.push_back(retirement);
    if (const auto route = find_in_force(registry_, name)->route; is_subscriber(route)) {
      registry_.transfers.push_back(
          {.kind = Transfer::Kind::make_jobs, .from = name, .retired_route = route});
    }
  }

  /// Writes what readers and older processes need to know into the stored routes.
  void publish(const std::string& name) {
    auto& state = registry_.states.at(name);
    const auto holders = holders_of(registry_, name);
    if (!holders.empty()) Succession(registry_, name, changes_).set_side_routes();
    if (!registry_.knows_processes) state.side_routes.clear();
    if (!registry_.knows_processes && holders.empty()) return;
    // A single pass makes the jobs that are owed, and so need not interrupt the readers twice.
    const bool has_only_passes = registry_.knows_processes && !holders.empty() &&
                                 std::ranges::none_of(holders, &RouteHolder::loops);
    const bool is_owed = state.is_absent || has_only_passes || registry_.owed.contains(name) ||
                         is_in_transfer(registry_, name);
    for (auto& [owner, group] : registry_.stored) {
      const auto copy = std::ranges::find(group.routes, name, &Route::name);
      if (copy == group.routes.end()) continue;
      group.owed_jobs.erase(name);
      group.never_lapse.erase(name);
      if (copy->job && is_owed) group.owed_jobs.insert(name);
      if (registry_.knows_processes || state.never_lapses) group.never_lapse.insert(name);
    }
  }

  RouteRegistry& registry_;
  const RoutePolicy& policy_;
  const std::vector<Route> before_;
  RouteChanges changes_;
};

}  // namespace

milliseconds RoutePolicy::interval() const {
  return lapse_after.count() == 0 ? longest_route_interval
                                  : std::min(longest_route_interval, lapse_after / 4);
}

RouteChanges reconcile(RouteRegistry& registry, const RoutePolicy& policy) {
  return Reconciler(registry, policy).run();
}

void forget_route(RouteRegistry& registry, const std::string& name) {
  const auto current = find_in_force(registry, name);
  if (current && registry.states.contains(name)) {
    auto& forgotten = registry.forgotten_filters;
    for (const auto& filter : registry.states.at(name).filters) {
      if (forgotten.size() >= max_forgotten_filters) forgotten.erase(forgotten.begin());
      forgotten.emplace_back(filter.route).name = side_place(name, current->target);
    }
  }
  erase_route(registry, name);
}

Transfer retirement_of(const RouteRegistry& registry, const std::string& name, Unrouted unrouted) {
  const auto state = registry.states.find(name);
  const bool is_known = state != registry.states.end() && state->second.is_absent;
  const auto boundary = is_known ? state->second.absent_after_seq : registry.last_seq;
  return {.kind = Transfer::Kind::retire,
          .from = name,
          .boundary_seq = boundary,
          .unrouted = unrouted,
          .after_seq = boundary};
}

}  // namespace postrider::core
