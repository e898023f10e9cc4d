#include "runtime/subscribers/registering.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "core/routes/places.hpp"
#include "core/routes/registration.hpp"
#include "engine/route_member.hpp"
#include "runtime/routes/own_routes.hpp"
#include "runtime/routes/registry_tables.hpp"
#include "tables/table_check.hpp"
#include "values/subscriber.hpp"

namespace postrider::runtime {
namespace {

Result<RouteRegistry> visit_registry(const Session& session, const Declarations& declared,
                                     core::RegisteredUntil until) {
  const auto own = session_of_subscribers(session, declared);
  RouteRegistry seen;
  std::optional<core::RouteRefusal> refusal;
  engine::RouteMemberOptions options{{}, route_policy(own.settings(), subscribers_owner), false};
  options.policy.counts_absences = false;
  options.policy.from_beginning = declared.from_beginning;
  options.on_look = [&](const RouteRegistry& registry, const auto&) { seen = registry; };
  options.reconcile = [&](RouteRegistry& registry, const core::RoutePolicy& policy) {
    refusal = core::refusal_of(registry, own_routes(own, subscribers_owner, false));
    if (refusal && refusal->kind == core::RouteRefusal::Kind::too_many) return core::RouteChanges();
    refusal.reset();
    return core::register_subscribers(registry, declared.subscribers, policy, until);
  };
  const auto store = registry_store_of(own, subscribers_owner);
  engine::RouteMember visitor(*store, system_clock(), std::move(options));
  auto visited = visitor.visit(own.deadline());
  if (!visited && visited.error().code == ErrorCode::permission_denied) {
    visited.error().message =
        "this user may not store subscribers. Run `postrider migrate --grants`, and give it the "
        "role relay as well.";
  }
  if (!visited) return visited.error();
  if (refusal) return refusal_error(*refusal);
  return seen;
}

// A worker without subscribers reads no events, so it cannot end such a retirement by itself.
bool awaits_reader(const RouteRegistry& registry, const std::string& name) {
  const auto* const record = core::find_in_force(registry, name);
  return record != nullptr && record->is_absent() && registry.readers.empty() &&
         registry.first_unread_seq <= record->absent_after_seq;
}

std::string unread_events_text(const std::string& name) {
  return fmt::format(
      "the subscriber cannot be retired yet, because no process has read its last events. Run a "
      "worker with this or any other subscriber until it has caught up. To give those events up, "
      "run `postrider route forget {} --discard`.",
      name);
}

}  // namespace

Session session_of_subscribers(const Session& session, const Declarations& declared) {
  auto loaded = session.loaded();
  auto& settings = loaded.settings;
  settings.routes.clear();
  for (const auto& route : declared.subscribers)
    settings.routes.emplace_back().route = route;
  settings.retired_routes = declared.retired;
  settings.removed_routes = {};
  settings.relay.unrouted = declared.unrouted.value_or(settings.relay.unrouted);
  settings.schedules.clear();
  settings.relay.name = replica_name();
  // The replication slot belongs to the relay that has been configured for it.
  if (settings.read.source == EventSource::wal) settings.read.source = EventSource::automatic;
  auto own = session;
  own.use(std::move(loaded), session.path());
  return own;
}

Result<RouteRegistry> register_subscribers(const Session& session, const Declarations& declared,
                                           core::RegisteredUntil until) {
  auto tables = tables_of(session);
  POSTRIDER_TRY(check_tables(tables));
  if (declared.subscribers.empty()) return RouteRegistry();
  Declarations added{declared.subscribers, {}, {}, {}};
  added.from_beginning = declared.from_beginning;
  return visit_registry(session, added, until);
}

std::shared_ptr<service::Service> retiring_service(const Session& session,
                                                   const Declarations& declared,
                                                   observe::Log& log) {
  const auto warned = std::make_shared<std::set<std::string>>();
  const auto step = [&session, &log, declared,
                     warned](const service::Context& context) -> Result<service::Next> {
    const auto registry =
        POSTRIDER_TRY(visit_registry(session, declared, core::RegisteredUntil::started));
    for (const auto& name : declared.retired) {
      if (awaits_reader(registry, name) && warned->insert("unread " + name).second) {
        log.write(Severity::warning, "retirement_waits",
                  {{"route", name}, {"detail", unread_events_text(name)}});
      }
      if (core::holders_of(registry, name).empty() || !warned->insert(name).second) continue;
      const auto [fault, advice] = conflict_text({core::NameConflict::Kind::retired_in_use, name});
      log.write(Severity::warning, "route_name_disputed",
                {{"route", name}, {"detail", fmt::format("{} {}", fault, advice)}});
    }
    const auto is_left = [&](const auto& name) { return registry.routes.contains(name); };
    if (registry.transfers.empty() && std::ranges::none_of(declared.retired, is_left))
      return service::Next::done();
    return service::Next::at(context.now() + session.settings().relay.lease_time);
  };
  return service::make_service("retired_subscribers", step);
}

Result<void> discount_reading_workers(Tables& tables, core::HousekeepingState& state) {
  const auto registry = POSTRIDER_TRY(read_registry(tables));
  if (core::is_read_by_workers(registry)) state.relay_has_lease = false;
  return {};
}

}  // namespace postrider::runtime
