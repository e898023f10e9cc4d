#include "features/routes/route_history.hpp"

#include <nlohmann/json.hpp>

#include "features/common/statements.hpp"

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

Result<void> trim_history(SqlSession& session) {
  const auto expired = maintenance::run(session, "history_first_expired",
                                        {{":kept", kept_configurations}}, {SqlType::time});
  if (!expired) return expired.error();
  if (expired->rows.empty()) return {};
  const auto deleted =
      maintenance::run(session, "history_delete", {{":at", expired->rows.front()[0]}});
  if (!deleted) return deleted.error();
  return {};
}

}  // namespace

Result<void> record_routes(SqlSession& session, const RecordedRoutes& routes,
                           const std::string& relay, Timestamp started_at) {
  const auto encoded = encode_routes(routes);
  const auto latest = maintenance::run(session, "history_at", {{":at", end_of_history}},
                                       {SqlType::time, SqlType::text});
  if (!latest) return latest.error();
  if (!latest->rows.empty()) {
    const auto& row = latest->rows.front();
    const bool superseded = std::get<Timestamp>(row[0]) >= started_at;
    if (superseded || maintenance::text_of(row[1]) == encoded) return {};
  }
  const auto inserted =
      maintenance::run(session, "history_insert",
                       {{":started_at", started_at}, {":relay", relay}, {":routes", encoded}});
  if (!inserted) return inserted.error();
  return trim_history(session);
}

Result<std::optional<RecordedRoutes>> routes_at(Tables& tables, Timestamp time) {
  const auto rows = tables.select("history_at", {{":at", time}}, {SqlType::time, SqlType::text});
  if (!rows && !is_table_unavailable(rows.error())) return rows.error();
  if (!rows || rows->empty()) return std::optional<RecordedRoutes>();
  return decode_routes(maintenance::text_of(rows->front()[1]));
}

}  // namespace postrider::inspect
