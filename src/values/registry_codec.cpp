// The names of the members that are listed here are a stored format.
#include "values/registry_codec.hpp"

#include <cstdint>

#include <nlohmann/json.hpp>

namespace postrider {
namespace {

/// These conversions stay out of nlohmann's own, which an application may define for `Route`.
template <class T>
nlohmann::json registry_json(const T& value) {
  return value;
}

nlohmann::json registry_json(const Route& route) {
  return route_entry(route);
}

nlohmann::json registry_json(const std::optional<Route>& route) {
  return route ? route_entry(*route) : nlohmann::json();
}

nlohmann::json registry_json(const KnownFilter& filter) {
  auto entry = route_entry(filter.route);
  entry["last_seq"] = filter.last_seq;
  entry["is_sorted_out"] = filter.is_sorted_out;
  return entry;
}

nlohmann::json registry_json(Timestamp time) {
  return time.time_since_epoch().count();
}

nlohmann::json registry_json(const DestinationTurn& turn) {
  return {{"target", turn.target}, {"at", registry_json(turn.at)}};
}

template <class T>
nlohmann::json registry_json(const std::vector<T>& values) {
  auto list = nlohmann::json::array();
  for (const auto& value : values)
    list.push_back(registry_json(value));
  return list;
}

template <class T>
void read_registry_json(const nlohmann::json& json, T& value) {
  json.get_to(value);
}

void read_registry_json(const nlohmann::json& json, Route& route) {
  route = route_of_entry(json, program_relays);
}

void read_registry_json(const nlohmann::json& json, std::optional<Route>& route) {
  if (!json.is_null()) read_registry_json(json, route.emplace());
}

void read_registry_json(const nlohmann::json& json, KnownFilter& filter) {
  read_registry_json(json, filter.route);
  filter.last_seq = json.value("last_seq", filter.last_seq);
  filter.is_sorted_out = json.value("is_sorted_out", false);
}

void read_registry_json(const nlohmann::json& json, Timestamp& time) {
  time = Timestamp(Timestamp::duration(json.get<std::int64_t>()));
}

void read_registry_json(const nlohmann::json& json, DestinationTurn& turn) {
  json.at("target").get_to(turn.target);
  read_registry_json(json.at("at"), turn.at);
}

template <class T>
void read_registry_json(const nlohmann::json& json, std::vector<T>& values) {
  for (const auto& element : json)
    read_registry_json(element, values.emplace_back());
}

auto field_writer(nlohmann::json& json) {
  return [&json](const char* key, const auto& value) { json[key] = registry_json(value); };
}

/// A field that an earlier version has not written keeps its default.
auto field_reader(const nlohmann::json& json) {
  return [&json](const char* key, auto& value) {
    if (json.contains(key)) read_registry_json(json.at(key), value);
  };
}

void visit_route_state(auto& record, const auto& visit) {
  visit("owner", record.owner);
  visit("is_from_flag", record.is_from_flag);
  visit("never_lapses", record.never_lapses);
  visit("registered_by", record.registered_by);
  visit("absent_after_seq", record.absent_after_seq);
  visit("held_after_seq", record.held_after_seq);
  visit("unheld_since", record.unheld_since);
  visit("former_names", record.former_names);
  visit("freed_names", record.freed_names);
  visit("missed_up_to", record.missed_up_to);
  visit("filters", record.filters);
  visit("side_routes", record.side_routes);
  visit("turns", record.turns);
  visit("registered_types", record.registered_types);
  visit("history_at", record.history_at);
  visit("rebuilt_at", record.rebuilt_at);
}

/// The fields that all kinds of transfer are stored in.
struct StoredKind {
  enum class Number : std::uint8_t {
    hand_over,
    set_aside,
    collect,
    offer,
    retire,
    make_jobs,
    move_jobs,
    backfill
  };

