#pragma once
/// \file
/// The leases that a relay holds, and when it renews them or hands them over.
///
///   held ──(over its share, or unneeded)──▶ leaving ──(settled, or half a lease time)──▶ released
///
/// While an owner of partitions lacks a route, another process sends on it under a route lease.
/// That lease is numbered, fenced, lost and handed over like a partition.
///
/// Invariant: `may_send` is true only within `lease_time` of asking for the last grant, and only if
/// the store has refused no token since. Nothing is read under a lease that is leaving.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/relay/crash_watch.hpp"
#include "core/relay/namesake_watch.hpp"
#include "core/relay/relay_pass.hpp"
#include "core/relay/relay_routes.hpp"

namespace postrider::core {

class RelayLeases {
 public:
  RelayLeases(std::string owner, RelayPass& pass, const RelayRoutes& routes);

  // What is held.
  [[nodiscard]] bool holds_any() const { return !held_.empty(); }
  [[nodiscard]] bool holds(Partition number) const { return held_.contains(number); }
  [[nodiscard]] bool has_token_of(const Lease& lease) const;
  [[nodiscard]] bool owns_partitions() const {
    return holds_any() && !is_route_lease(held_.begin()->first);
  }
  [[nodiscard]] std::vector<Partition> numbers() const;
  [[nodiscard]] std::vector<Lease> leases_of(const std::vector<Partition>& numbers) const;
  [[nodiscard]] std::vector<Lease> to_release() const;
  [[nodiscard]] const CrashWatch& crashes() const { return crashes_; }

  // What that allows.
  [[nodiscard]] bool may_read() const { return holds_any() && pass_.goes_on(); }
  [[nodiscard]] bool may_send() const { return pass_.goes_on() && pass_.now() < valid_until_; }
  /// Tells whether the store keeps owed events and route leases.
  [[nodiscard]] bool store_owes() const { return store_owes_; }
  /// Tells whether only the holder of the route's lease sends on it.
  [[nodiscard]] bool is_leased(std::size_t route) const { return route_leases_[route].is_needed; }
  [[nodiscard]] bool any_is_leased() const;
  [[nodiscard]] bool may_serve(std::size_t route) const;
  [[nodiscard]] bool sends_only_under_route_leases() const;
  /// Returns the lease under which the route sends an event of that partition.
  [[nodiscard]] Partition lease_for(std::size_t route, Partition of_event) const {
    return is_leased(route) ? route_leases_[route].number : of_event;
  }
  [[nodiscard]] std::vector<Partition> partitions_to_read() const;
  [[nodiscard]] std::vector<Partition> partitions_for(std::size_t route) const;

  // Asking the store. A pass does not end while a grant is required.
  void on_begin() { requires_grant_ = awaits_owed_list_ = true; }
  void require_nothing() { requires_grant_ = false; }
  /// The next grant tells which routes are owed events, and nothing is read before it.
  void require_owed_list();
  void renew_now() { renew_at_ = pass_.now(); }
  [[nodiscard]] bool requires_grant() const { return requires_grant_; }
  [[nodiscard]] bool awaits_owed_list() const { return awaits_owed_list_; }
  [[nodiscard]] std::optional<Instant> renew_at() const;
  /// Other processes may then take the leases of the routes in `lacked`.
  /// Returns the leases that this hands over, which the caller drops next.
  std::vector<Partition> ask(std::vector<std::string> lacked, bool hands_over);

  // Following the store's answers.
  /// Returns the routes for which `is_leased` has changed.
  std::vector<std::size_t> follow_route_rules(const std::optional<RouteGrant>& grant);
  void gain(const GrantedLease& granted);
  /// Tells whether an operator has changed deliveries since the last grant of this lease.
  [[nodiscard]] bool was_touched(const GrantedLease& granted) const;
  void keep(const GrantedLease& granted);
  void drop(Partition number);
  void on_owed_list();
  /// Requires: each lease was gained, kept or dropped as the grant says.
  void on_renewed(const input::Leased& leased);
  /// The store has refused these tokens. The caller drops the leases next.
  void on_refused(const std::vector<Partition>& lost);
  void on_stored(const std::vector<PartitionSuspicion>& suspicions);
  void log_change(NoticeKind kind, std::vector<Partition> numbers, int crashes = 0);
  void log_suspicion();

  // Handing over. The first two return what has begun to leave.
  std::vector<Partition> follow_group(const Membership& group);
  std::vector<std::size_t> leave_unneeded_routes(const RouteGrant& grant);
  [[nodiscard]] bool is_leaving(Partition number) const;
  /// Returns when to hand over at the latest, if any lease is leaving.
  [[nodiscard]] std::optional<Instant> leave_by() const {
    return leaving_.empty() ? std::nullopt : std::optional(leave_by_);
  }

 private:
  struct Held {
    FencingToken token;
    std::int64_t generation = 0;
  };
  struct RouteLease {
    Partition number;
    bool is_needed = false;
  };

  [[nodiscard]] Instant next_renewal(const input::Leased& leased) const;
  [[nodiscard]] std::string route_leased_as(Partition number) const;

  RelayPass& pass_;
  const RelayRoutes& routes_;

  const std::string owner_;
  std::map<Partition, Held> held_;
  std::vector<RouteLease> route_leases_;  // by route
  std::vector<Lease> refused_;            // since the last grant
  CrashWatch crashes_;
  bool has_logged_suspicion_ = false;
  NamesakeWatch namesake_{pass_.options()};
  bool store_owes_ = false;
  bool has_foreign_partitions_ = false;
  std::int32_t partition_count_ = 1;
  Instant valid_until_{};
  Instant renew_at_{};
  bool requires_grant_ = false;
  bool awaits_owed_list_ = false;
  Instant list_owed_at_{};
  std::size_t share_ = 0;  // of the partitions; none until the group is known
  std::vector<Partition> leaving_;
  Instant leave_by_{};
};

}  // namespace postrider::core
