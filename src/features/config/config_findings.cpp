#include "features/config/config_findings.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "daemon/secret_files.hpp"
#include "registry/registry.hpp"
#include "runtime/monitoring/telemetry.hpp"
#include "runtime/routes/destinations.hpp"

namespace postrider::cli {
namespace {

void diagnose_route(const config::RouteSettings& settings, std::vector<Finding>& findings) {
  const auto& route = settings.route;
  const bool from_database = route.job && route.destination.empty();
  const auto found =
      runtime::find_route_destination(route.destination, runtime::options_of(settings));
  if (!from_database && !found) {
    findings.push_back({"destination_unusable", FindingSeverity::error, "route " + route.name,
                        found.error().message, "The relay will not start.",
                        "Correct this route's `to`."});
  }
  for (const auto& pattern : route.events) {
    const auto covers = [&](const std::string& other) {
      if (other == pattern) return false;
      return other == "*" ||
             (other.ends_with(".*") &&
              pattern.starts_with(std::string_view(other).substr(0, other.size() - 1)));
    };
    const auto wider = std::find_if(route.events.begin(), route.events.end(), covers);
    if (wider == route.events.end()) continue;
    findings.push_back({"pattern_redundant", FindingSeverity::note, "route " + route.name,
                        fmt::format("the pattern {} is already covered by {}.", pattern, *wider),
                        "One of the two patterns is redundant or mistyped.",
                        "Remove or correct the narrower pattern."});
  }
}

// Queues that stand on one side only. Workers may be told their queues elsewhere, too.
void diagnose_queues(const config::Settings& settings, std::vector<Finding>& findings) {
  std::set<std::string> fed;
  std::set<std::string> served;
  for (const auto& each : settings.routes)
    if (each.route.job) fed.insert(each.route.job->queue);
  for (const auto& share : settings.worker.queues)
    served.insert(share.queue);
  // Jobs need no route, so a queue without one is suspect only beside a route without a worker.
  if (served.empty() || std::ranges::includes(served, fed)) return;
  for (const auto& queue : served) {
    if (fed.contains(queue)) continue;
    findings.push_back({"worker_queue_unfed", FindingSeverity::warning, "queue " + queue,
                        "[worker] serves this queue, but no route sends jobs to it.",
                        "Its workers will only receive jobs that are enqueued directly.",
                        "Correct the name in [worker] queues, or in the route."});
  }
  for (const auto& queue : fed) {
    if (served.contains(queue)) continue;
    findings.push_back({"route_queue_unserved", FindingSeverity::note, "queue " + queue,
                        "a route sends jobs to this queue, but [worker] does not serve it.",
                        "The jobs will wait unless another worker serves this queue.",
                        "Add it to [worker] queues, or start another worker for it."});
  }
}

void diagnose_schedule(const Schedule& schedule, const config::Settings& settings,
                       std::vector<Finding>& findings) {
  const bool any =
      std::any_of(settings.routes.begin(), settings.routes.end(),
                  [&](const auto& each) { return matches(each.route, schedule.type); });
  if (any) return;
  findings.push_back({"schedule_unrouted", FindingSeverity::warning, "schedule " + schedule.name,
                      fmt::format("no route matches its event type {}.", schedule.type),
                      "Its events are held until a route matches them.",
                      "Add the type to a route's `events`, or add a route."});
}

}  // namespace

std::vector<Finding> diagnose_config(const config::Loaded& loaded,
                                     const std::optional<std::string>& path) {
  auto findings = loaded.findings;
  const auto& settings = loaded.settings;
  const bool runs_handlers = std::ranges::any_of(loaded.values, [](const config::SetValue& value) {
    return value.key->section == "worker" || value.key->section == "receive";
  });
  if (settings.routes.empty() && !runs_handlers) {
    findings.push_back(
        {"no_route", FindingSeverity::warning, path.value_or("configuration"),
         "no route is configured.", "A relay with this configuration delivers no events.",
         "Set POSTRIDER_TO, or add a [[routes]] table with name and to, or with "
         "name, job and queue. An application with only subscribers needs no route."});
  }
  for (const auto& route : settings.routes)
    diagnose_route(route, findings);
  diagnose_queues(settings, findings);
  for (const auto& each : settings.schedules)
    diagnose_schedule(each.schedule, settings, findings);
  if (const auto usable = runtime::check_telemetry(settings); !usable) {
    findings.push_back({"destination_unusable", FindingSeverity::error, "configuration",
                        usable.error().message, "The relay will not start.",
                        "Correct the configuration."});
  }
  for (auto& finding : diagnose_secret_files(loaded, path))
    findings.push_back(std::move(finding));
  return findings;
}

std::vector<Finding> diagnose_patterns(const config::Settings& settings,
                                       const std::vector<EventSummary>& latest) {
  std::vector<Finding> findings;
  if (latest.empty()) return findings;
  for (const auto& configured : settings.routes) {
    const auto& route = configured.route;
    for (const auto& pattern : route.events) {
      auto alone = route;
      alone.events = {pattern};
      const bool any = std::any_of(latest.begin(), latest.end(),
                                   [&](const auto& event) { return matches(alone, event.type); });
      if (any) continue;
      findings.push_back({"pattern_matches_nothing", FindingSeverity::note, "route " + route.name,
                          fmt::format("the pattern {} matches none of the last {} events.", pattern,
                                      latest.size()),
                          "A misspelt pattern silently delivers nothing.",
                          "Compare it with `postrider events`."});
    }
  }
  return findings;
}

}  // namespace postrider::cli
