// `route plan`.

#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/every_store.hpp"
#include "cli/json_text.hpp"
#include "cli/table.hpp"
#include "core/routes/places.hpp"
#include "features/common/fields.hpp"
#include "features/routes/commands.hpp"
#include "runtime/routes/own_routes.hpp"
#include "runtime/routes/registry_tables.hpp"
#include "runtime/routes/route_places.hpp"
#include "runtime/routes/route_registration.hpp"
#include "tables/table_check.hpp"

namespace postrider::cli {
namespace {

struct PlannedChange {
  core::RouteChange change;
  std::string detail;
  std::int64_t waiting = 0;
  std::int64_t failed = 0;
  std::int64_t unread = 0;  ///< No relay has read these yet. They are part of `waiting`.
  bool needs_attention = false;
};

using RoutePlan = std::vector<PlannedChange>;

/// Counts the unread events that a route's last process has left behind, or would now. A relay that
/// runs will read those that have only just been written.
Result<std::int64_t> count_left_unread(Tables& tables, const RouteRegistry& registry,
                                       const RouteRecord& record, milliseconds lease_time) {
  const auto& name = record.name();
  const auto unread = POSTRIDER_TRY(
      runtime::count_unread(tables, {record.route()}, core::last_event_wanted(registry, name)));
  const bool keeps_up = !record.is_absent() && !registry.readers.empty() && unread.of(name) > 0 &&
                        unread.by_route.at(name).first->created_at + lease_time > registry.now;
  return keeps_up ? 0 : unread.of(name);
}

/// A retirement leaves the events from before the route's last process.
Result<void> note_older_backlog(Tables& tables, const RouteRegistry& registry,
                                milliseconds lease_time, PlannedChange& planned) {
  const auto& name = planned.change.route;
  const auto boundary = core::last_event_wanted(registry, name);
  const auto all = POSTRIDER_TRY(runtime::owed_extent(tables, name, 0));
  const auto dropped = POSTRIDER_TRY(runtime::owed_extent(tables, name, boundary));
  // Workers go on with a retired route's jobs, but nothing sends its retries.
  const auto* const stored = core::find_in_force(registry, name);
  const auto retries =
      stored != nullptr && stored->route().job ? 0 : planned.waiting - planned.unread - all.events;
  std::int64_t unread = 0;
  if (planned.unread > 0 && stored != nullptr)
    unread = POSTRIDER_TRY(count_left_unread(tables, registry, *stored, lease_time));
  const auto older = unread + all.events - dropped.events + std::max<std::int64_t>(retries, 0);
  if (older == 0) return {};
  planned.needs_attention = true;
  planned.detail += fmt::format(
      " An older backlog of {} would keep waiting. Let the route catch up first, or run `postrider "
      "route forget {} --discard` afterwards.",
      counted(older, "event"), name);
  if (retries > 0) planned.detail += " Its retries need `postrider deliveries discard`.";
  return {};
}

void note_other_filter(const RouteRegistry& registry, const std::vector<RouteHolder>& own,
                       PlannedChange& planned) {
  const auto differs = [&](const RouteHolder& each) {
    const auto* const stored = core::find_in_force(registry, core::place_of(registry, each));
    return stored != nullptr && each.route.name == planned.change.route &&
           !core::has_target_of(each, *stored) && !have_same_filter(each.route, stored->route());
  };
  if (planned.waiting == planned.unread || std::ranges::none_of(own, differs)) return;
  planned.needs_attention = true;
  planned.detail +=
      " Its filter changes too, so the rest would wait for the former destination. Let the route "
      "catch up first.";
}

/// Returns the definition by which each changed route would take the events that are unread now.
std::vector<Route> planned_routes(const RouteRegistry& registry,
                                  const std::vector<RouteHolder>& own,
                                  const core::RouteChanges& changes) {
  std::set<std::string> names;
  for (const auto& each : changes)
    names.insert(each.route);
  std::vector<Route> routes;
  for (const auto& each : own) {
    if (names.erase(each.route.name) > 0) routes.push_back(each.route);
  }
  for (const auto& name : names) {
    if (registry.routes.contains(name)) routes.push_back(registry.routes.at(name).route());
  }
  return routes;
}

Result<RoutePlan> plan_routes(const Session& session, const RouteOptions& flags) {
  using enum core::RouteChange::Kind;
  auto tables = tables_of(session);
  POSTRIDER_TRY(check_tables(tables));
  const auto status =
      POSTRIDER_TRY(session.backend().operations()->bounded_status(0, session.deadline()));
  const auto registry = POSTRIDER_TRY(runtime::read_registry(tables));
  const auto owner = flags.app.empty() ? program_relays : "relay of " + flags.app;
  const auto own = runtime::own_routes(session, owner, true);
  auto policy = runtime::route_policy(session.settings(), owner);
  if (flags.app.empty()) policy.withdrawn = runtime::withdrawn_routes(session, registry);
  if (const auto refusal = core::refusal_of(registry, own)) return runtime::refusal_error(*refusal);

  const auto changes = core::plan_deployment(registry, own, policy);
  const auto unread = POSTRIDER_TRY(
      runtime::count_unread(tables, planned_routes(registry, own, changes), registry.last_seq));
  RoutePlan plan;
  for (const auto& change : changes) {
    PlannedChange planned{change, runtime::change_text(change)};
    planned.unread = unread.of(change.route);
    planned.waiting = planned.unread;
    for (const auto& counts : status.routes) {
      if (counts.route != change.route && counts.route != change.former_name) continue;
      planned.waiting += counts.due + counts.delayed;
      planned.failed += counts.failed;
    }
    if (planned.unread > 0)
      planned.detail += " No relay has yet read " + unread.text_of(change.route) + " for it.";
    planned.needs_attention =
        change.kind == absent && std::ranges::count(flags.allowed_absent, change.route) == 0;
    if (planned.needs_attention)
      planned.detail += " If another service has it, add --allow-absent " + change.route + ".";
    if (change.kind == redirected || change.kind == renamed)
      note_other_filter(registry, own, planned);
    if (change.kind == retired || change.kind == lapsed)
      POSTRIDER_TRY(
          note_older_backlog(tables, registry, session.settings().relay.lease_time, planned));
    plan.push_back(std::move(planned));
  }
  return plan;
}

Fields planned_fields(const PlannedChange& planned) {
  Fields fields;
  fields.add("route", planned.change.route);
  fields.add("change", runtime::change_name(planned.change.kind))
      .styled(planned.needs_attention ? Style::red : Style::green);
  fields.add_or_null("renamed_from", planned.change.former_name);
  fields.add("waiting", planned.waiting);
  fields.add("unread", planned.unread);
  fields.add("failed", planned.failed);
  fields.add("needs_attention", planned.needs_attention);
  fields.add("detail", planned.detail);
  return fields;
}

std::string route_plan_text(const RoutePlan& plan, const Console& console) {
  if (plan.empty()) return "The stored routes would not change.\n";
  auto text =
      rows_table(plan, planned_fields, {"route", "change", "waiting", "failed"}, console) + "\n";
  for (const auto& each : plan)
    text += fmt::format("{}: {}\n", harmless(each.change.route), harmless(each.detail));
  return text;
}

}  // namespace

CommandResult run_route_plan(const Call<RouteOptions>& options, Console& console) {
  const auto& flags = options.flags;
  const auto work = [&](const Session& session, Console& own) -> CommandResult {
    const auto plan = POSTRIDER_TRY(plan_routes(session, flags));
    const bool is_ok = std::ranges::none_of(plan, &PlannedChange::needs_attention);
    own.print(flags.json ? printed({{"ok", is_ok}, {"changes", rows_json(plan, planned_fields)}})
                         : route_plan_text(plan, own));
    return is_ok ? ExitCode::ok : ExitCode::exceeded;
  };
  const EveryStore how{.needs = Needs::store_and_routes, .json = flags.json};
  return for_every_store(options.database, how, console, if_usable(work));
}

}  // namespace postrider::cli
