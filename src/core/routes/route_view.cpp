#include "core/routes/route_view.hpp"

#include <algorithm>
#include <iterator>

#include "core/routes/places.hpp"
#include "core/routes/transfers.hpp"
#include "values/subscriber.hpp"

namespace postrider::core {
namespace {

bool must_suspend(const RouteRegistry& registry, const RouteHolder& own) {
  const auto& name = own.route.name;
  if (feeds_handlers(registry.stored, name)) return false;
  return !may_serve(registry, own) || is_in_transfer(registry, name) ||
         (own.route.job && registry.owed.contains(name));
}

milliseconds validity_of(const RouteRegistry& registry, const std::vector<Route>& served,
                         const RoutePolicy& policy) {
  const auto soon = policy.term / 6;
  auto valid = registry.knows_processes ? policy.interval() : policy.term;
  for (const auto& [owner, group] : registry.stored) {
    if (!group.versions.empty()) valid = std::min(valid, soon);
    for (const auto& route : group.routes) {
      const auto state = registry.states.find(route.name);
      if (state == registry.states.end()) continue;
      const bool awaits_its_end = std::ranges::count(policy.retired, route.name) > 0 ||
                                  std::ranges::count(served, route.name, &Route::renamed_from) > 0;
      if (awaits_its_end || !state->second.side_routes.empty()) valid = std::min(valid, soon);
      if (has_older_sender(registry, route.name) || (route.job && !has_route(served, route.name)))
        valid = std::min(valid, registry.has_older_relay ? soon : policy.term / 2);
    }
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
}

RouteView view_of(const RouteRegistry& registry, const std::vector<RouteHolder>& own,
                  const RoutePolicy& policy) {
  RouteView view;
  std::vector<Route> served;
  for (const auto& each : own) {
    if (must_suspend(registry, each)) {
      view.suspended.push_back(each.route.name);
    } else {
      served.push_back(each.route);
    }
  }
  for (const auto& [owner, group] : registry.stored) {
    // An older replica has its handlers' routes too, but with fewer types.
    for (const auto& route : group.routes) {
      if (group.has_handlers() || is_subscriber(route) || !has_route(served, route.name))
        view.shared.push_back(route);
      view.expects_relay |= owner != subscribers_owner;
    }
    std::ranges::copy(versions_in_force(group), std::back_inserter(view.shared));
    std::ranges::copy_if(group.owed_jobs, std::back_inserter(view.owed_jobs),
                         [&](const std::string& name) { return !has_route(served, name); });
  }
  for (const auto& [name, state] : registry.states)
    std::ranges::copy(state.side_routes, std::back_inserter(view.shared));
  view.has_relay = has_running_relay(registry);
  view.has_work = has_registry_work(registry);
  if (!view.has_work && view.suspended.empty())
    view.valid_for = validity_of(registry, served, policy);
  return view;
}

bool has_registry_work(const RouteRegistry& registry) {
  const auto backfills = [](const auto& each) { return !each.second.backfill.routes.empty(); };
  return next_transfer(registry) || std::ranges::any_of(registry.stored, backfills);
}

std::string routing_of(const RouteRegistry& registry) {
  StoredRoutes sides;
  std::string in_transfer;
  for (const auto& [name, state] : registry.states)
    sides[name].routes = state.side_routes;
  for (const auto& name : route_names(registry.stored)) {
    if (is_in_transfer(registry, name)) in_transfer += name + ' ';
  }
  return encode_stored_routes(registry.stored, true) + encode_stored_routes(sides, true) +
         in_transfer;
}

bool are_stored_equally(const RouteRegistry& one, const RouteRegistry& other) {
  return one.absences == other.absences &&
         encode_stored_routes(one.stored) == encode_stored_routes(other.stored) &&
         (!one.knows_processes || encode_route_states(one) == encode_route_states(other));
}

}  // namespace postrider::core
