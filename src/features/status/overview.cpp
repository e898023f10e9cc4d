#include "features/status/overview.hpp"

#include <set>

#include <nlohmann/json.hpp>

#include "cli/json_text.hpp"
#include "features/status/status_view.hpp"
#include "features/status/store_health.hpp"

namespace postrider::cli {
namespace {

using Json = nlohmann::ordered_json;

Json sampled_status(const observe::Sample& sample, const config::Settings& settings) {
  auto json =
      Json::parse(status_json(sample.status, sample.jobs, route_names(settings, sample.flow), {}));
  json.erase("schedules");  // not sampled
  json["sampled_at"] = json_if(sample.at);
  json["lag_ms"] = observe::lag_of(sample.status).value_or(milliseconds(0)).count();
  for (auto& partition : json["partitions"]) {
    const auto found = sample.partition_backlog.find(partition["partition"].get<std::int64_t>());
    partition["backlog"] = found == sample.partition_backlog.end() ? 0 : found->second;
  }
  std::int64_t inbox_failed = 0;
  for (const auto& backlog : sample.inbox)
    inbox_failed += backlog.failed;
  json["inbox_failed"] = inbox_failed;
  json["only_subscribers"] = sample.flow.has_only_subscribers;
  add_sample_json(sample, settings, json);
  return json;
}

}  // namespace

std::string overview_json(const Monitor& monitor, StoreMonitor* store,
                          const admin::Principal& principal) {
  Json json;
  json["principal"] = {{"name", principal.name}, {"role", to_string(principal.role)}};
  if (store == nullptr) {
    const auto error = monitor.discovery_error().value_or("");
    json["stores"] = store_health_json(monitor);
    json["discovery_error"] = error.empty() ? Json(nullptr) : Json(error);
    json["reload_refused"] = monitor.reload_refused();
    return printed(json);
  }
  const auto session = store->session();
  const auto& settings = session->settings();
  const auto snapshot = store->sampler().snapshot();
  if (const auto failure = store->failure(); !failure.empty()) json["failure"] = failure;
  json["status"] = snapshot.sample ? sampled_status(*snapshot.sample, settings) : Json(nullptr);
  json["error"] = snapshot.error.empty() ? Json(nullptr) : Json(snapshot.error);
  auto open_circuits = store->health().open_circuits();
  if (snapshot.sample) {
    for (const auto& health : snapshot.sample->route_health)
      open_circuits.emplace(health.route, health.code);
  }
  json["open_circuits"] = open_circuits;
  json["reload_refused"] = monitor.reload_refused();
  json["publish_routes"] = Json::array();
  json["job_routes"] = Json::array();
  for (const auto& each : settings.routes) {
    json[each.route.job ? "job_routes" : "publish_routes"].push_back(each.route.name);
  }
  json["configured_routes"] = route_names(settings);
  if (snapshot.sample) {
    for (const auto& [name, makes_jobs] : snapshot.sample->flow.unconfigured_routes)
      json[makes_jobs ? "job_routes" : "publish_routes"].push_back(name);
  }
  json["history"] = Json::array();
  for (const auto& trend : snapshot.history) {
    json["history"].push_back({{"at", json_if(trend.at)},
                               {"lag_ms", trend.lag.count()},
                               {"written_per_second", trend.written_per_second},
                               {"routed_per_second", trend.routed_per_second}});
  }
  return printed(json);
}

std::string route_history_json(const Monitor& /*monitor*/, StoreMonitor* store,
                               const admin::Principal& /*principal*/) {
  const auto history = store->sampler().snapshot().history;
  std::set<std::string> routes;
  Json json{{"at", Json::array()}, {"routes", Json::object()}};
  for (const auto& trend : history) {
    json["at"].push_back(json_if(trend.at));
    for (const auto& [route, values] : trend.routes)
      routes.insert(route);
  }
  for (const auto& route : routes) {
    auto& columns = json["routes"][route];
    for (const auto& trend : history) {
      const auto found = trend.routes.find(route);
      const auto values = found == trend.routes.end() ? observe::RouteTrend() : found->second;
      const auto& rate = values.delivered_per_second;
      columns["lag_ms"].push_back(values.lag.count());
      columns["waiting"].push_back(values.waiting);
      columns["dead"].push_back(values.dead);
      columns["delivered_per_second"].push_back(rate ? Json(*rate) : Json(nullptr));
    }
  }
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace postrider::cli
