#include "daemon/admin_site.hpp"

#include "admin/assets.hpp"
#include "cli/api_call.hpp"

namespace postrider::cli {
namespace {

// The page holds no data, and has to load before anybody can sign in.
std::optional<admin::Response> asset_for(const admin::Request& request) {
  if (request.method != "GET") return std::nullopt;
  const auto path = request.path == "/" ? "/index.html" : request.path;
  for (const auto& asset : admin::assets()) {
    if (asset.path != path) continue;
    return admin::Response{200, std::string(asset.content_type) + "; charset=utf-8",
                           std::string(asset.content)};
  }
  return std::nullopt;
}

admin::Response wrong_method(const Endpoint& endpoint) {
  auto response = admin::problem(405, "This method is not allowed for this path.");
  response.headers["Allow"] = endpoint.method;
  return response;
}

}  // namespace

admin::Reply AdminSite::reply(const admin::Request& request) {
  if (auto response = monitor_.probe(request)) return *std::move(response);
  if (auto refusal = access_.check_host(request)) return *std::move(refusal);
  if (auto response = asset_for(request)) return *std::move(response);
  const auto* endpoint = find_endpoint(request.path);
  if (endpoint == nullptr) return admin::problem(404, "Not found.");
  if (endpoint->method != request.method) return wrong_method(*endpoint);
  auto verdict = access_.authorize(request, endpoint->role, system_clock().wall());
  if (auto* refusal = std::get_if<admin::Response>(&verdict)) return std::move(*refusal);
  return dispatch(*endpoint, request, std::get<admin::Principal>(verdict));
}

admin::Reply AdminSite::dispatch(const Endpoint& endpoint, const admin::Request& request,
                                 const admin::Principal& principal) {
  const auto self = shared_from_this();
  switch (endpoint.kind) {
    case Endpoint::Kind::metrics:
      return monitor_.scrape();
    case Endpoint::Kind::openapi:
      return admin::Response{200, "application/json", openapi_json()};
    case Endpoint::Kind::document:
    case Endpoint::Kind::stream:
      return admin::Deferred{
          admin::Pool::monitoring,
          [self, &endpoint, principal] { return self->document(endpoint, principal); },
          endpoint.kind == Endpoint::Kind::stream &&
              request.header("accept") == admin::event_stream_type};
    case Endpoint::Kind::command:
      break;
  }
  const auto call = [self, &endpoint, request, principal] {
    auto response = call_command(endpoint, request, principal, self->session_);
    if (endpoint.method == "POST") self->monitor_.sampler().invalidate();
    return response;
  };
  return admin::Deferred{admin::Pool::commands, call};
}

admin::Response AdminSite::document(const Endpoint& endpoint, const admin::Principal& principal) {
  return {200, "application/json", endpoint.document(monitor_, session_, principal)};
}

}  // namespace postrider::cli
