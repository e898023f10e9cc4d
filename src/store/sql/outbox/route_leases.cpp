#include "store/sql/outbox/route_leases.hpp"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "base/try.hpp"
#include "store/common/route_lease_plan.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store {
namespace {

/// Returns the number of leases that it has renewed. It takes one round trip, so a relay that
/// freezes here locks nothing.
Result<std::int64_t> renew_route_rows(Connection& connection, const std::string& owner,
                                      const std::vector<std::string>& routes, Timestamp end,
                                      Deadline deadline) {
  if (routes.empty()) return std::int64_t{0};
  return connection.write(deadline, [&]() -> Result<std::int64_t> {
    auto rows = connection.named("route_leases_renew");
    rows.bind_list(":routes", routes).bind(":owner", owner).bind(":leased_until", end);
    rows.queue(Then::commit);
    POSTRIDER_TRY(rows.run());
    return connection.changes();
  });
}

/// One lease call. It plans without locks, and again under locks if more than a renewal is due.
class RouteLeasing {
 public:
  RouteLeasing(Connection& connection, const LeaseRequest& request,
               const RouteLeasePlanner& planner, bool raises_tokens)
      : connection_(connection),
        request_(request),
        planner_(planner),
        raises_tokens_(raises_tokens) {}

  Result<std::optional<RouteGrant>> run(Deadline deadline) {
    POSTRIDER_TRY(make_plan());
    if (plan_.changed.empty() && !raises_tokens_) {
      const auto renewed = POSTRIDER_TRY(renew_route_rows(connection_, request_.owner, held(),
                                                          now_ + request_.lease_time, deadline));
      if (renewed == std::ssize(plan_.grant.leases)) return std::optional(plan_.grant);
    }
    const auto changed = connection_.write(deadline, [&] { return change(); });
    if (!changed) return changed.error();
    return std::optional(plan_.grant);
  }

 private:
  Result<void> make_plan() {
    rows_.clear();
    std::int64_t version = 0;
    std::int64_t partitions = 0;
    auto rows = connection_.named("route_leases_list");
    while (rows.next()) {
      now_ = request_.now.value_or(rows.time(0).value_or(now_));
      version = rows.integer(1);
      partitions = rows.integer(2);
      if (rows.is_null(3)) continue;
      const bool is_raised = raises_tokens_ && rows.text(7) == request_.owner;
      rows_[rows.text(3)] = {rows.text(4), rows.text(7),
                             FencingToken(rows.integer(8) + (is_raised ? 1 : 0)),
                             rows.time(9).value_or(Timestamp()), read_suspicion(rows, 5)};
    }
    plan_ = planner_.plan(rows_, now_, version);
    plan_.grant.partitions = static_cast<std::int32_t>(partitions);
    return rows.result();
  }

  [[nodiscard]] std::vector<std::string> held() const {
    std::vector<std::string> routes;
    std::ranges::transform(plan_.grant.leases, std::back_inserter(routes),
                           [](const GrantedLease& each) { return each.lease.route; });
    return routes;
  }

  Result<void> change() {
    POSTRIDER_TRY(connection_.named("partitions_lock").run_queued());
    POSTRIDER_TRY(connection_.named("route_leases_lock").run_queued());
    POSTRIDER_TRY(make_plan());
    for (const auto& [route, row] : rows_) {
      if (row.owner == request_.owner || std::ranges::count(plan_.changed, route) > 0)
        POSTRIDER_TRY(write(route, row));
    }
    if (plan_.changed.empty()) return {};
    POSTRIDER_TRY(connection_.named("partitions_note_new_sender").run_queued());
    if (!plan_.fences_others) return {};
    return connection_.named("partitions_fence_others").bind(":owner", request_.owner).run_queued();
  }

  Result<void> write(const std::string& route, const RouteLeaseRow& row) {
    auto query = connection_.named("route_leases_set");
    query.bind(":route", route)
        .bind(":token", row.token.value())
        .bind(":crashes", row.suspicion.crashes);
    if (!row.lacked_by.empty()) query.bind(":lacked_by", row.lacked_by);
    if (!row.owner.empty()) query.bind(":owner", row.owner).bind(":leased_until", row.leased_until);
    if (const auto& probe = row.suspicion.probe_seq) query.bind(":probe_seq", probe->value());
    return query.run_queued();
  }

