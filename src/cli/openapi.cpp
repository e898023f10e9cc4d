#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "admin/http_server.hpp"
#include "cli/api_endpoints.hpp"
#include "cli/json_text.hpp"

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
  if (endpoint.kind == Endpoint::Kind::stream)
    response["content"][admin::event_stream_type] = Json::object();
  if (endpoint.kind != Endpoint::Kind::command) return response;
  response["description"] =
      fmt::format("The output of `postrider {} --format json`", endpoint.command);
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

void add_store_paths(Json& paths) {
  const Json store{
      {"name", "store"}, {"in", "path"}, {"required", true}, {"schema", {{"type", "string"}}}};
  for (const auto& endpoint : api_endpoints()) {
    if (!endpoint.path.starts_with(api_root)) continue;
    auto item = paths[endpoint.path];
    if (endpoint.needs_store) paths.erase(endpoint.path);
    item["parameters"].push_back(store);
    paths[fmt::format("{}/{{store}}{}", stores_root, endpoint.path.substr(api_root.size()))] = item;
  }
  auto list = paths["/api/v1/overview"];
  list["get"]["summary"] = list["get"]["responses"]["200"]["description"] =
      "List the stores by health, once or as a stream";
  paths["/api/v1/overview"] = list;
  paths[std::string(stores_root)] = list;
}

}  // namespace

std::string openapi_json(bool has_many_stores) {
  auto document = Json::parse(openapi_frame);
  document["info"]["version"] = POSTRIDER_VERSION;
  for (const auto& endpoint : api_endpoints())
    document["paths"][endpoint.path][admin::lower_case(endpoint.method)] = operation_of(endpoint);
  if (has_many_stores) add_store_paths(document["paths"]);
  return printed(document);
}

}  // namespace postrider::cli
