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

/// Turns /api/v1/stores/NAME/REST into /api/v1/REST, and returns NAME.
std::optional<std::string> take_store_name(std::string& path) {
  if (path == stores_root) path = "/api/v1/overview";
  if (!path.starts_with(std::string(stores_root) + "/")) return std::nullopt;
  const auto start = stores_root.size() + 1;
  auto name = path.substr(start, path.find('/', start) - start);
  path.replace(0, start + name.size(), api_root);
  return name;
}

}  // namespace

admin::Reply AdminSite::reply(const admin::Request& request) {
  if (auto response = monitor_.probe(request)) return *std::move(response);
  if (auto refusal = access_.check_host(request)) return *std::move(refusal);
  if (!access_.has_tokens()) {
    if (request.method == "GET" && request.path == "/metrics") return monitor_.scrape();
    return admin::problem(
        403,
        "This process has no admin.tokens, so it serves only /metrics, /healthz and /readyz. Run "
        "`postrider dashboard`, or create a token with `postrider token NAME` and add it to "
        "admin.tokens.");
  }
  if (auto response = asset_for(request)) return *std::move(response);
  auto routed = request;
  const auto name = monitor_.only_store() ? std::nullopt : take_store_name(routed.path);
  const auto* endpoint = find_endpoint(routed.path);
  if (endpoint == nullptr) return admin::problem(404, "Not found.");
  if (endpoint->method != request.method) return wrong_method(*endpoint);
  auto verdict = access_.authorize(request, endpoint->role, system_clock().wall());
  if (auto* refusal = std::get_if<admin::Response>(&verdict)) return std::move(*refusal);
  const auto store = name ? monitor_.find_store(*name) : monitor_.only_store();
  if (name && !store) return admin::problem(404, "There is no store of this name.");
  if (!store && endpoint->needs_store)
    return admin::problem(400, "There are many stores. Call this below /api/v1/stores/NAME.");
  if (store && !store->session())
    return admin::problem(503, "The store has not started. " + store->failure());
  return dispatch(*endpoint, routed, std::get<admin::Principal>(verdict), store);
}

admin::Reply AdminSite::dispatch(const Endpoint& endpoint, const admin::Request& request,
                                 const admin::Principal& principal, const Monitor::Store& store) {
  const auto self = shared_from_this();
  switch (endpoint.kind) {
    case Endpoint::Kind::metrics:
      return monitor_.scrape();
    case Endpoint::Kind::openapi:
      return admin::Response{200, "application/json", openapi_json(!monitor_.only_store())};
    case Endpoint::Kind::document:
    case Endpoint::Kind::stream:
      return admin::Deferred{admin::Pool::monitoring,
                             [self, &endpoint, principal, store] {
                               return admin::Response{
                                   200, "application/json",
                                   endpoint.document(self->monitor_, store.get(), principal)};
                             },
                             endpoint.kind == Endpoint::Kind::stream &&
                                 request.header("accept") == admin::event_stream_type};
    case Endpoint::Kind::command:
      break;
  }
  const auto call = [self, &endpoint, request, principal, store] {
    return self->command(endpoint, request, principal, store.get());
  };
  return admin::Deferred{admin::Pool::commands, call};
}

admin::Response AdminSite::command(const Endpoint& endpoint, const admin::Request& request,
                                   const admin::Principal& principal, StoreMonitor* store) const {
  if (store == nullptr) return call_command(endpoint, request, principal, session_);
  // A database that hangs must not take the threads that the other stores need.
  std::unique_lock trial(store->trial(), std::defer_lock);
  if (!monitor_.only_store() && store->sampler().is_failing() && !trial.try_lock())
    return admin::problem(503, "The database of this store is failing. Try again later.");
  auto response = call_command(endpoint, request, principal, *store->session());
  if (endpoint.method == "POST") store->sampler().invalidate();
  return response;
}

}  // namespace postrider::cli
