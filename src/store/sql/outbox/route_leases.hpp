#pragma once
/// \file
/// Takes, renews, fences and releases route leases, on every SQL database. `RouteLeasePlanner`
/// makes the decisions. A transaction locks partitions first, then route leases, then owed events.

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include <postrider/store_values.hpp>

#include "store/sql/connection.hpp"

namespace postrider::store {

class RouteLeases {
 public:
  /// Adds `LeaseGrant::routes` to a grant of partitions, if the request and the database allow it.
  ///
  /// Cost: nothing for an owner of unchanged partitions while no route is leased, and otherwise one
  /// query. A holder of route leases also renews them. Requires: no transaction is open.
  Result<LeaseGrant> add_to(LeaseGrant grant, Connection& connection, const LeaseRequest& request,
                            Deadline deadline);

  /// Makes the next call raise the tokens that it holds, because they come from another server.
  void distrust_tokens() noexcept { distrusts_tokens_ = true; }

 private:
  std::optional<RouteGrant> last_;
  std::vector<std::int64_t> versions_;  // the tokens and generations of the last grant
  bool distrusts_tokens_ = false;
};

/// Does for route leases what `LeaseRenewer::renew` does. Requires: no transaction is open.
Result<void> extend_route_leases(Connection& connection, const LeaseRequest& request,
                                 Deadline deadline);
/// Releases the route leases among `leases`. Requires: no transaction is open.
Result<void> release_route_leases(Connection& connection, std::span<const Lease> leases,
                                  Deadline deadline);

/// Returns the route leases among `leases`, in the order in which they are locked.
[[nodiscard]] std::vector<Lease> route_leases_in(std::span<const Lease> leases);
/// Locks the request's route leases, and adds those that are no longer valid to `result.lost`.
Result<void> fence_route_leases(Session& session, const SettleRequest& request,
                                SettleResult& result);

}  // namespace postrider::store
