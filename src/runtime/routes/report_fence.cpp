#include "runtime/routes/report_fence.hpp"

#include <algorithm>
#include <utility>

namespace postrider::inspect {
namespace {

/// A lease's owner is the relay's name, a hyphen and a UUID.
constexpr std::size_t owner_suffix_length = 37;

const GrantedLease* find_known_lease(const KnownLeases& known, const std::string& route,
                                     Partition partition) {
  const auto found = std::ranges::find_if(known.leases, [&](const GrantedLease& each) {
    return each.lease.route == route && (!route.empty() || each.lease.partition == partition);
  });
  return found == known.leases.end() ? nullptr : &*found;
}

}  // namespace

KnownLeases KnownLeases::of(std::string owner, const LeaseGrant& grant) {
  auto routes = grant.routes.value_or(RouteGrant());
  routes.leases.insert(routes.leases.end(), grant.leases.begin(), grant.leases.end());
  return {std::move(owner), std::move(routes.leases), std::move(routes.leased)};
}

bool KnownLeases::continues(const KnownLeases& before) const {
  return std::ranges::all_of(before.leases, [&](const GrantedLease& old) {
    const auto* const now = find_known_lease(*this, old.lease.route, old.lease.partition);
    return now != nullptr &&
           (!now->gained || now->lease.token.value() <= old.lease.token.value() + 1);
  });
}

KnownLeases KnownLeases::for_route(const std::string& route) const {
  const auto leased_as = std::ranges::count(leased_routes, route) > 0 ? route : std::string();
  auto part = *this;
  std::erase_if(part.leases, [&](const auto& each) { return each.lease.route != leased_as; });
  return part;
}

Result<ReportFence> ReportFence::read(Tables& tables, const KnownLeases& known) {
  const auto rows = POSTRIDER_TRY(
      tables.select<std::string, std::int32_t, std::string, std::int64_t, bool>("health_leases"));
  ReportFence fence;
  for (const auto& [route, partition, owner, token, is_running] : rows) {
    fence.tokens_ += token;
    const auto* const granted = find_known_lease(known, route, Partition(partition));
    const bool is_own = granted != nullptr && (owner.empty() ? granted->lease.token.value() == token
                                                             : owner == known.owner);
    if (route.empty()) {
      fence.owns_a_partition_ |= is_own;
      fence.has_lost_a_partition_ |= granted != nullptr && !is_own;
      if (is_running)
        fence.owner_names_.insert(owner.substr(0, owner.size() - owner_suffix_length));
    } else if (is_own) {
      fence.own_routes_.insert(route);
    } else if (is_running || granted != nullptr) {
      fence.foreign_routes_.insert(route);
    }
  }
  return fence;
}

bool ReportFence::allows(const std::string& route) const {
  return own_routes_.contains(route) ||
         (owns_a_partition_ && !has_lost_a_partition_ && !foreign_routes_.contains(route));
}

bool ReportFence::is_sender(const std::string& name, const std::string& route) const {
  return owner_names_.contains(name) && !own_routes_.contains(route);
}

}  // namespace postrider::inspect
