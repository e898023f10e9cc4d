#include "cli/api_views.hpp"

#include <set>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "admin/http_server.hpp"
#include "cli/api_endpoints.hpp"
#include "cli/incident_view.hpp"
#include "cli/json_text.hpp"
#include "cli/status_view.hpp"

namespace postrider::cli {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::string_view openapi_frame = R"({
  "openapi": "3.0.3",
  "info": {"title": "Postrider admin API"},
  "security": [{"token": []}],
  "components": {
    "securitySchemes": {"token": {"type": "http", "scheme": "bearer"}},
    "responses": {"problem": {
      "description": "An error, as in RFC 9457",
      "content": {"application/problem+json": {"schema": {
        "type": "object",
        "required": ["status", "detail"],
        "properties": {"status": {"type": "integer"}, "detail": {"type": "string"}}
      }}}
    }}
  }
})";

Json schema_of(const OptionHelp& help) {
  Json schema{{"type", "string"}};
  if (help.type_name.empty()) schema["type"] = "boolean";
  if (help.type_name == "N") schema["type"] = "integer";
  if (const auto words = admin::split(help.type_name, '|'); words.size() > 1)
    schema["enum"] = words;
  if (help.repeated) schema = {{"type", "array"}, {"items", schema}, {"minItems", 1}};
  schema["description"] = help.purpose;
  return schema;
}

Json parameters_of(const Endpoint& endpoint) {
  auto parameters = Json::array();
  const auto add = [&](const std::string& name, const char* place) {
    const auto& help = help_of(endpoint, name);
    parameters.push_back(
        {{"name", name}, {"in", place}, {"required", help.required}, {"schema", schema_of(help)}});
  };
  for (const auto& segment : admin::split(endpoint.path, '/')) {
    if (segment.starts_with('{')) add(segment.substr(1, segment.size() - 2), "path");
  }
  if (endpoint.method != "GET") return parameters;
  for (const auto& name : endpoint.parameters)
    add(name, "query");
  return parameters;
}

Json request_body_of(const Endpoint& endpoint) {
  Json body{{"required", true}};
  auto& schema = body["content"]["application/json"]["schema"];
  schema = {{"type", "object"}, {"additionalProperties", false}};
  for (const auto& name : endpoint.parameters) {
    const auto& help = help_of(endpoint, name);
    schema["properties"][name] = schema_of(help);
    if (help.required) schema["required"].push_back(name);
  }
  return body;
}

Json success_of(const Endpoint& endpoint) {
  Json response{{"description", endpoint.summary}};
  const auto* type = endpoint.kind == Endpoint::Kind::metrics ? "text/plain" : "application/json";
  response["content"][type] = Json::object();
  if (endpoint.kind == Endpoint::Kind::overview)
    response["content"][admin::event_stream_type] = Json::object();
  if (endpoint.kind != Endpoint::Kind::command) return response;
  response["description"] =
      command_help().at(endpoint.command).options.contains("format")
          ? fmt::format("The output of `postrider {} --format json`", endpoint.command)
          : "An object whose `message` says what was done";
  return response;
}

Json operation_of(const Endpoint& endpoint) {
  Json operation;
  operation["summary"] =
      endpoint.summary.empty() ? command_help().at(endpoint.command).purpose : endpoint.summary;
  operation["x-role"] = to_string(endpoint.role);
  if (!endpoint.command.empty()) operation["x-command"] = endpoint.command;
  operation["parameters"] = parameters_of(endpoint);
  if (endpoint.method == "POST") operation["requestBody"] = request_body_of(endpoint);
  operation["responses"]["200"] = success_of(endpoint);
  operation["responses"]["default"]["$ref"] = "#/components/responses/problem";
  return operation;
}

Json sampled_status(const observe::Sample& sample, const config::Settings& settings) {
  auto json = Json::parse(status_json(sample.status, sample.jobs, route_names(settings), {}));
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
  std::int64_t stuck_sagas = 0;
  for (const auto& count : sample.sagas)
    stuck_sagas += count.stuck_reason.empty() ? 0 : count.instances;
  json["stuck_sagas"] = stuck_sagas;
  json["route_health"] = route_health_json(sample.route_health);
  return json;
}

}  // namespace

std::string openapi_json() {
  auto document = Json::parse(openapi_frame);
  document["info"]["version"] = POSTRIDER_VERSION;
  for (const auto& endpoint : api_endpoints())
    document["paths"][endpoint.path][admin::lower_case(endpoint.method)] = operation_of(endpoint);
  return printed(document);
}

std::string overview_json(Monitor& monitor, const config::Settings& settings,
                          const admin::Principal& principal) {
  const auto snapshot = monitor.sampler().snapshot();
  Json json;
  json["principal"] = {{"name", principal.name}, {"role", to_string(principal.role)}};
  json["status"] = snapshot.sample ? sampled_status(*snapshot.sample, settings) : Json(nullptr);
  json["error"] = snapshot.error.empty() ? Json(nullptr) : Json(snapshot.error);
  auto open_circuits = monitor.health().open_circuits();
  if (snapshot.sample) {
    for (const auto& health : snapshot.sample->route_health)
      open_circuits.emplace(health.route, health.code);
  }
  json["open_circuits"] = open_circuits;
  json["reload_refused"] = monitor.reload_refused();
  json["publish_routes"] = Json::array();
  for (const auto& each : settings.routes) {
    if (!each.route.job) json["publish_routes"].push_back(each.route.name);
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

std::string route_history_json(Monitor& monitor) {
  const auto history = monitor.sampler().snapshot().history;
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
