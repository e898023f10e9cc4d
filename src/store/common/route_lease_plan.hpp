#pragma once
/// \file
/// Decides how one lease call changes the rows of `outbox_route_leases`, for every store.
///
///               an owner of partitions lacks the route          a relay that has it takes it
///   not leased ───────────────────────────────────────▶ free ◀──────────────────────────────▶ held
///        ▲                                               │       it is released, or runs out
///        └───────── that owner has no partition ─────────┘

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <postrider/store_values.hpp>

#include "values/lease_bounds.hpp"

namespace postrider::store {

struct RouteLeaseRow {
  std::string lacked_by;  ///< If it is empty, the owners of the partitions send on the route.
  std::string owner;      ///< It is empty while the lease is free.
  FencingToken token;
  Timestamp leased_until;
  Suspicion suspicion;
};

using RouteLeaseRows = std::map<std::string, RouteLeaseRow>;

struct RouteLeasePlan {
  RouteGrant grant;
  /// The routes whose rows get more than a renewal. That needs the locks of all partitions, and
  /// raises their generation.
  std::vector<std::string> changed;
  /// A route becomes leased, so the tokens of all other relays' partitions have to be raised.
  bool fences_others = false;
};

class RouteLeasePlanner {
 public:
  /// `partitions` is what the same call has granted. Ownership: borrows both requests and it.
  RouteLeasePlanner(const LeaseRequest& request, const RouteLeaseRequest& routes,
                    const LeaseGrant& partitions)
      : request_(request), routes_(routes), partitions_(partitions) {}

  /// Changes `rows` into what has to be stored. `version` is the sum of the partitions' tokens and
  /// generations.
  [[nodiscard]] RouteLeasePlan plan(RouteLeaseRows& rows, Timestamp now,
                                    std::int64_t version) const {
    RouteLeasePlan plan;
    if (!partitions_.leases.empty()) announce_lacked(rows, plan);
    for (auto& [route, row] : rows) {
      if (row.lacked_by.empty()) continue;
      if (row.lacked_by == request_.owner && std::ranges::count(routes_.served, route) > 0) {
        row.lacked_by = no_relay;  // The route was only suspended there.
        plan.changed.push_back(route);
      }
      const bool is_free = is_free_at(row, now);
      const bool is_needed = owns_partitions(row.lacked_by);
      if (is_free && !is_needed) {
        // The count stays for the next holder, as the same event may have killed this one.
        if (!row.owner.empty()) ++row.suspicion.crashes;
        row = {"", "", row.token, {}, row.suspicion};
        plan.changed.push_back(route);
        continue;
      }
      plan.grant.leased.push_back(route);
      const auto served = std::ranges::find(routes_.served, route);
      if (served == routes_.served.end()) continue;
      if (is_free && routes_.takes_more) {
        take(row);
        plan.changed.push_back(route);
      }
      if (row.owner != request_.owner) continue;
      row.leased_until = now + request_.lease_time;
      const Partition number(RouteLeaseRequest::first_number +
                             static_cast<std::int32_t>(served - routes_.served.begin()));
      plan.grant.leases.push_back(
          {{number, row.token, route}, is_free, {}, version, row.suspicion});
      if (!is_needed) plan.grant.unneeded.push_back(route);
    }
    return plan;
  }

 private:
  static constexpr const char* no_relay = "-";

  void announce_lacked(RouteLeaseRows& rows, RouteLeasePlan& plan) const {
    for (const auto& route : routes_.lacked) {
      auto& row = rows[route];
      if (owns_partitions(row.lacked_by)) continue;
      plan.fences_others = plan.fences_others || row.lacked_by.empty();
      row.lacked_by = request_.owner;
      plan.changed.push_back(route);
    }
  }

  void take(RouteLeaseRow& row) const {
    if (!row.owner.empty()) ++row.suspicion.crashes;
    row.owner = request_.owner;
    row.token = FencingToken(row.token.value() + 1);
  }

  /// A lease that ends later than any may last was written before the clock was set back.
  [[nodiscard]] bool is_free_at(const RouteLeaseRow& row, Timestamp now) const {
    if (row.owner == request_.owner) return false;
    return row.owner.empty() || row.leased_until <= now || row.leased_until > now + most_lease_time;
  }

  [[nodiscard]] bool owns_partitions(const std::string& relay) const {
    if (relay == request_.owner) return !partitions_.leases.empty();
    return std::ranges::count(partitions_.foreign, relay, &ForeignLease::owner) > 0;
  }

  const LeaseRequest& request_;
  const RouteLeaseRequest& routes_;
  const LeaseGrant& partitions_;
};

}  // namespace postrider::store
