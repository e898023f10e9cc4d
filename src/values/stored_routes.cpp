#include "values/stored_routes.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "values/place.hpp"
#include "values/registry_codec.hpp"

template <>
struct nlohmann::adl_serializer<std::chrono::milliseconds> {
  static void to_json(json& stored, std::chrono::milliseconds time) { stored = time.count(); }
  static void from_json(const json& stored, std::chrono::milliseconds& time) {
    time = std::chrono::milliseconds(stored.get<std::int64_t>());
  }
};

namespace postrider {
namespace {

/// Visits what decides whether an event gets a row, and what that row holds. The keys, and the
/// numbers of the enumerators, are a stored format.
template <class Visit, class... AnyRoute>
void visit_stored_fields(const Visit& visit, AnyRoute&... route) {
  visit("name", route.name...);
  visit("events", route.events...);
  visit("aggregate_types", route.aggregate_types...);
  visit("match_headers", route.match_headers...);
  visit("order", route.order...);
  visit("on_failed", route.on_failed...);
  visit("retry_delays_ms", route.retry_delays...);
  visit("timeout_ms", route.timeout...);
  if ((!route.job || ...)) return;
  visit("job", route.job->job...);
  visit("queue", route.job->queue...);
  visit("on_worker_death", route.job->on_worker_death...);
  visit("max_deaths", route.job->max_deaths...);
  visit("priority", route.job->priority...);
  visit("serial_key", route.job->serial_key...);
  visit("serial_limit", route.job->serial_limit...);
  visit("unique_key", route.job->unique_key...);
  visit("fairness_key", route.job->fairness_key...);
  visit("timeout_limit_ms", route.job->timeout_limit...);
  visit("expires_after_ms", route.job->expires_after...);
  visit("completed_event", route.job->hooks.completed_event...);
  visit("retry_event", route.job->hooks.retry_event...);
  visit("failed_event", route.job->hooks.failed_event...);
  visit("death_event", route.job->hooks.death_event...);
}

/// Visits the fields that version 0.4.0 does not write.
template <class Group, class Visit>
void visit_optional_fields(Group& group, const Visit& visit) {
  visit("app_name", group.app_name);
  visit("destinations", group.destinations);
  visit("never_lapse", group.never_lapse);
  visit("owed_jobs", group.owed_jobs);
  visit("backfill_routes", group.backfill.routes);
  visit("backfill_after_seq", group.backfill.after_seq);
  visit("backfill_last_seq", group.backfill.last_seq);
}

std::optional<StoredRoutes> parse_stored_routes(const std::string& text) {
  try {
    StoredRoutes stored;
    const auto document = nlohmann::json::parse(text);
    for (const auto& item : document.items()) {
      auto& group = stored[item.key()];
      item.value().at("program").get_to(group.program);
      visit_optional_fields(group, [&](const char* key, auto& value) {
        if (item.value().contains(key)) item.value().at(key).get_to(value);
      });
      for (const auto& entry : item.value().at("routes")) {
        group.routes.push_back(route_of_entry(entry, item.key()));
        auto route = group.routes.back();
        if (item.key() == side_routes_owner) route.name = Place::parse(route.name).route;
        if (!validate(route).empty()) return std::nullopt;
      }
      for (const auto& entry : item.value().value("versions", nlohmann::json::array())) {
        group.versions.push_back(
            {route_of_entry(entry, item.key()), entry.at("until_ms").get<std::int64_t>()});
        if (!validate(group.versions.back().route).empty()) return std::nullopt;
      }
      // The registry writes them in this order, and another order must not look like a change.
      std::ranges::sort(group.routes, {}, &Route::name);
      std::ranges::stable_sort(group.versions, {}, [](const auto& one) { return one.route.name; });
    }
    return stored;
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

}  // namespace

std::string stored_text(const nlohmann::json& document) {
  return document.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace);
}

nlohmann::json route_entry(const Route& route) {
  nlohmann::json entry{{"sends", !route.job || !route.destination.empty()}};
  visit_stored_fields([&](const char* key, const auto& value) { entry[key] = value; }, route);
  return entry;
}

Route route_of_entry(const nlohmann::json& entry, const std::string& owner) {
  Route route;
  if (entry.contains("job")) route.job.emplace();
  if (entry.at("sends").get<bool>()) route.destination = owner;
  visit_stored_fields([&](const char* key, auto& value) { entry.at(key).get_to(value); }, route);
  // Version 0.7.0 has stored `halt` in this way.
  if (entry.value("halts_key", false)) route.on_failed = OnFailed::halt;
  return route;
}

bool has_route(const std::vector<Route>& routes, const std::string& name) {
  return std::ranges::count(routes, name, &Route::name) > 0;
}

bool are_stored_alike(const Route& one, const Route& other) {
  if (one.job.has_value() != other.job.has_value()) return false;
  bool are_equal = !one.job || one.destination.empty() == other.destination.empty();
  const auto compare = [&](const char* /*key*/, const auto& value, const auto& other_value) {
    are_equal = are_equal && value == other_value;
  };
  visit_stored_fields(compare, one, other);
  // Unequal texts are stored alike if they differ only in bytes that are not UTF-8.
  return are_equal || (one.events.size() == other.events.size() &&
                       stored_text(route_entry(one)) == stored_text(route_entry(other)));
}

bool have_same_filter(const Route& one, const Route& other) {
  return std::ranges::is_permutation(one.events, other.events) &&
         std::ranges::is_permutation(one.aggregate_types, other.aggregate_types) &&
         std::ranges::is_permutation(one.match_headers, other.match_headers);
}

std::vector<Route> definitions_in_force(const StoredRoutes& stored) {
  std::vector<Route> routes;
  for (const auto& [owner, group] : stored) {
    routes.insert(routes.end(), group.routes.begin(), group.routes.end());
    for (const auto& version : group.versions) {
      const auto route = std::ranges::find(group.routes, version.route.name, &Route::name);
      if (route != group.routes.end() && route->job.has_value() == version.route.job.has_value())
        routes.push_back(version.route);
    }
  }
  return routes;
}

bool is_stored_route(const StoredRoutes& stored, const std::string& name) {
  return std::ranges::any_of(stored,
                             [&](const auto& each) { return has_route(each.second.routes, name); });
}

std::string encode_stored_routes(const StoredRoutes& stored, bool only_routes) {
  auto document = nlohmann::json::object();
  for (const auto& [owner, group] : stored) {
    if (group.routes.empty()) continue;
    if (!only_routes) {
      auto& fields = document[owner];
      fields["program"] = group.program;
      visit_optional_fields(group,
                            [&](const char* key, const auto& value) { fields[key] = value; });
    }
    document[owner]["owed_jobs"] = group.owed_jobs;
    for (const auto& route : group.routes)
      document[owner]["routes"].push_back(route_entry(route));
    for (const auto& version : group.versions) {
      if (!has_route(group.routes, version.route.name)) continue;
      auto entry = route_entry(version.route);
      if (!only_routes) entry["until_ms"] = version.until_ms;
      document[owner]["versions"].push_back(std::move(entry));
    }
  }
  return stored_text(document);
}

Result<StoredRoutes> decode_stored_routes(const std::string& text) {
  if (text.empty()) return StoredRoutes();
  if (auto stored = parse_stored_routes(text)) return *std::move(stored);
  return unreadable_stored_routes();
}

Error unreadable_stored_routes() {
  return Error{ErrorCode::config_invalid, Disposition::stop,
               "the stored routes cannot be read. Stop the relays and apps, delete the row of "
               "outbox_stored_routes, and start them again.",
               "routes", ""};
}

}  // namespace postrider
