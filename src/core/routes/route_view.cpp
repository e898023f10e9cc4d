#include "core/routes/route_view.hpp"

#include <algorithm>
#include <iterator>
#include <set>

#include "core/routes/places.hpp"
#include "core/routes/transfers.hpp"
#include "values/registry_codec.hpp"
#include "values/subscriber.hpp"

namespace postrider::core {
namespace {

bool must_suspend(const RouteRegistry& registry, const RouteHolder& own) {
  const auto& name = own.route.name;
  if (registry.routes.contains(name) && find_in_force(registry, name) == nullptr) return false;
  const auto* const record = find_in_force(registry, name);
  const bool awaits_jobs = own.route.job && registry.owed.contains(name) &&
                           (record == nullptr || !is_reserved_from(*record));
  return !may_serve(registry, own) || is_in_transfer(registry, name) || awaits_jobs;
}

/// Requires: none of the routes of `own` is suspended.
milliseconds validity_of(const RouteRegistry& registry, const std::vector<RouteHolder>& own,
                         const std::set<std::string>& served, const RoutePolicy& policy) {
  std::set<std::string> ending(policy.retired.begin(), policy.retired.end());
  for (const auto& each : own)
    ending.insert(each.route.renamed_from);
  const auto has_versions = [](const auto& each) { return !each.second.versions.empty(); };
  auto valid = policy.interval();
  for (const auto& [name, record] : registry.routes) {
    if (record.presence == Presence::of_handlers) continue;
    if (ending.contains(name) || !record.side_routes.empty() ||
        std::ranges::any_of(record.definitions, has_versions))
      valid = std::min(valid, policy.term / 6);
    // A worker that holds no lease learns in no other way of a second program with its names.
    const bool is_lacked_job = record.route().job && !served.contains(name);
    if (has_older_sender(registry, name) || is_lacked_job || is_subscriber(record.route()))
      valid = std::min(valid, policy.term / 2);
  }
  return valid;
}

}  // namespace

void RouteView::limit(RouteLeaseRequest& request) const {
  for (auto& name : request.served) {
    // The positions in this list number the leases, so it keeps its length.
    if (std::ranges::count(suspended, name) > 0) name.clear();
  }
  std::erase_if(request.lacked, [&](const std::string& name) {
    return !has_route(shared, name) || std::ranges::count(request.served, name) > 0;
  });
}

void RouteView::add_to(LeaseGrant& grant) const {
  grant.shared_routes = shared;
  grant.owed_job_routes = owed_jobs;
  grant.suspended_routes = suspended;
  grant.suspended_routes.append_range(reserved_from);
}

RouteView view_of(const RouteRegistry& registry, const std::vector<RouteHolder>& own,
                  const RoutePolicy& policy) {
  RouteView view;
  std::set<std::string> served;
  for (const auto& each : own) {
    if (must_suspend(registry, each)) {
      view.suspended.push_back(each.route.name);
    } else {
      served.insert(each.route.name);
    }
  }
  for (const auto& [name, record] : registry.routes) {
    // An older replica has its handlers' routes too, but with fewer types.
    const bool is_own = served.contains(name) && record.presence != Presence::of_handlers &&
                        !is_subscriber(record.route());
    for (const auto& [owner, definition] : record.definitions) {
      if (!is_own) view.shared.push_back(definition.route);
      for (const auto& version : definition.versions)
        view.shared.push_back(version.route);
      view.expects_relay |= owner != subscribers_owner && record.registered_by.empty();
    }
    std::ranges::copy(record.side_routes, std::back_inserter(view.shared));
    if (is_reserved_from(record)) view.reserved_from.push_back(name);
    if (is_reserved_from(record) ||
        (record.owes_jobs && record.route().job && !served.contains(name)))
      view.owed_jobs.push_back(name);
  }
  // Of two routes with one job and queue, the first takes the event. A subscriber may be new.
  std::stable_partition(view.shared.begin(), view.shared.end(),
                        [](const Route& each) { return !is_subscriber(each); });
  view.is_retiring = std::ranges::any_of(policy.retired, [&](const std::string& name) {
    return registry.routes.contains(name) && is_absent(registry, name);
  });
  view.has_relay = has_running_relay(registry);
  view.has_work = next_transfer(registry).has_value();
  if (!view.has_work && !view.is_retiring && view.suspended.empty())
    view.valid_for = validity_of(registry, own, served, policy);
  return view;
}

std::string routing_of(const RouteRegistry& registry) {
  auto text = encode_stored_routes(stored_routes_of(registry), true);
  StoredRoutes sides;
  for (const auto& [name, record] : registry.routes)
    sides[name].routes = record.side_routes;
  for (const auto& name : routes_in_transfer(registry))
    text += name + ' ';
  return text + encode_stored_routes(sides, true);
}

bool are_stored_equally(const RouteRegistry& one, const RouteRegistry& other) {
  const auto have_same_absence = [](const auto& first, const auto& second) {
    return first.second.absence == second.second.absence;
  };
  const auto subscribers = subscribers_of(other).size();
  return std::ranges::equal(one.routes, other.routes, have_same_absence) &&
         one.subscriber_rows.value_or(subscribers) == subscribers &&
         encode_stored_routes(stored_routes_of(one)) ==
             encode_stored_routes(stored_routes_of(other)) &&
         encode_route_states(one) == encode_route_states(other);
}

}  // namespace postrider::core
