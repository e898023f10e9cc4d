#include "core/routes/succession.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "values/subscriber.hpp"

namespace postrider::core {
namespace {

constexpr std::size_t max_remembered_filters = 16;
constexpr std::size_t max_remembered_turns = 8;

bool has_alike(const std::vector<Route>& routes, const Route& route) {
  return std::ranges::any_of(routes,
                             [&](const Route& each) { return are_stored_alike(each, route); });
}

/// Tells whether the holder's target gets the same events under another name.
bool has_own_route(const RouteRegistry& registry, const RouteHolder& holder) {
  if (is_subscriber(holder.route)) return false;  // Another subscriber is another consumer.
  const auto has_its_variant = [&](const RouteHolder* each) {
    return !are_other_variants(each->destination, holder.destination);
  };
  return std::ranges::any_of(registry.routes, [&](const auto& each) {
    const auto& other = each.second;
    return other.presence != Presence::of_handlers && target_of(other) == target_of(holder) &&
           have_same_filter(other.route(), holder.route) &&
           std::ranges::any_of(holders_of(registry, each.first), has_its_variant);
  });
}

// It is a side route, because version 0.6.0 would give `registered_types` to the job route. That of
// a running subscriber has a job.
bool is_announcement(const Route& side) {
  return !side.job && Place::parse(side.name).is_kept_for(subscribers_target);
}

/// Tells whether the route has had this name, or is a subscriber that is named after it.
bool stands_for(const RouteRecord& record, const std::string& name) {
  const auto in_code = is_subscriber(record.route()) ? subscriber_route_name(name) : name;
  return name == record.name() || record.former_names.contains(name) ||
         (in_code != name && (in_code == record.name() || in_code == record.route().renamed_from));
}

/// A subscriber does the work of the job route that it has replaced.
bool is_kept_for_replaced_job(const Place& place, const RouteRecord& record) {
  return is_subscriber(record.route()) &&
         std::ranges::any_of(record.former_names,
                             [&](const auto& former) { return place.is_kept_for(former.second); });
}

/// Returns the places that have work, or are about to get some.
std::set<std::string> places_with_work(const RouteRegistry& registry) {
  auto places = registry.sides_with_deliveries;
  for (const auto& [place, last_seq] : registry.owed)
    places.insert(place);
  for (const auto& each : registry.transfers) {
    if (each.is<transfer::SetAside>()) places.insert(each.to.front());
  }
  return places;
}

/// It may say no although that holds, but never yes. A pattern counts as a type, whose wildcards
/// only wildcards match.
bool asks_for_all_of(const Route& route, const Route& other) {
  const auto is_no_stricter = [](const auto& conditions, const auto& others) {
    return conditions.empty() || std::ranges::is_permutation(conditions, others);
  };
  return std::ranges::all_of(other.events,
                             [&](const auto& type) { return matches(route, type); }) &&
         is_no_stricter(route.aggregate_types, other.aggregate_types) &&
         is_no_stricter(route.match_headers, other.match_headers);
}

}  // namespace

RouteRecord& store_route(RouteRegistry& registry, const std::string& owner, const Route& route,
                         const std::string& destination) {
  auto& record = registry.routes[route.name];
  if (record.definitions.empty()) record.owner = owner;
  auto& definition = record.definitions[owner];
  definition.route = route;
  if (!destination.empty()) definition.destination = destination;
  return record;
}

void erase_route(RouteRegistry& registry, const std::string& name) {
  for (auto& each : registry.transfers) {
    if (each.is<transfer::Offer, transfer::Backfill>()) std::erase(each.to, name);
  }
  registry.routes.erase(name);
}

void inherit_backlog(RouteRegistry& registry, RouteRecord& record, const std::string& place) {
  // A rollback has brought the route back, so it keeps what has not been dropped yet.
  std::erase_if(registry.transfers, [&](const Transfer& each) {
    return each.from == place && each.is<transfer::Retire, transfer::MakeJobs>();
  });
  std::string side;
  std::erase_if(registry.forgotten_filters, [&](const Route& each) {
    if (Place::parse(each.name).route != place) return false;
    side = each.name;
    remember_filter(record, each);
    return true;
  });
  if (const auto former = Place::parse(side);
      !side.empty() && !former.is_kept_for(target_of(record)))
    set_aside_excluded(registry, record, former.target);
}

Transfer job_move_of(const std::string& name) {
  return {.kind = transfer::MoveJobs{}, .from = name, .to = {name}, .reads_deliveries = true};
}

Route version_of(const RouteRecord& record, const Route& route) {
  auto version = placed_like(route, record.route());
  if (record.registered_types.empty()) return version;
  auto types = record.registered_types;
  types.insert(route.events.begin(), route.events.end());
  version.events.assign(types.begin(), types.end());
  return version;
}

std::set<std::string> announced_types(const RouteRecord& record) {
  const auto side = std::ranges::find_if(record.side_routes, is_announcement);
  if (side == record.side_routes.end()) return {};
  return {side->events.begin(), side->events.end()};
}

void announce_types(RouteRecord& record, const std::set<std::string>& types) {
  std::erase_if(record.side_routes, is_announcement);
  if (types.empty()) return;
  auto& side = *record.side_routes.emplace(record.side_routes.begin());
  side.name = side_place(record.name(), subscribers_target);
  side.events.assign(types.begin(), types.end());
}

void keep_version(RouteRecord& record, const Route& route, Timestamp now, milliseconds term) {
  const auto now_ms = std::chrono::floor<milliseconds>(now.time_since_epoch()).count();
  auto& versions = record.definitions.at(record.owner).versions;
  auto version = std::ranges::find_if(
      versions, [&](const RouteVersion& each) { return are_stored_alike(each.route, route); });
  if (version == versions.end()) version = versions.insert(version, {route, 0});
  if (version->until_ms - now_ms < 2 * term.count() / 3) version->until_ms = now_ms + term.count();
}

void remember_filter(RouteRecord& record, const Route& route) {
  auto& filters = record.filters;
  const auto is_it = [&](const Route& each) { return have_same_filter(each, route); };
  const auto known = std::ranges::find_if(filters, is_it, &KnownFilter::route);
  if (known != filters.end()) {
    *known = {known->route};
    return;
  }
  if (filters.size() >= max_remembered_filters) filters.erase(filters.begin());
  filters.push_back({route});
}

bool is_in_force(const RouteRecord& record, const KnownFilter& filter) {
  return std::ranges::any_of(definitions_of(record), [&](const Route* each) {
    return have_same_filter(*each, filter.route);
  });
}

bool set_aside_excluded(RouteRegistry& registry, RouteRecord& record, const std::string& target) {
  bool excludes_some = false;
  for (auto& filter : record.filters) {
    if (filter.is_sorted_out || is_in_force(record, filter)) continue;
    filter.is_sorted_out = true;
    const auto covers_it = [&](const Route* each) { return asks_for_all_of(*each, filter.route); };
    excludes_some |= std::ranges::none_of(definitions_of(record), covers_it);
  }
  if (excludes_some) {
    registry.transfers.push_back(
        {transfer::SetAside{}, record.name(), {side_place(record.name(), target)}});
  }
  return excludes_some;
}

void collect_side_places(RouteRegistry& registry, const RouteRecord& record, bool has_new_target) {
  const bool takes_from_others = has_new_target && !is_subscriber(record.route());
  for (const auto& name : places_with_work(registry)) {
    const auto place = Place::parse(name);
    if (!place.is_kept_for(target_of(record)) && !is_kept_for_replaced_job(place, record)) continue;
    if (stands_for(record, place.route) ||
        (takes_from_others && !are_other_variants(place.target, digest_of(record))))
      registry.transfers.push_back({transfer::Collect{}, name, {record.name()}});
  }
}

void Succession::follow_holders(milliseconds term) {
  if (const auto* const next = successor()) succeed(*next);
  if (is_subscriber(route())) move_subscriber();
  unite_filters(term);
  follow_owners();
}

// A bare `Relay` would not follow the change. It has no subscribers.
bool Succession::must_stay() const {
  return is_in_transfer(registry_, name()) ||
         (!is_subscriber(route()) && has_older_sender(registry_, name()));
}

const RouteHolder* Succession::successor() const {
  const auto senders = senders_of(registry_, name());
  const auto sends = [&](const RouteHolder* each) { return senders.contains(each->process); };
  const auto keeps_target = [&](const RouteHolder* each) { return has_target_of(*each, *record_); };
  RouteHolders incumbents;
  RouteHolders others;
  for (const auto* const each : holders_) {
    if (each->route.name == name() && keeps_target(each)) {
      incumbents.push_back(each);
    } else if (!is_in_transfer(registry_, each->route.name)) {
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
  return others.empty() || must_stay() ? nullptr : std::ranges::max(others, {}, rank);
}

void Succession::succeed(const RouteHolder& next) {
  const auto former_target = whole_target_of(*record_);
  const bool is_redirected = !has_target_of(next, *record_);
  if (is_redirected) note_turn();
  if (next.route.name != name()) rename_to(next.route);
  if (is_redirected) redirect_to(next, former_target);
}

// Serial keys count within a queue, so a subscriber has one queue at a time.
void Succession::move_subscriber() {
  const auto has_name = [&](const RouteHolder* each) {
    return each->route.name == name() && is_subscriber(each->route);
  };
  const auto stays = [&](const RouteHolder* each) {
    return are_placed_alike(each->route, route());
  };
  const auto next = std::ranges::find_if(holders_, has_name);
  if (next == holders_.end() || std::ranges::any_of(holders_, stays) || must_stay()) return;
  record_->definitions.at(record_->owner).versions.clear();
  put_in_force(placed_like(route(), (*next)->route), target_of(*record_));
  registry_.transfers.push_back(job_move_of(name()));
  changes_.push_back({RouteChange::Kind::changed, name()});
}

void Succession::rename_to(const Route& successor_route) {
  const auto former = name();
  const auto& next = successor_route.name;
  auto moved = *record_;
  moved.definitions = {
      {moved.owner,
       {placed_like(route(), successor_route), record_->definitions.at(moved.owner).destination}}};
  moved.former_names.erase(next);
  moved.former_names[former] = target_of(*record_);
  moved.absence.reset();
  erase_route(registry_, former);
  record_ = &(registry_.routes[next] = std::move(moved));
  const auto is_next = [&](const Route& each) { return Place::parse(each.name).route == next; };
  // A subscriber that has been stored under this name before may have jobs in another queue.
  if (is_subscriber(successor_route) && std::ranges::any_of(registry_.forgotten_filters, is_next))
    registry_.transfers.push_back(job_move_of(next));
  inherit_backlog(registry_, *record_, next);
  registry_.transfers.push_back({transfer::HandOver{}, former, {next}});
  changes_.push_back({RouteChange::Kind::renamed, next, former});
}

void Succession::note_turn() {
  const auto has_former = [&](const RouteHolder* each) { return has_target_of(*each, *record_); };
  if (std::ranges::any_of(holders_, has_former)) return;
  auto& turns = record_->turns;
  if (turns.size() >= max_remembered_turns) turns.erase(turns.begin() + 1);
  // A replay starts at the first turn, which has taken the events since the last process.
  const bool is_dated_back = turns.empty() && record_->unheld_since != Timestamp();
  turns.push_back(
      {whole_target_of(*record_), is_dated_back ? record_->unheld_since : registry_.now});
}

void Succession::redirect_to(const RouteHolder& next, const std::string& former_target) {
  for (auto& [owner, definition] : record_->definitions)
    definition.versions.clear();
  put_in_force(next.route, target_of(next));
  // A job route that becomes a subscriber leaves its service for good, and so does its rollback.
  if (next.owner == subscribers_owner || record_->owner == subscribers_owner) {
    record_->definitions.clear();
    record_->registered_types = announced_types(*record_);
    announce_types(*record_, {});
  }
  record_->owner = next.owner;
  record_->definitions[next.owner] = {next.route, next.destination};
  sort_backlog(former_target);
  changes_.push_back({RouteChange::Kind::redirected, name()});
}

// The backlog was chosen by earlier filters, which the present destination may not share.
void Succession::sort_backlog(const std::string& former_target) {
  if (set_aside_excluded(registry_, *record_, former_target)) {
    // The same deployment may have given the former target another route.
    for (const auto& each : changes_) {
      const bool has_new_target =
          each.kind == RouteChange::Kind::added || each.kind == RouteChange::Kind::redirected;
      const auto* const other = has_new_target ? find_in_force(registry_, each.route) : nullptr;
      if (other != nullptr && target_of(*other) == without_variant(former_target))
        collect_side_places(registry_, *other, true);
    }
  }
  collect_side_places(registry_, *record_, true);
}

// A version has a term of its own, because a process without grants writes no holders.
void Succession::unite_filters(milliseconds term) {
  std::erase_if(record_->registered_types, [&](const std::string& type) {
    return std::ranges::all_of(holders_, [&](auto* each) { return matches(each->route, type); });
  });
  std::vector<Route> held;
  for (const auto* const each : holders_) {
    auto version = version_of(*record_, each->route);
    if (has_target_of(*each, *record_) && !has_alike(held, version))
      held.push_back(std::move(version));
  }
  if (held.empty()) return;
  auto& versions = record_->definitions.at(record_->owner).versions;
  const auto agrees = [&](const Route& each) { return are_stored_alike(each, route()); };
  if (std::ranges::none_of(held, agrees) &&
      std::ranges::none_of(versions, agrees, &RouteVersion::route)) {
    if (versions.empty() && has_older_sender(registry_, name()))
      keep_version(*record_, route(), registry_.now, term);
    put_in_force(held.front(), target_of(*record_));
    changes_.push_back({RouteChange::Kind::changed, name()});
  }
  if (held.size() == 1 && agrees(held.front()) &&
      std::ranges::all_of(versions, agrees, &RouteVersion::route))
    return versions.clear();
  for (const auto& each : held)
    keep_version(*record_, each, registry_.now, term);
}

// Only 0.4.0 let owners store different filters for one destination. Those both stay.
void Succession::put_in_force(const Route& next, const std::string& target) {
  const auto former = route();
  for (auto& [owner, definition] : record_->definitions) {
    if (have_same_filter(definition.route, former) || target_of(definition) != target)
      definition.route = next;
  }
}

// Each service that sends on the route has a definition, by which `check` sees that two disagree.
void Succession::follow_owners() {
  std::set<std::string> owners;
  for (const auto* const each : holders_) {
    if (!may_serve(registry_, *each)) continue;
    const bool is_in_force = has_target_of(*each, *record_);
    if ((each->owner == record_->owner && !is_in_force) || !owners.insert(each->owner).second)
      continue;
    store_route(registry_, each->owner, route(), each->destination);
  }
}

void Succession::set_side_routes() {
  std::vector<Route> sides;
  for (const auto* const each : holders_) {
    if (has_target_of(*each, *record_) || have_same_filter(each->route, route())) continue;
    if (has_own_route(registry_, *each)) continue;
    auto side = each->route;
    side.name = side_place(name(), each->route.job ? target_of(*each) : each->destination);
    if (!has_alike(sides, side)) sides.push_back(std::move(side));
  }
  if (!std::ranges::is_permutation(sides, record_->side_routes, are_stored_alike))
    record_->side_routes = std::move(sides);
}

void Succession::take_former_places(Unrouted unrouted) {
  for (const auto* const each : holders_) {
    const auto& former = each->route.renamed_from;
    if (former.empty() || each->route.name != name() || !may_serve(registry_, *each)) continue;
    const auto* const old = find_in_force(registry_, former);
    const auto target = target_of(old != nullptr ? *old : *record_);
    // A name that has been handed over once may since belong to another route.
    const auto known = record_->former_names.find(former);
    if (known != record_->former_names.end() && (old == nullptr || known->second != target))
      continue;
    if (!is_absent(registry_, former) || is_in_transfer(registry_, former)) continue;
    // A name that has left nothing is taken at once, or its next process would add a second route.
    const bool has_left_work = old != nullptr || registry_.owed.contains(former);
    if (has_left_work && is_in_transfer(registry_, name())) return;

    record_->former_names[former] = target;
    const auto missed = record_->missed_up_to.extract(former);
    const transfer::LateHandOver late{missed ? missed.mapped() : 0,
                                      old != nullptr ? old->absent_after_seq : registry_.last_seq,
                                      unrouted, record_->filters};
    registry_.transfers.push_back({late, former, {name()}});
    inherit_backlog(registry_, *record_, former);
    if (has_left_work) changes_.push_back({RouteChange::Kind::renamed, name(), former});
    if (old == nullptr) continue;
    for (const auto& filter : old->filters)
      remember_filter(*record_, filter.route);
    const bool has_other_target =
        target != target_of(*record_) || are_other_variants(digest_of(*old), digest_of(*record_));
    const auto whole_target = whole_target_of(*old);
    erase_route(registry_, former);
    has_other_target ? sort_backlog(whole_target) : collect_side_places(registry_, *record_, false);
  }
}

}  // namespace postrider::core
