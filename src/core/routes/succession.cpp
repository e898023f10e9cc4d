#include "core/routes/succession.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "values/subscriber.hpp"

namespace postrider::core {
namespace {

constexpr std::size_t max_remembered_filters = 16;
constexpr std::size_t max_remembered_turns = 8;

Route named(Route route, std::string name) {
  route.name = std::move(name);
  return route;
}

bool has_alike(const std::vector<Route>& routes, const Route& route) {
  return std::ranges::any_of(routes,
                             [&](const Route& each) { return are_stored_alike(each, route); });
}

void erase_versions(RouteGroup& group, const std::string& name) {
  std::erase_if(group.versions, [&](const RouteVersion& each) { return each.route.name == name; });
}

/// Adds the version, or renews it if a third of its term has passed.
void keep_version(RouteGroup& group, const Route& route, Timestamp now, milliseconds term) {
  const auto now_ms = std::chrono::floor<milliseconds>(now.time_since_epoch()).count();
  auto version = std::ranges::find_if(group.versions, [&](const RouteVersion& each) {
    return are_stored_alike(each.route, route);
  });
  if (version == group.versions.end()) version = group.versions.insert(version, {route, 0});
  if (version->until_ms - now_ms < 2 * term.count() / 3) version->until_ms = now_ms + term.count();
}

/// Tells whether the holder's target gets the same events under another name.
bool has_own_route(const RouteRegistry& registry, const RouteHolder& holder) {
  return std::ranges::any_of(route_names(registry.stored), [&](const std::string& name) {
    const auto other = find_in_force(registry, name).value();
    return other.target == target_of(holder) && have_same_filter(other.route, holder.route) &&
           !holders_of(registry, name).empty();
  });
}

/// A relay of 0.5.0 has no subscribers, but would go on making their jobs during a transfer.
bool must_stay(const RouteRegistry& registry, const Route& route) {
  return is_in_transfer(registry, route.name) ||
         (has_older_sender(registry, route.name) &&
          (registry.has_older_relay || !is_subscriber(route)));
}

}  // namespace

void store_route(RouteGroup& group, const Route& route, const std::string& destination) {
  std::erase_if(group.routes, [&](const Route& each) { return each.name == route.name; });
  group.routes.push_back(route);
  std::ranges::sort(group.routes, {}, &Route::name);
  if (!destination.empty()) group.destinations[route.name] = destination;
}

void erase_route(RouteGroup& group, const std::string& name) {
  std::erase_if(group.routes, [&](const Route& each) { return each.name == name; });
  erase_versions(group, name);
  group.destinations.erase(name);
  group.never_lapse.erase(name);
  group.owed_jobs.erase(name);
  std::erase(group.backfill.routes, name);
}

void erase_route(RouteRegistry& registry, const std::string& name) {
  for (auto& [owner, group] : registry.stored)
    erase_route(group, name);
  registry.states.erase(name);
  registry.absences.erase(name);
  for (auto& transfer : registry.transfers) {
    if (transfer.kind == Transfer::Kind::offer) std::erase(transfer.to, name);
  }
}

void inherit_backlog(RouteRegistry& registry, const std::string& name, const std::string& place) {
  // A rollback has brought the route back, so it keeps what has not been dropped yet.
  std::erase_if(registry.transfers, [&](const Transfer& each) {
    return (each.kind == Transfer::Kind::retire || each.retired_route) && each.from == place;
  });
  const auto own = side_place(place, find_in_force(registry, name).value().target);
  auto side = own;
  std::erase_if(registry.forgotten_filters, [&](const Route& each) {
    if (!each.name.starts_with(side_place(place, ""))) return false;
    side = each.name;
    remember_filter(registry.states.at(name), each);
    return true;
  });
  if (side != own) registry.transfers.push_back({Transfer::Kind::set_aside, name, {side}});
}

Transfer job_move_of(const std::string& name) {
  return {.kind = Transfer::Kind::move_jobs, .from = name, .to = {name}, .reads_deliveries = true};
}

void add_registered_types(const RouteState& state, Route& route) {
  if (state.registered_types.empty()) return;
  auto types = state.registered_types;
  types.insert(route.events.begin(), route.events.end());
  route.events.assign(types.begin(), types.end());
}

void remember_filter(RouteState& state, const Route& route) {
  const auto is_it = [&](const Route& each) { return have_same_filter(each, route); };
  const auto known = std::ranges::find_if(state.filters, is_it, &KnownFilter::route);
  if (known != state.filters.end()) {
    known->last_seq = KnownFilter::in_force;
    return;
  }
  if (state.filters.size() >= max_remembered_filters) state.filters.erase(state.filters.begin());
  state.filters.push_back({route});
}

void collect_side_places(RouteRegistry& registry, const std::string& name, bool has_new_target) {
  const auto target = find_in_force(registry, name).value().target;
  auto places = registry.sides_with_deliveries;
  for (const auto& [place, last_seq] : registry.owed)
    places.insert(place);
  for (const auto& each : registry.transfers) {
    if (each.kind == Transfer::Kind::set_aside) places.insert(each.to.front());
  }
  for (const auto& place : places) {
    const auto beside = place.substr(0, place.find(side_place_mark));
    const bool is_own = beside == name || registry.states.at(name).former_names.contains(beside);
    const bool is_for_it =
        place == side_place(beside, target) || place == suspended_place(beside, target);
    if (place != held_place && is_for_it && (is_own || has_new_target))
      registry.transfers.push_back({Transfer::Kind::collect, place, {name}});
  }
}

void Succession::follow_holders(milliseconds term) {
  if (const auto* const next = successor()) {
    if (next->route.name != name()) rename_to(next->route);
    if (!has_target_of(*next, current_)) redirect_to(*next);
  }
  if (is_subscriber(current_.route)) move_subscriber();
  unite_filters(term);
  follow_owners();
}

const RouteHolder* Succession::successor() const {
  if (must_stay(registry_, current_.route)) return nullptr;
  const auto senders = senders_of(registry_, name());
  const auto sends = [&](const RouteHolder* each) { return senders.contains(each->process); };
  const auto keeps_target = [&](const RouteHolder* each) { return has_target_of(*each, current_); };
  RouteHolders incumbents;
  RouteHolders others;
  for (const auto* const each : holders_) {
    if (each->route.name == name() && keeps_target(each)) {
      incumbents.push_back(each);
    } else if (may_replace(registry_, *each, name()) &&
               !is_in_transfer(registry_, each->route.name)) {
      others.push_back(each);
    }
  }
  if (std::ranges::any_of(incumbents, sends)) return nullptr;
  // Among destinations that ask for the same events, the one that is being sent to is in force.
  if (!incumbents.empty()) {
    std::erase_if(others, [&](const RouteHolder* each) {
      return !sends(each) || !may_serve(registry_, *each);
    });
  }
  const auto rank = [&](const RouteHolder* each) {
    return std::tuple(keeps_target(each), each->route.name == name(), sends(each));
  };
  return others.empty() ? nullptr : std::ranges::max(others, {}, rank);
}

// Serial keys count within a queue, so a subscriber has one queue at a time.
void Succession::move_subscriber() {
  const auto has_name = [&](const RouteHolder* each) {
    return each->route.name == name() && is_subscriber(each->route);
  };
  const auto stays = [&](const RouteHolder* each) {
    return are_placed_alike(each->route, current_.route);
  };
  const auto next = std::ranges::find_if(holders_, has_name);
  if (next == holders_.end() || std::ranges::any_of(holders_, stays) ||
      must_stay(registry_, current_.route))
    return;
  erase_versions(registry_.stored[current_.owner], name());
  put_in_force(placed_like(current_.route, (*next)->route), current_.owner);
  registry_.transfers.push_back(job_move_of(name()));
  changes_.push_back({RouteChange::Kind::changed, name()});
}

void Succession::rename_to(const Route& successor_route) {
  const auto& next = successor_route.name;
  const auto former =
      std::exchange(current_.route, placed_like(current_.route, successor_route)).name;
  auto moved = registry_.states.at(former);
  const auto destination = current_.route.job ? std::string() : current_.target;
  erase_route(registry_, former);
  store_route(registry_.stored[current_.owner], current_.route, destination);
  moved.former_names.erase(next);
  moved.former_names[former] = current_.target;
  moved.is_counted = false;
  registry_.states[next] = std::move(moved);
  inherit_backlog(registry_, next, next);
  registry_.transfers.push_back({Transfer::Kind::hand_over, former, {next}});
  changes_.push_back({RouteChange::Kind::renamed, next, former});
}

void Succession::redirect_to(const RouteHolder& next) {
  const auto former = current_.target;
  const auto has_former = [&](const RouteHolder* each) { return has_target_of(*each, current_); };
  if (auto& turns = state().turns; std::ranges::none_of(holders_, has_former)) {
    if (turns.size() >= max_remembered_turns) turns.erase(turns.begin() + 1);
    // A replay starts at the first turn, which has taken the events since the last process.
    const bool is_dated_back = turns.empty() && state().unheld_since != Timestamp();
    turns.push_back({former, is_dated_back ? state().unheld_since : registry_.now});
  }
  for (auto& [owner, group] : registry_.stored)
    erase_versions(group, name());
  registry_.stored[next.owner].destinations.erase(name());
  store_route(registry_.stored[next.owner], next.route, next.destination);
  current_.target = target_of(next);
  put_in_force(next.route, next.owner);
  sort_backlog(former);
  changes_.push_back({RouteChange::Kind::redirected, name()});
}

// The backlog was chosen by earlier filters, which the present destination may not share.
void Succession::sort_backlog(const std::string& former_target) {
  const auto is_current = [&](const Route& each) { return have_same_filter(each, current_.route); };
  if (!std::ranges::all_of(state().filters, is_current, &KnownFilter::route)) {
    registry_.transfers.push_back(
        {Transfer::Kind::set_aside, name(), {side_place(name(), former_target)}});
    // The same deployment may have given the former target another route.
    for (const auto& each : changes_) {
      const bool has_new_target =
          each.kind == RouteChange::Kind::added || each.kind == RouteChange::Kind::redirected;
      const auto other = has_new_target ? find_in_force(registry_, each.route) : std::nullopt;
      if (other && other->target == former_target) collect_side_places(registry_, each.route, true);
    }
  }
  collect_side_places(registry_, name(), true);
}

// The versions are stored with a term, because processes of 0.5.0 keep and read them so.
void Succession::unite_filters(milliseconds term) {
  std::erase_if(state().registered_types,
                [&](const std::string& type) { return matches(holders_.front()->route, type); });
  std::vector<Route> held;
  for (const auto* const each : holders_) {
    auto route = placed_like(each->route, current_.route);
    add_registered_types(state(), route);
    if (has_target_of(*each, current_) && !has_alike(held, route)) held.push_back(std::move(route));
  }
  if (held.empty()) return;
  auto& group = registry_.stored[current_.owner];
  auto versions = versions_in_force(group);
  std::erase_if(versions, [&](const Route& each) { return each.name != name(); });
  if (!has_alike(held, current_.route) && !has_alike(versions, current_.route)) {
    if (versions.empty() && has_older_sender(registry_, name()))
      keep_version(group, versions.emplace_back(current_.route), registry_.now, term);
    put_in_force(held.front(), current_.owner);
    changes_.push_back({RouteChange::Kind::changed, name()});
  }
  const auto agrees = [&](const Route& each) { return are_stored_alike(each, current_.route); };
  if (std::ranges::all_of(held, agrees) && std::ranges::all_of(versions, agrees))
    return erase_versions(group, name());
  for (const auto& route : held)
    keep_version(group, route, registry_.now, term);
}

// Only 0.4.0 let owners store different filters for one destination. Those both stay.
void Succession::put_in_force(const Route& route, const std::string& owner) {
  for (auto& [each_owner, group] : registry_.stored) {
    const auto copy = std::ranges::find(group.routes, name(), &Route::name);
    if (copy == group.routes.end()) continue;
    if (have_same_filter(*copy, current_.route) || target_of(group, *copy) != current_.target)
      *copy = route;
  }
  current_.route = route;
  state().owner = current_.owner = owner;
}

// Each service that sends on the route has a copy, by which `check` sees that two disagree.
void Succession::follow_owners() {
  std::set<std::string> owners;
  for (const auto* const each : holders_) {
    if (!may_serve(registry_, *each)) continue;
    const bool is_in_force = has_target_of(*each, current_);
    if ((each->owner == current_.owner && !is_in_force) || !owners.insert(each->owner).second)
      continue;
    store_route(registry_.stored[each->owner], current_.route, each->destination);
  }
  current_ = find_in_force(registry_, name()).value();
}

void Succession::set_side_routes() {
  std::vector<Route> sides;
  for (const auto* const each : holders_) {
    if (has_target_of(*each, current_) || have_same_filter(each->route, current_.route)) continue;
    if (has_own_route(registry_, *each)) continue;
    auto route = named(each->route, suspended_place(name(), target_of(*each)));
    if (!has_alike(sides, route)) sides.push_back(std::move(route));
  }
  if (!std::ranges::is_permutation(sides, state().side_routes, are_stored_alike))
    state().side_routes = std::move(sides);
}

void Succession::take_former_places(Unrouted unrouted) {
  for (const auto* const each : holders_) {
    const auto& former = each->route.renamed_from;
    if (former.empty() || each->route.name != name() || !may_serve(registry_, *each)) continue;
    if (!is_absent(registry_, former) || is_in_transfer(registry_, former)) continue;
    if (is_in_transfer(registry_, name())) return;
    const auto old = find_in_force(registry_, former);
    const auto target = old ? old->target : current_.target;
    // A name that has been handed over once may since belong to another route.
    const auto [known, is_new] = state().former_names.try_emplace(former, target);
    if (!is_new && (!old || known->second != target)) continue;

    const auto missed = state().missed_up_to.extract(former);
    registry_.transfers.push_back(
        {.kind = Transfer::Kind::hand_over,
         .from = former,
         .to = {name()},
         .boundary_seq = missed ? missed.mapped() : 0,
         .unrouted = unrouted,
         .former_filters = state().filters,
         .wanted_up_to = old ? registry_.states.at(former).absent_after_seq : registry_.last_seq});
    inherit_backlog(registry_, name(), former);
    if (old || registry_.owed.contains(former))
      changes_.push_back({RouteChange::Kind::renamed, name(), former});
    if (!old) continue;
    for (const auto& filter : registry_.states.at(former).filters)
      remember_filter(state(), filter.route);
    erase_route(registry_, former);
    target != current_.target ? sort_backlog(target)
                              : collect_side_places(registry_, name(), false);
  }
}

}  // namespace postrider::core