  Number number = Number::hand_over;
  std::int64_t boundary_seq = highest_seq;
  Unrouted unrouted = Unrouted::hold;
  std::vector<KnownFilter> former_filters = {};
  std::int64_t wanted_up_to = 0;
  std::optional<Route> retired_route = {};
  transfer::Backfill::Purpose purpose = {};
  std::int64_t replay = 0;
};

/// Version 0.7.0 has stored its backfill beside the routes, and it stays there.
bool is_stored_with_routes(const Transfer& each) {
  return each.is<transfer::Backfill>() && each.from.empty();
}

StoredKind stored_kind_of(const Transfer& each) {
  using enum StoredKind::Number;
  if (const auto* const late = each.as<transfer::LateHandOver>())
    return {hand_over, late->missed_up_to, late->unrouted, late->filters, late->wanted_up_to};
  if (const auto* const offered = each.as<transfer::Offer>())
    return {offer, offered->last_seq, Unrouted::hold, offered->former_filters,
            offered->wanted_up_to};
  if (const auto* const retirement = each.as<transfer::Retire>())
    return {retire, retirement->kept_up_to, retirement->unrouted};
  if (const auto* const jobs = each.as<transfer::MakeJobs>())
    return {.number = make_jobs, .retired_route = jobs->retired_route};
  if (const auto* const history = each.as<transfer::Backfill>()) {
    return {.number = backfill,
            .boundary_seq = history->last_seq,
            .purpose = history->purpose,
            .replay = history->replay};
  }
  if (each.is<transfer::SetAside>()) return {set_aside};
  if (each.is<transfer::Collect>()) return {collect};
  return {each.is<transfer::MoveJobs>() ? move_jobs : hand_over};
}

transfer::Kind transfer_kind_of(const StoredKind& stored) {
  using enum StoredKind::Number;
  const auto& [number, boundary, unrouted, filters, wanted_up_to, retired_route, purpose, replay] =
      stored;
  if (number == backfill) return transfer::Backfill{boundary, purpose, replay};
  if (number == set_aside) return transfer::SetAside{};
  if (number == collect) return transfer::Collect{};
  if (number == offer) return transfer::Offer{boundary, filters, wanted_up_to};
  if (number == retire) return transfer::Retire{boundary, unrouted};
  if (number == make_jobs) return transfer::MakeJobs{retired_route};
  if (number == move_jobs) return transfer::MoveJobs{};
  if (boundary == highest_seq) return transfer::HandOver{};
  return transfer::LateHandOver{boundary, wanted_up_to, unrouted, filters};
}

void visit_transfer(auto& each, auto& kind, const auto& visit) {
  visit("kind", kind.number);
  visit("from", each.from);
  visit("to", each.to);
  visit("boundary_seq", kind.boundary_seq);
  visit("unrouted", kind.unrouted);
  visit("former_filters", kind.former_filters);
  visit("reads_deliveries", each.reads_deliveries);
  visit("after_seq", each.after_seq);
  visit("wanted_up_to", kind.wanted_up_to);
  visit("retired_route", kind.retired_route);
  visit("purpose", kind.purpose);
  visit("replay", kind.replay);
}

void visit_left_work(auto& registry, const auto& visit) {
  visit("sides_with_deliveries", registry.sides_with_deliveries);
  visit("forgotten_filters", registry.forgotten_filters);
}

void visit_definition(auto& holder, const auto& visit) {
  visit("owner", holder.owner);
  visit("route", holder.route);
  visit("renamed_from", holder.route.renamed_from);
  visit("loops", holder.loops);
  visit("is_from_flag", holder.is_from_flag);
  visit("never_lapses", holder.never_lapses);
  visit("starts_from_beginning", holder.starts_from_beginning);
  visit("retires", holder.retires);
}

bool has_route_state(const RouteRecord& record) {
  return record.presence != Presence::unknown && record.presence != Presence::of_handlers;
}

void read_route_group(const std::string& owner, const RouteGroup& group, RouteRegistry& registry) {
  for (const auto& route : group.routes) {
    auto& record = registry.routes[route.name];
    const auto digest = group.destinations.find(route.name);
    record.definitions[owner] = {route, digest == group.destinations.end() ? "" : digest->second};
    record.never_lapses |= group.never_lapse.contains(route.name);
    record.owes_jobs |= group.owed_jobs.contains(route.name);
    if (group.has_handlers()) record.presence = Presence::of_handlers;
  }
  for (const auto& version : group.versions) {
    const auto record = registry.routes.find(version.route.name);
    if (record == registry.routes.end() || !record->second.definitions.contains(owner)) continue;
    auto& definition = record->second.definitions.at(owner);
    if (version.route.job.has_value() == definition.route.job.has_value())
      definition.versions.push_back(version);
  }
  if (group.has_handlers()) registry.apps[owner] = {group.program, group.app_name};
  if (const auto& [routes, after_seq, last_seq] = group.backfill; !routes.empty())
    registry.transfers.push_back({transfer::Backfill{last_seq}, "", routes, after_seq});
}

void read_route_states(const nlohmann::json& document, RouteRegistry& registry) {
  for (const auto& item : document.at("routes").items()) {
    const auto found = registry.routes.find(item.key());
    if (found == registry.routes.end() || found->second.presence == Presence::of_handlers) continue;
    auto& record = found->second;
    visit_route_state(record, field_reader(item.value()));
    record.presence = record.unheld_since == Timestamp() ? Presence::present : Presence::restarting;
    if (item.value().value("is_absent", false)) record.presence = Presence::absent;
  }
  for (const auto& element : document.at("transfers")) {
    auto& each = registry.transfers.emplace_back();
    StoredKind kind;
    visit_transfer(each, kind, field_reader(element));
    each.kind = transfer_kind_of(kind);
  }
  visit_left_work(registry, field_reader(document));
}

}  // namespace

StoredRoutes stored_routes_of(const RouteRegistry& registry) {
  StoredRoutes stored;
  for (const auto& [name, record] : registry.routes) {
    for (const auto& [owner, definition] : record.definitions) {
      auto& group = stored[owner];
      group.routes.push_back(definition.route);
      group.versions.insert(group.versions.end(), definition.versions.begin(),
                            definition.versions.end());
      if (!definition.destination.empty()) group.destinations[name] = definition.destination;
      if (record.owes_jobs && definition.route.job) group.owed_jobs.insert(name);
      if (record.never_lapses) group.never_lapse.insert(name);
    }
  }
  for (auto& [owner, group] : stored) {
    if (const auto app = registry.apps.find(owner); app != registry.apps.end()) {
      group.program = app->second.program;
      group.app_name = app->second.app_name;
    }
  }
  for (const auto& each : registry.transfers) {
    if (!is_stored_with_routes(each)) continue;
    const auto last_seq = each.as<transfer::Backfill>()->last_seq;
    stored[program_relays].backfill = {each.to, each.after_seq, last_seq};
  }
  return stored;
}

std::string encode_route_states(const RouteRegistry& registry) {
  nlohmann::json document{{"routes", nlohmann::json::object()},
                          {"transfers", nlohmann::json::array()}};
  for (const auto& [name, record] : registry.routes) {
    if (!has_route_state(record)) continue;
    auto& state = document["routes"][name];
    visit_route_state(record, field_writer(state));
    state["is_absent"] = record.is_absent();
  }
  for (const auto& each : registry.transfers) {
    if (is_stored_with_routes(each)) continue;
    const auto kind = stored_kind_of(each);
    visit_transfer(each, kind, field_writer(document["transfers"].emplace_back()));
  }
  visit_left_work(registry, field_writer(document));
  return stored_text(document);
}

Result<void> decode_registry(const StoredRoutes& stored, const std::string& states,
                             RouteRegistry& registry) {
  registry.routes.clear();
  registry.apps.clear();
  registry.transfers.clear();
  registry.sides_with_deliveries.clear();
  registry.forgotten_filters.clear();
  for (const auto& [owner, group] : stored)
    read_route_group(owner, group, registry);
  try {
    if (!states.empty()) read_route_states(nlohmann::json::parse(states), registry);
  } catch (const nlohmann::json::exception&) {
    return unreadable_stored_routes();
  }
  for (auto& [name, record] : registry.routes) {
    if (!record.definitions.contains(record.owner))
      record.owner = record.definitions.begin()->first;
  }
  return {};
}

std::string with_side_routes(const std::string& routes, const std::string& states) {
  auto stored = decode_stored_routes(routes);
  RouteRegistry registry;
  // Whoever uses the text reports what is wrong with it.
  if (!stored || !decode_registry(*stored, states, registry)) return routes;
  for (const auto& [name, record] : registry.routes) {
    for (const auto& side : record.side_routes)
      (*stored)[side_routes_owner].routes.push_back(side);
  }
  return stored->contains(side_routes_owner) ? encode_stored_routes(*stored) : routes;
}

std::string encode_definition(const RouteHolder& holder) {
  nlohmann::json document;
  visit_definition(holder, field_writer(document));
  return stored_text(document);
}

Result<void> decode_definition(const std::string& text, RouteHolder& holder) {
  try {
    const auto document = nlohmann::json::parse(text);
    visit_definition(holder, field_reader(document));
    return {};
  } catch (const nlohmann::json::exception&) {
    return Error{ErrorCode::config_invalid, Disposition::stop,
                 "a row of outbox_route_holders cannot be read. Stop the relays and apps, delete "
                 "the rows of that table, and start them again.",
                 "routes", ""};
  }
}

}  // namespace postrider
