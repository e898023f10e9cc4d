#include "runtime/routes/route_ages.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "core/routes/places.hpp"
#include "runtime/routes/registry_tables.hpp"
#include "values/stored_routes.hpp"

namespace postrider::runtime {
namespace {

AgedRoutes aged_routes_in(const std::string& text) {
  AgedRoutes routes;
  try {
    const auto document = nlohmann::json::parse(text);
    for (const auto& group : document.items()) {
      for (const auto& entry : group.value().at("routes")) {
        if (!entry.contains("since")) continue;
        const auto route = route_of_entry(entry, group.key());
        const std::chrono::microseconds since(entry.at("since").get<std::int64_t>());
        routes[route.name] = {route, Timestamp(since)};
      }
    }
  } catch (const nlohmann::json::exception&) {
    routes.clear();  // Others report routes that cannot be read.
  }
  return routes;
}

/// An event gets no job if its unique key is taken, and only one for each job's name and queue.
bool may_skip_events(const Route& route, const StoredRoutes& stored) {
  const auto interferes = [&](const Route& other) {
    if (other.name == route.name)
      return other.job.has_value() != route.job.has_value() ||
             (other.job && !other.job->unique_key.empty());
    return route.job && other.job && route.job->job == other.job->job &&
           route.job->queue == other.job->queue;
  };
  int owners = 0;
  for (const auto& [owner, group] : stored) {
    owners += has_route(group.routes, route.name) ? 1 : 0;
    if (std::ranges::any_of(group.routes, interferes) ||
        std::ranges::any_of(group.versions, interferes, &RouteVersion::route))
      return true;
  }
  return owners > 1;
}

bool takes_same_events(const Route& one, const Route& other) {
  return have_same_filter(one, other) && one.job.has_value() == other.job.has_value() &&
         (!one.job || one.job->job == other.job->job);
}

/// An absent route that returns as the successor of one that has outlasted it drops its backlog,
/// because its predecessor has worked on those events, under the name that goes.
bool may_supersede(const RouteRecord& route, const RouteRecord& gone) {
  return route.is_absent() && have_same_filter(route.route(), gone.route()) &&
         (!gone.is_absent() || gone.absent_after_seq > route.absent_after_seq);
}

/// Any other successor has a new name, and so no age, or has got all its events itself.
Result<void> forget_ages_of_successors(Tables& tables, const StoredRoutes& stored,
                                       const StoredRoutes& before, AgedRoutes& ages) {
  std::vector<std::string> gone_names;
  for (const auto& [owner, group] : before) {
    for (const auto& route : group.routes) {
      if (!is_stored_route(stored, route.name)) gone_names.push_back(route.name);
    }
  }
  if (gone_names.empty()) return {};
  const auto registry = POSTRIDER_TRY(read_registry(tables));  // The change is not written yet.
  for (const auto& name : gone_names) {
    const auto* const gone = core::find_in_force(registry, name);
    if (gone == nullptr) continue;
    for (const auto& [other, record] : registry.routes) {
      if (may_supersede(record, *gone)) ages.erase(other);
    }
  }
  return {};
}

}  // namespace

Result<std::string> with_route_ages(Tables& tables, const std::string& text) {
  const auto rows =
      POSTRIDER_TRY(tables.select<Timestamp, Timestamp, std::string>("route_ages_former"));
  const auto& [now, last_routed_at, former_text] = rows.at(0);
  const auto stored = POSTRIDER_TRY(decode_stored_routes(text));
  const auto before = POSTRIDER_TRY(decode_stored_routes(former_text));
  auto former = aged_routes_in(former_text);
  POSTRIDER_TRY(forget_ages_of_successors(tables, stored, before, former));
  auto document = nlohmann::json::parse(text);
  for (const auto& group : document.items()) {
    for (auto& entry : group.value().at("routes")) {
      const auto route = route_of_entry(entry, group.key());
      if (may_skip_events(route, stored)) continue;
      const auto known = former.find(route.name);
      const bool goes_on = known != former.end() && takes_same_events(known->second.route, route);
      const auto since = goes_on ? known->second.since : std::max(now, last_routed_at);
      entry["since"] = since.time_since_epoch().count();
    }
  }
  return stored_text(document);
}

Result<AgedRoutes> read_aged_routes(Tables& tables) {
  const auto text = POSTRIDER_TRY(tables.first<std::string>("stored_routes_get"));
  return text ? aged_routes_in(*text) : AgedRoutes();
}

}  // namespace postrider::runtime
