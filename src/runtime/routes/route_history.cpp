#include "runtime/routes/route_history.hpp"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "values/subscriber.hpp"

namespace postrider::inspect {
namespace {

constexpr std::int64_t kept_configurations = 1000;
constexpr Timestamp end_of_history{std::chrono::years(8000)};

std::string encode_routes(const RecordedRoutes& routes) {
  auto list = nlohmann::ordered_json::array();
  for (const auto& [route, address] : routes) {
    nlohmann::ordered_json entry;
    entry["name"] = route.name;
    entry["to"] = address;
    entry["job"] = route.job.has_value();
    entry["events"] = route.events;
    entry["aggregate_types"] = route.aggregate_types;
    entry["match_headers"] = route.match_headers;
    entry["stored"] = true;
    list.push_back(std::move(entry));
  }
  return list.dump(-1, ' ', true, nlohmann::ordered_json::error_handler_t::replace);
}

std::optional<RecordedRoutes> decode_routes(const std::string& text) {
  using Strings = std::vector<std::string>;
  try {
    RecordedRoutes routes;
    for (const auto& entry : nlohmann::ordered_json::parse(text)) {
      auto& [route, address] = routes.emplace_back();
      route.name = entry.at("name").get<std::string>();
      address = entry.at("to").get<std::string>();
      if (entry.at("job").get<bool>()) route.job = JobPolicy();
      route.events = entry.at("events").get<Strings>();
      route.aggregate_types = entry.at("aggregate_types").get<Strings>();
      route.match_headers = entry.at("match_headers").get<Strings>();
    }
    return routes;
  } catch (const nlohmann::ordered_json::exception&) {
    return std::nullopt;  // A damaged row counts as no record.
  }
}

}  // namespace

Result<void> record_routes(Tables& tables, const RecordedRoutes& routes, const std::string& relay,
                           Timestamp started_at, std::int64_t tokens) {
  const auto encoded = encode_routes(routes);
  const auto latest =
      POSTRIDER_TRY(tables.select<Timestamp, std::string>("history_at", {{":at", end_of_history}}));
  for (const auto& [since, stored] : latest) {
    if (since >= started_at || stored == encoded) return {};
  }
  const auto expired = POSTRIDER_TRY(
      tables.first<Timestamp>("history_first_expired", {{":kept", kept_configurations - 1}}));
  const SqlParameter fence{":tokens", tokens};
  if (expired) POSTRIDER_TRY(tables.execute_queued("history_delete", {{":at", *expired}, fence}));
  return tables.execute_queued(
      "history_insert",
      {{":started_at", started_at}, {":relay", relay}, {":routes", encoded}, fence});
}

Result<std::optional<RecordedRoutes>> routes_at(Tables& tables, Timestamp time) {
  const auto rows = tables.select<Timestamp, std::string>("history_at", {{":at", time}});
  if (!rows && !is_table_unavailable(rows.error())) return rows.error();
  if (!rows || rows->empty()) return std::optional<RecordedRoutes>();
  return decode_routes(std::get<std::string>(rows->front()));
}

// Before 0.8.0, only subscribers and the routes of other processes were always stored.
Result<bool> had_stored_routes(Tables& tables) {
  const auto rows = tables.select<Timestamp, std::string>("history_at", {{":at", end_of_history}});
  if (!rows && !is_table_unavailable(rows.error())) return rows.error();
  if (!rows || rows->empty() || !decode_routes(std::get<std::string>(rows->front()))) return false;
  const auto was_stored = [](const nlohmann::json& entry) {
    return entry.contains("stored") || entry.value("to", "").starts_with('(') ||
           entry.value("name", "").starts_with(subscriber_prefix);
  };
  return std::ranges::any_of(nlohmann::json::parse(std::get<std::string>(rows->front())),
                             was_stored);
}

}  // namespace postrider::inspect
