#include "runtime/routes/route_log.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/routes/places.hpp"
#include "runtime/routes/own_routes.hpp"
#include "values/subscriber.hpp"

namespace postrider::runtime {

void RouteLog::plan(const RouteRegistry& registry, const core::RoutePolicy& policy) {
  const auto has_run = [&](const std::string& name) {
    return registry.routes.at(name).registered_by.empty();
  };
  if (std::ranges::none_of(core::route_names(registry), has_run)) return;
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
  auto holders = core::holders_by_route(registry);
  const auto twins = core::twin_job_routes(registry);
  for (const auto& own : own_) {
    const auto& name = own.route.name;
    const auto* const record = core::find_in_force(registry, name);
    if (record != nullptr) warn_of_other_definitions(*record, own, holders[name]);
    if (twins.contains(name)) warn("job_made_twice", name, twin_text(twins.at(name)));
  }
  warn_of_conflicts(registry);
  warned_ = std::exchange(found_, {});
}

void RouteLog::transfer_failed(const std::string& place, const Error& error) {
  log_.write(Severity::warning, "route_transfer_failed",
             {{"route", place}, {"detail", error.message}});
}

void RouteLog::warn_of_conflicts(const RouteRegistry& registry) {
  using enum core::NameConflict::Kind;
  std::set<std::string> names;
  for (const auto& own : own_) {
    names.insert({own.route.name, own.route.renamed_from});
    names.insert(own.retires.begin(), own.retires.end());
  }
  for (const auto& each : core::disagreements(registry)) {
    if (!names.contains(each.route) && (each.kind != two_names || !names.contains(each.other_name)))
      continue;
    if (each.kind == two_names || each.kind == retired_in_use) {
      const auto [fault, advice] = conflict_text(each);
      warn("route_name_disputed", each.route, fmt::format("{} {}", fault, advice));
    } else if (!each.owner.empty() || each.kind == taking_turns) {
      warn("route_name_shared", each.route,
           "two services have different routes of this name, so one of them misses events. Rename "
           "one. `postrider check` has the details.");
    }
  }
}

void RouteLog::warn_of_other_definitions(const RouteRecord& record, const RouteHolder& own,
                                         const core::RouteHolders& holders) {
  const auto& name = own.route.name;
  const auto has_other_target = [&](const RouteHolder* each) {
    return !core::has_target_of(*each, record);
  };
  const auto has_other_filter = [&](const Route* each) {
    return !have_same_filter(*each, own.route);
  };
  const auto awaited = std::ranges::find_if(record.registered_types, [&](const std::string& type) {
    return std::ranges::none_of(holders, [&](auto* each) { return matches(each->route, type); });
  });
  const auto differs = [&](const RouteHolder* each) { return has_other_filter(&each->route); };
  if (std::ranges::any_of(holders, has_other_target)) {
    warn("route_redefined", name,
         "another process has a different destination for this route, and each event goes to only "
         "one of them. If they are different routes, rename one.");
  } else if (is_subscriber(own.route) && !are_placed_alike(own.route, record.route())) {
    warn("route_redefined", name,
         "another process has this subscriber in a different queue, and its jobs stay there until "
         "that process has ended. If they are different subscribers, rename one.");
  } else if (awaited != record.registered_types.end()) {
    warn("handler_missing", name,
         fmt::format(
             "a version that has not started yet has registered the type {0}. Its jobs wait, "
             "and hold up their aggregates. If that version is withdrawn, run `postrider route "
             "forget {1} --type {2}`.",
             *awaited, name,
             awaited->find('*') == std::string::npos ? *awaited : "'" + *awaited + "'"));
  } else if (std::ranges::any_of(holders, differs) ||
             std::ranges::any_of(core::definitions_of(record), has_other_filter)) {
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
