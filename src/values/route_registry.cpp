// The names of the members that are listed here are a stored format.
#include "values/route_registry.hpp"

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

void visit_route_state(auto& state, const auto& visit) {
  visit("owner", state.owner);
  visit("is_from_flag", state.is_from_flag);
  visit("never_lapses", state.never_lapses);
  visit("is_absent", state.is_absent);
  visit("absent_after_seq", state.absent_after_seq);
  visit("is_counted", state.is_counted);
  visit("older_process_until", state.older_process_until);
  visit("unheld_since", state.unheld_since);
  visit("former_names", state.former_names);
  visit("missed_up_to", state.missed_up_to);
  visit("filters", state.filters);
  visit("side_routes", state.side_routes);
  visit("turns", state.turns);
  visit("registered_types", state.registered_types);
}

void visit_transfer(auto& transfer, const auto& visit) {
  visit("kind", transfer.kind);
  visit("from", transfer.from);
  visit("to", transfer.to);
  visit("boundary_seq", transfer.boundary_seq);
  visit("unrouted", transfer.unrouted);
  visit("former_filters", transfer.former_filters);
  visit("reads_deliveries", transfer.reads_deliveries);
  visit("after_seq", transfer.after_seq);
  visit("wanted_up_to", transfer.wanted_up_to);
  visit("retired_route", transfer.retired_route);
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
}

}  // namespace

std::string encode_route_states(const RouteRegistry& registry) {
  nlohmann::json document{{"routes", nlohmann::json::object()},
                          {"transfers", nlohmann::json::array()}};
  for (const auto& [name, state] : registry.states)
    visit_route_state(state, field_writer(document["routes"][name]));
  for (const auto& transfer : registry.transfers)
    visit_transfer(transfer, field_writer(document["transfers"].emplace_back()));
  visit_left_work(registry, field_writer(document));
  return stored_text(document);
}

Result<void> decode_route_states(const std::string& text, RouteRegistry& registry) {
  if (text.empty()) return {};
  try {
    const auto document = nlohmann::json::parse(text);
    for (const auto& item : document.at("routes").items())
      visit_route_state(registry.states[item.key()], field_reader(item.value()));
    for (const auto& element : document.at("transfers"))
      visit_transfer(registry.transfers.emplace_back(), field_reader(element));
    visit_left_work(registry, field_reader(document));
    return {};
  } catch (const nlohmann::json::exception&) {
    return unreadable_stored_routes();
  }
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
