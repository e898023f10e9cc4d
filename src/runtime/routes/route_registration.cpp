#include "runtime/routes/route_registration.hpp"

#include <algorithm>
#include <filesystem>
#include <ranges>
#include <span>
#include <system_error>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/digest.hpp"
#include "core/routes/registration.hpp"
#include "engine/route_member.hpp"
#include "engine/worker_identity.hpp"
#include "runtime/routes/own_routes.hpp"
#include "runtime/routes/registry_tables.hpp"
#include "runtime/routes/route_history.hpp"

namespace postrider::runtime {
namespace {

/// The containers of different services often have their files under one path.
std::string configuration_digest(const Session& session) {
  const auto host = engine::this_host().text;
  std::error_code unknown;
  const auto file = std::filesystem::absolute(session.path().value_or(""), unknown);
  const auto digest =
      sha256({host.substr(0, host.find('/')) + '\n' + file.lexically_normal().string()});
  return fmt::format("{:02x}", fmt::join(std::span(digest).first(8), ""));
}

std::vector<Route> configured_routes(const Session& session) {
  return session.settings().routes | std::views::transform(&config::RouteSettings::route) |
         std::ranges::to<std::vector>();
}

}  // namespace

std::vector<std::string> withdrawn_routes(const Session& session, const RouteRegistry& registry) {
  std::vector<std::string> names;
  if (!session.path()) return names;
  const auto routes = configured_routes(session);
  for (const auto& [name, record] : registry.routes) {
    const auto needs_it = [&](const Route& each) {
      return each.name == record.name() || each.renamed_from == record.name();
    };
    if (!record.registered_by.empty() && std::ranges::none_of(routes, needs_it) &&
        record.registered_by == configuration_digest(session))
      names.push_back(name);
  }
  return names;
}

Result<std::vector<std::string>> register_routes(const Session& session, Deadline deadline) {
  std::vector<std::string> names;
  const auto routes = configured_routes(session);
  const auto store = registry_store_of(session, program_relays);
  auto tables = tables_of(session);
  if (!POSTRIDER_TRY(tables.first<std::string>("stored_routes_get")) &&
      POSTRIDER_TRY(inspect::had_stored_routes(tables))) {
    // Any change restores a lost row, and records the loss for `verify`.
    POSTRIDER_TRY(store->change([](auto&, auto&) { return Result<void>(); }, deadline));
  }
  if (routes.empty() && !session.path()) return names;
  const auto before = POSTRIDER_TRY(store->read(deadline));
  for (const auto& route : core::unregistered_routes(before, routes))
    names.push_back(route.name);
  if (!names.empty() && before.routes.size() + names.size() > core::max_stored_routes)
    return refusal_error({core::RouteRefusal::Kind::too_many, names.back()});

  engine::RouteMemberOptions options{{}, {}, false};
  options.policy.term = route_policy(session.settings(), program_relays).term;
  options.policy.unrouted = session.settings().relay.unrouted;
  options.policy.withdrawn = withdrawn_routes(session, before);
  if (names.empty() && options.policy.withdrawn.empty()) return names;
  options.reconcile = [&](RouteRegistry& registry, const core::RoutePolicy& policy) {
    return core::register_routes(registry, routes, policy, configuration_digest(session));
  };
  POSTRIDER_TRY(engine::RouteMember(*store, system_clock(), std::move(options)).visit(deadline));
  return names;
}

}  // namespace postrider::runtime
