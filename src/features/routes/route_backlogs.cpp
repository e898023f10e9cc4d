// Reports the routes that are owed events, or that no process has any more.

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/timestamp_text.hpp"
#include "core/routes/places.hpp"
#include "features/common/backlog_source.hpp"
#include "features/routes/commands.hpp"
#include "runtime/routes/own_routes.hpp"
#include "runtime/routes/registry_tables.hpp"

namespace postrider::cli {
namespace {

void add_route_trouble(observe::Backlog& backlog, const std::string& sentence) {
  backlog.last_failure += (backlog.last_failure.empty() ? "" : " ") + sentence;
}

/// While no relay runs at all, as between two passes, that is what `check` reports.
bool lacks_process(const RouteRegistry& registry, const std::string& place) {
  const auto lease = registry.route_leases.find(place);
  if (lease != registry.route_leases.end() && lease->second.empty() &&
      core::holders_of(registry, place).empty())
    return true;
  if (!core::is_absent(registry, place)) return false;
  return !registry.readers.empty() || !registry.routes.contains(place) ||
         registry.routes.at(place).absence;
}

/// Says why nothing takes the events of a place, and what to do about it.
void note_absence(observe::Backlog& backlog, const RouteRegistry& registry) {
  const auto& name = backlog.name;
  const auto discard = fmt::format("run `postrider route forget {} --discard`.", name);
  const auto replay =
      "To send them elsewhere, use `postrider replay` with a route that matches. To drop them, " +
      discard;
  const auto place = Place::parse(name);
  const auto* const record = core::find_in_force(registry, place.route);
  backlog.unattended = !backlog.paused;
  if (name == held_place) {
    add_route_trouble(backlog, "Only retired routes have matched these events, so they are held.");
    backlog.advice = "Add a subscriber or a route that matches them, or " + discard;
  } else if (place.is_kept_for(core::subscribers_target)) {
    add_route_trouble(backlog, fmt::format("Only the subscriber that replaces the job route {} "
                                           "asks for these events.",
                                           place.route));
    backlog.advice = fmt::format(
        "Start its worker, and stop the processes that have the job route. If the subscriber is "
        "withdrawn, run `postrider route forget {} --type TYPE` for each type that it has "
        "registered, and then `postrider route forget '{}' --discard`.",
        place.route, name);
  } else if (record != nullptr && place.is_kept_for(core::target_of(*record))) {
    add_route_trouble(backlog, fmt::format("Only an earlier filter of the route {} asks for these "
                                           "events, or a version with other secrets or headers.",
                                           place.route));
    backlog.advice =
        "Let the route match them again, or give that version a route with a name of its own and "
        "the same secrets and headers. " +
        replay;
  } else if (place.is_beside_route()) {
    add_route_trouble(backlog, fmt::format("Only another destination of the route {} asks for "
                                           "these events.",
                                           place.route));
    backlog.advice =
        "Give that destination a route with a name of its own. A webhook needs the same secrets "
        "and headers as before. " +
        replay;
  } else if (record != nullptr && !record->registered_by.empty() &&
             record->owner == program_relays) {
    add_route_trouble(backlog, "This route is registered, but no relay has started with it.");
    backlog.advice =
        "Run `postrider relay` with its configuration. If you do not need the route, remove it "
        "from there, and " +
        discard;
  } else if (registry.routes.contains(name) || registry.routes.empty()) {
    add_route_trouble(backlog, "No running process has this route. It is absent.");
    backlog.advice = runtime::absence_advice(name);
  } else {
    add_route_trouble(backlog, "No running process has this route, which is retired.");
    backlog.advice =
        "Unless another route has done its work, configure it again until it has sent its backlog. "
        "Otherwise " +
        discard;
  }
}

/// Tells whether this is the side place of a running process that waits for its turn.
bool awaits_deployment(const RouteRegistry& registry, const Place& place) {
  if (!place.is_beside_route()) return false;
  const auto* const record = core::find_in_force(registry, place.route);
  return record != nullptr &&
         std::ranges::any_of(core::holders_of(registry, place.route), [&](const RouteHolder* each) {
           return place.is_kept_for(core::target_of(*each)) && !core::has_target_of(*each, *record);
         });
}

observe::Backlog owed_backlog(const RouteRegistry& registry, const std::string& route,
                              std::int64_t events, milliseconds age, milliseconds retention) {
  observe::Backlog backlog{
      .feature = "route",
      .name = route,
      .waiting = events,
      .oldest_age = age,
      .advice = fmt::format("See `postrider route list`. If the route is retired, run `postrider "
                            "route forget {} --discard`.",
                            route)};
  if (retention.count() > 0 && age > retention) {
    add_route_trouble(backlog,
                      "It holds back retention, which keeps the events that a route is owed.");
  } else if (awaits_deployment(registry, Place::parse(route))) {
    backlog.oldest_age.reset();  // While its process runs, the shared name is reported.
  }
  return backlog;
}

observe::Backlog destinations_backlog(const core::NameConflict& conflict) {
  const bool take_turns = conflict.kind == core::NameConflict::Kind::taking_turns;
  return {.feature = "route_name",
          .name = conflict.route,
          .blocked = true,
          .last_failure = fmt::format("Processes with different destinations {} this name, and "
                                      "each event goes to only one of them.",
                                      take_turns ? "keep taking turns under" : "are running with"),
          .advice = fmt::format(
              "Finish the deployment, or give one route a new name, without renamed_from. Then run "
              "`postrider replay --route NAME --since {}` for each route that has missed events. "
              "Start earlier if there was a backlog at that time. A replay needs `relay --loop`, "
              "and also repeats the events "
              "that have arrived.",
              timestamp_text(std::chrono::floor<std::chrono::seconds>(conflict.since)))};
}

observe::Backlog conflict_backlog(const core::NameConflict& conflict) {
  using enum core::NameConflict::Kind;
  if (conflict.kind == running_together || conflict.kind == taking_turns)
    return destinations_backlog(conflict);
  if (conflict.owner.empty()) {
    const auto [fault, advice] = runtime::conflict_text(conflict);
    return {.feature = "route_name",
            .name = conflict.route,
            .blocked = true,
            .last_failure = fault,
            .advice = advice};
  }
  const bool is_of_filters = conflict.kind == core::NameConflict::Kind::owners_filters;
  return {.feature = "route_name",
          .name = fmt::format("{} of '{}'", conflict.route, conflict.owner),
          .blocked = true,
          .last_failure = fmt::format(
              "'{}' has a route of this name with another {}, so one of them misses events.",
              conflict.other_owner, is_of_filters ? "filter" : "destination"),
          .advice = fmt::format(
              "Rename one, and replay what it has missed. If both mean the same route, keep it in "
              "only one of them. If one is retired, run `postrider route forget {}`.",
              conflict.route)};
}

}  // namespace

Result<Backlogs> read_route_backlogs(BacklogSource& source) {
  auto& tables = source.tables;
  const auto& settings = source.settings;
  auto registry = runtime::read_registry(tables);
  // These share a round trip.
  auto owed = tables.select<std::string, std::int64_t, Timestamp>("places_owed");
  const auto paused = tables.values<std::string>("routes_paused");
  if (!registry) return registry.error();
  if (!owed) return owed.error();
  if (!paused) return paused.error();

  for (const auto& place : registry->sides_with_deliveries) {
    const auto rows = POSTRIDER_TRY(
        tables.select<std::int64_t, Timestamp>("places_retries", {{":route", place}}));
    const auto [retries, oldest] = rows.at(0);
    if (retries > 0 && !registry->owed.contains(place)) owed->emplace_back(place, retries, oldest);
  }

  core::reconcile(*registry, {});  // No relay may have noticed a crash yet.
  Backlogs backlogs;
  for (const auto& [route, events, oldest] : *owed) {
    // The backlog of a subscriber that has workers is reported as the jobs of its queue.
    const auto* const record = core::find_in_force(*registry, route);
    if (record != nullptr && core::is_reserved_from(*record) && !record->is_absent()) continue;
    auto& backlog = backlogs.emplace_back(owed_backlog(
        *registry, route, events, source.age_of(oldest), settings.relay.retention.events));
    backlog.paused = std::ranges::count(*paused, route) > 0;
    if (lacks_process(*registry, route)) note_absence(backlog, *registry);
  }
  for (const auto& conflict : core::name_conflicts(*registry, 2 * settings.relay.lease_time))
    backlogs.push_back(conflict_backlog(conflict));
  return backlogs;
}

}  // namespace postrider::cli
