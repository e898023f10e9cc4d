#include "config/settings_check.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "config/duration.hpp"
#include "config/warnings.hpp"

namespace postrider::config {
namespace {

void check_against_relay(const Route& route, const std::string& origin, Loaded& loaded) {
  const auto& settings = loaded.settings;
  if (settings.relay.share && route.order == Order::global) {
    loaded.problems.push_back(
        {origin, fmt::format("route {}: global order needs one relay that owns all "
                             "partitions. Choose another order, or turn relay.share off.",
                             route.name)});
  }
  if (settings.read.mark == Mark::delete_row && route.record == Record::all) {
    loaded.problems.push_back(
        {origin, fmt::format("route {}: relay.mark = \"delete\" would delete what record = "
                             "\"all\" keeps. Choose one of them.",
                             route.name)});
  }
}

void check_spelling(const Route& route, const std::string& origin, Loaded& loaded) {
  const auto subject = "route " + route.name;
  for (const auto& pattern : route.events) {
    auto found = check_pattern_spelling(subject, pattern);
    if (!found) continue;
    if (found->severity == FindingSeverity::error) {
      loaded.problems.push_back(
          {origin, fmt::format("{}: {} {}", subject, found->what, found->fix)});
    } else {
      loaded.findings.push_back(std::move(*found));
    }
  }
  if (const auto fault = url_placeholder_fault(route.destination))
    loaded.problems.push_back({origin, fmt::format("{}: {}", subject, *fault)});
}

// Routes for different events may mean to share a key, as for "placed" and "paid".
void check_serial_keys(const Route& earlier, Route route, Loaded& loaded) {
  if (!earlier.job || !route.job || route.job->serial_key.empty() ||
      route.job->serial_key != earlier.job->serial_key)
    return;
  route.job->job = earlier.job->job;
  if (!conflict(earlier, route)) return;
  loaded.findings.push_back(
      {"serial_key_shared", FindingSeverity::warning, "route " + route.name,
       fmt::format("it takes the same events as the route {}, with the same queue and serial_key.",
                   earlier.name),
       "The jobs of both wait for each other, so one that keeps failing holds up the other.",
       "Unless that is intended, begin each serial_key with the name of its route."});
}

void check_conflict(const Route& earlier, const Route& route, const std::string& origin,
                    Loaded& loaded) {
  if (!conflict(earlier, route)) return check_serial_keys(earlier, route, loaded);
  loaded.problems.push_back(
      {origin, fmt::format("the routes {} and {} both create the job {} in the queue {} from the "
                           "same events, but the database accepts only one such job per event. "
                           "Give them different events, or remove one.",
                           earlier.name, route.name, route.job->job, route.job->queue)});
}

}  // namespace

std::string origin_of(const LoadRequest& request, const Loaded& loaded, const char* section,
                      const char* name) {
  const auto* set = find_value(loaded, *find_key(section, name), -1);
  return set == nullptr ? request.path.value_or(section) : set->origin;
}

void check_relay(const LoadRequest& request, Loaded& loaded) {
  if (!loaded.problems.empty()) return;
  const auto& settings = loaded.settings;
  for (auto fault : validate(settings.relay)) {
    // The library names its member, whose key has another name.
    constexpr std::string_view member = "probe_most";
    if (fault.starts_with(member)) fault.replace(0, member.size(), "probe_max");
    loaded.problems.push_back({request.path.value_or("relay"), "relay: " + fault});
  }
  if (settings.read.mark == Mark::delete_row && !settings.archive_file.empty()) {
    loaded.problems.push_back({origin_of(request, loaded, "relay", "mark"),
                               "relay.mark = \"delete\" would delete events before they reach "
                               "retention.archive_file. Choose one of them."});
  }
}

void check_horizon(const LoadRequest& request, Loaded& loaded) {
  const auto receipts = loaded.settings.relay.retention.receipts;
  const auto horizon = loaded.settings.redelivery_horizon;
  if (receipts == milliseconds::zero() || receipts >= horizon) return;
  loaded.problems.push_back(
      {origin_of(request, loaded, "retention", "redelivery_horizon"),
       fmt::format("retention.receipts ({}) is shorter than retention.redelivery_horizon ({}), so "
                   "a late duplicate would be processed again. Keep receipts for longer.",
                   duration_text(receipts), duration_text(horizon))});
}

void check_worker(const LoadRequest& request, Loaded& loaded) {
  if (!loaded.problems.empty()) return;
  auto options = loaded.settings.worker;
  // The queues may be left out, because the configuration may be for relays only.
  if (options.queues.empty()) options.queues = {{"any", 1}};
  for (const auto& fault : validate(options)) {
    const bool of_queue = fault.find("queue") != std::string::npos;
    loaded.problems.push_back({of_queue ? origin_of(request, loaded, "worker", "queues")
                                        : request.path.value_or("worker"),
                               "worker: " + fault});
  }
}

std::string fault_of_names(const std::vector<Route>& routes,
                           const std::vector<std::string>& retired) {
  for (const auto& route : routes) {
    const auto& former = route.renamed_from;
    if (std::ranges::count(retired, route.name) > 0) {
      return "the route " + route.name +
             " is configured, and also in relay.retired_routes. Remove it from one of them.";
    }
    if (former.empty()) continue;
    if (std::ranges::count(routes, former, &Route::name) > 0) {
      return "the route " + route.name + " is renamed from " + former +
             ", which is still configured. Remove that route, or remove renamed_from.";
    }
    if (std::ranges::count(routes, former, &Route::renamed_from) > 1) {
      return "two routes are renamed from " + former +
             ", but only one can take its place. Remove renamed_from from the other.";
    }
  }
  return {};
}

void check_routes(const LoadRequest& request, const std::map<std::size_t, std::string>& origins,
                  Loaded& loaded) {
  const auto& routes = loaded.settings.routes;
  std::set<std::string> names;
  std::vector<Route> checked;
  for (const auto& [number, origin] : origins) {
    const auto& route = routes[number].route;
    for (const auto& fault : validate(route))
      loaded.problems.push_back({origin, fmt::format("route {}: {}", route.name, fault)});
    check_against_relay(route, origin, loaded);
    if (request.destinations) check_spelling(route, origin, loaded);
    if (!names.insert(route.name).second) {
      loaded.problems.push_back(
          {origin,
           fmt::format("a second route is called {}. Give each route a unique name.", route.name)});
      continue;
    }
    for (auto earlier = origins.begin(); earlier->first < number; ++earlier)
      check_conflict(routes[earlier->first].route, route, origin, loaded);
    checked.push_back(route);
  }
  if (auto fault = fault_of_names(checked, loaded.settings.retired_routes); !fault.empty())
    loaded.problems.push_back({request.path.value_or("routes"), std::move(fault)});
}

}  // namespace postrider::config
