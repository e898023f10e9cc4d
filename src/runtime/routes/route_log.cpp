#include "runtime/routes/route_log.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/routes/places.hpp"
#include "runtime/routes/own_routes.hpp"
#include "values/subscriber.hpp"

namespace postrider::runtime {

void RouteLog::plan(const RouteRegistry& registry, const core::RoutePolicy& policy) {
  if (core::route_names(registry).empty()) return;
  for (const auto& change : core::plan_deployment(registry, own_, policy)) {
    const bool is_absent = change.kind == core::RouteChange::Kind::absent;
    const auto& place = change.former_name.empty() ? change.route : change.former_name;
    log_.write(is_absent && loops_ ? Severity::warning : Severity::info,
               is_absent ? "route_absent" : "route_planned",
               {{"route", change.route},
                {"change", std::string(change_name(change.kind))},
                {"has_backlog", registry.owed.contains(place) ? "yes" : "no"},
                {"detail", change_text(change)}});
  }
}

void RouteLog::follow(const RouteRegistry& registry, const core::RouteChanges& changes) {
  using enum core::RouteChange::Kind;
  for (const auto& change : changes) {
    const auto kind = change.kind;
    if (kind != redirected && kind != renamed && kind != retired && kind != lapsed) continue;
    log_.write(kind == lapsed ? Severity::warning : Severity::info,
               fmt::format("route_{}", change_name(kind)),
               {{"route", change.route}, {"detail", change_text(change)}});
  }
  for (const auto& own : own_)
    warn_of_other_definitions(registry, own);
  for (const auto& each : core::name_conflicts(registry, milliseconds(0))) {
    const auto is_it = [&](const RouteHolder& own) { return own.route.name == each.route; };
    if (each.kind == core::NameConflict::Kind::running_together ||
        std::ranges::none_of(own_, is_it))
      continue;
    warn("route_name_shared", each.route,
         "two services have different routes of this name, so one of them misses events. Rename "
         "one. `postrider check` has the details.");
  }
  warned_ = std::exchange(found_, {});
}

void RouteLog::transfer_failed(const Error& error) {
  log_.write(Severity::warning, "route_transfer_failed", {{"detail", error.message}});
}

void RouteLog::warn_of_other_definitions(const RouteRegistry& registry, const RouteHolder& own) {
  const auto& name = own.route.name;
  const auto* const current = core::find_in_force(registry, name);
  if (current == nullptr || (own.is_from_flag && !loops_)) return;
  const auto has_other_target = [&](const RouteHolder* each) {
    return !core::has_target_of(*each, *current);
  };
  const auto has_other_filter = [&](const Route* each) {
    return !have_same_filter(*each, own.route);
  };
  if (std::ranges::any_of(core::holders_of(registry, name), has_other_target)) {
    warn("route_redefined", name,
         "another process has a different destination for this route, and each event goes to only "
         "one of them. If they are different routes, rename one.");
  } else if (is_subscriber(own.route) && !are_placed_alike(own.route, current->route())) {
    warn("route_redefined", name,
         "another process has this subscriber in a different queue, and its jobs stay there until "
         "that process has ended. If they are different subscribers, rename one.");
  } else if (const auto& types = current->registered_types; !types.empty()) {
    warn("handler_missing", name,
         fmt::format(
             "a version that has not started yet has registered the type {0}. Its jobs wait, "
             "and hold up their aggregates. If that version is withdrawn, run `postrider route "
             "forget {1} --type {0}`.",
             *types.begin(), name));
  } else if (std::ranges::any_of(core::definitions_of(*current), has_other_filter)) {
    warn("route_redefined", name,
         "another process has a different filter for this route. While both run, the route takes "
         "the events of either filter. If they are different routes, rename one.");
  }
}

void RouteLog::warn(std::string_view kind, const std::string& route, const std::string& detail) {
  if (found_.insert(route + detail).second && !warned_.contains(route + detail))
    log_.write(Severity::warning, kind, {{"route", route}, {"detail", detail}});
}

}  // namespace postrider::runtime
