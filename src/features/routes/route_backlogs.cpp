// Reports the routes that are owed events, or that no process has any more.

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "cli/table.hpp"
#include "features/common/backlog_source.hpp"
#include "features/routes/commands.hpp"
#include "runtime/routes/namesakes.hpp"
#include "runtime/routes/route_places.hpp"

namespace postrider::cli {
namespace {

void add_route_trouble(observe::Backlog& backlog, const std::string& sentence) {
  backlog.last_failure += (backlog.last_failure.empty() ? "" : " ") + sentence;
}

/// `absence` is how long relays have run without the route.
void note_absence(observe::Backlog& backlog, std::optional<milliseconds> absence,
                  milliseconds limit) {
  add_route_trouble(backlog, "No running process has this route.");
  if (absence && limit > *absence)
    add_route_trouble(backlog,
                      fmt::format("It keeps its place for {} more.", age_text(limit - *absence)));
  backlog.advice = fmt::format(
      "Start a process that has it, or run `postrider route forget {} --discard`.", backlog.name);
}

observe::Backlog owed_backlog(const std::string& route, std::int64_t events, milliseconds age,
                              milliseconds retention) {
  observe::Backlog backlog{
      .feature = "route",
      .name = route,
      .waiting = events,
      .oldest_age = age,
      .advice = fmt::format("See `postrider route list`. If the route is retired, run `postrider "
                            "route forget {} --discard`.",
                            route)};
  if (retention.count() > 0 && age > retention)
    add_route_trouble(backlog,
                      "It holds back retention, which keeps the events that a route is owed.");
  return backlog;
}

observe::Backlog conflict_backlog(const runtime::NameConflict& conflict) {
  return {.feature = "route_name",
          .name = fmt::format("{} of '{}'", conflict.route, conflict.owner),
          .blocked = true,
          .last_failure = fmt::format(
              "'{}' has a route of this name with another {}, so one of them misses events.",
              conflict.other_owner, conflict.difference),
          .advice = fmt::format(
              "Rename one, and replay what it has missed. If both mean the same route, keep it in "
              "only one of them. If one is retired, run `postrider route forget {}`.",
              conflict.route)};
}

}  // namespace

Result<Backlogs> read_route_backlogs(BacklogSource& source) {
  auto& tables = source.tables;
  const auto& settings = source.settings;
  const auto stored = runtime::read_stored_routes(tables);
  const auto granted = POSTRIDER_TRY(tables.first<std::int64_t>("places_granted"));
  if (granted == 0) {
    return Backlogs{
        {.feature = "route",
         .name = "backlog",
         .blocked = true,
         .last_failure =
             "This role may not read outbox_owed, so the counts of due deliveries are too low.",
         .advice = "Run `postrider migrate --grants`."}};
  }
  // These share a round trip.
  const auto owed = tables.select<std::string, std::int64_t, Timestamp>("places_owed");
  const auto absent = tables.select<std::string, milliseconds>("absences_list");
  const auto paused = tables.values<std::string>("routes_paused");
  const auto unserved = POSTRIDER_TRY(tables.values<std::string>("places_unserved"));
  if (!stored) return stored.error();
  if (!owed) return owed.error();
  if (!absent) return absent.error();
  if (!paused) return paused.error();

  std::map<std::string, std::optional<milliseconds>> absences;
  for (const auto& [route, length] : *absent)
    absences[route] = length;
  const auto limit_of = [&](const std::string& route) {
    return runtime::never_lapses(*stored, route) ? milliseconds(0) : settings.removed_routes;
  };
  Backlogs backlogs;
  for (const auto& [route, events, oldest] : *owed) {
    auto& backlog = backlogs.emplace_back(
        owed_backlog(route, events, source.age_of(oldest), settings.relay.retention.events));
    backlog.paused = std::ranges::count(*paused, route) > 0;
    if (std::ranges::count(unserved, route) > 0) {
      backlog.unattended = !backlog.paused;
      note_absence(backlog, absences[route], limit_of(route));
    }
    absences.erase(route);
  }
  // A job route has no lease, so only time shows that nobody has it.
  for (const auto& [route, length] : absences) {
    if (length <= 2 * runtime::absence_check_interval(settings)) continue;
    backlogs.push_back({.feature = "route", .name = route});
    note_absence(backlogs.back(), length, limit_of(route));
  }
  for (const auto& conflict : runtime::name_conflicts(*stored))
    backlogs.push_back(conflict_backlog(conflict));
  return backlogs;
}

}  // namespace postrider::cli