  Connection& connection_;
  const LeaseRequest& request_;
  const RouteLeasePlanner& planner_;
  bool raises_tokens_;
  Timestamp now_;
  RouteLeaseRows rows_;
  RouteLeasePlan plan_;
};

Result<std::vector<std::string>> routes_with_owed_events(Session& session) {
  std::vector<std::string> routes;
  for (std::string last;;) {
    auto row = session.named("owed_next_route");
    const auto next = POSTRIDER_TRY(texts_of(row.bind(":route", last)));
    if (next.empty()) return routes;
    last = routes.emplace_back(next.front());
  }
}

std::vector<std::int64_t> tokens_and_generations(const LeaseGrant& grant) {
  std::vector<std::int64_t> versions;
  for (const auto& each : grant.leases)
    versions.insert(versions.end(), {each.lease.token.value(), each.generation});
  return versions;
}

}  // namespace

// Whatever makes a route leased raises a token or a generation.
Result<LeaseGrant> RouteLeases::add_to(LeaseGrant grant, Connection& connection,
                                       const LeaseRequest& request, Deadline deadline) {
  if (!request.routes) return grant;
  const auto& routes = *request.routes;
  auto versions = tokens_and_generations(grant);
  const bool has_changed = versions != versions_;
  const bool is_calm =
      !last_ || (last_->leased.empty() && routes.lacked.empty() && !routes.lists_owed);
  grant.routes = last_;
  if (is_calm && !has_changed && !versions.empty()) return grant;
  const bool can_hold_none = versions.empty() && routes.served.empty();
  if (can_hold_none && !has_changed && last_ && last_->leases.empty()) return grant;

  last_.reset();  // After an error, the next call reads everything.
  versions_.clear();
  POSTRIDER_TRY(connection.ready(deadline));
  const RouteLeasePlanner planner(request, routes, grant);
  last_ =
      POSTRIDER_TRY(RouteLeasing(connection, request, planner, distrusts_tokens_).run(deadline));
  grant.routes = last_;
  if (grant.routes && (routes.lists_owed || has_changed))
    grant.routes->owed = POSTRIDER_TRY(routes_with_owed_events(connection));
  versions_ = std::move(versions);
  distrusts_tokens_ = false;
  return grant;
}

Result<void> extend_route_leases(Connection& connection, const LeaseRequest& request,
                                 Deadline deadline) {
  if (!request.routes || !request.routes->holds_any) return {};
  const auto& routes = request.routes->served;
  POSTRIDER_TRY(connection.ready(deadline));
  const auto now = POSTRIDER_TRY(connection.now(request.now));
  POSTRIDER_TRY(
      renew_route_rows(connection, request.owner, routes, now + request.lease_time, deadline));
  return {};
}

Result<void> release_route_leases(Connection& connection, std::span<const Lease> leases,
                                  Deadline deadline) {
  const auto held = route_leases_in(leases);
  if (held.empty()) return {};
  return connection.write(deadline, [&]() -> Result<void> {
    for (const auto& lease : held) {
      auto row = connection.named("route_leases_release");
      POSTRIDER_TRY(
          row.bind(":route", lease.route).bind(":token", lease.token.value()).run_queued());
    }
    return {};
  });
}

std::vector<Lease> route_leases_in(std::span<const Lease> leases) {
  std::vector<Lease> found;
  std::ranges::copy_if(leases, std::back_inserter(found),
                       [](const Lease& lease) { return !lease.route.empty(); });
  std::ranges::sort(found, {}, &Lease::route);
  return found;
}

Result<void> fence_route_leases(Session& session, const SettleRequest& request,
                                SettleResult& result) {
  for (const auto& lease : route_leases_in(request.leases)) {
    auto row = session.named("route_leases_fence");
    row.bind(":route", lease.route).bind(":token", lease.token.value());
    const bool is_valid = POSTRIDER_TRY(session.changed_by(row));
    if (!is_valid) result.lost.push_back(lease.partition);
  }
  return {};
}

}  // namespace postrider::store
