#pragma once
/// \file
/// One relay's part in the registry of routes. It records that the relay has its routes, lets
/// `core/routes` decide, and gives the result to the relay with its leases.
///
/// Cost: five queries when the leases or their owners change, and every five minutes. A relay
/// without a partition renews its rows twice in each term. Deployments make it look more often.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include <postrider/store_values.hpp>

#include "core/routes/route_view.hpp"
#include "engine/route_registry_store.hpp"

namespace postrider::engine {

/// When a process takes partitions. A worker with subscribers leaves them to the relays.
enum class Reads : std::uint8_t { always, without_relay, never };

struct RouteMemberOptions {
  std::vector<RouteHolder> own;  ///< The member fills in the process and the times.
  core::RoutePolicy policy;
  bool stores_routes = true;  ///< A pass that only tries a destination out does not.
  /// For how long one call goes on with transfers. It always makes one step.
  milliseconds work_time{100};
  /// Called after each look, with the changes that this process has stored.
  std::function<void(const RouteRegistry&, const core::RouteChanges&)> on_look = {};
  /// A transfer from this place has failed, and will be tried again. The other routes go on.
  std::function<void(const std::string&, const Error&)> on_transfer_failed = {};
  /// The simulator's mutants replace these two.
  std::function<core::RouteChanges(RouteRegistry&, const core::RoutePolicy&)> reconcile =
      core::reconcile;
  std::function<core::TransferStep(RouteRegistry&, Transfer&, core::TransferPage)> advance =
      core::advance;
  Reads reads = Reads::always;
};

/// Ownership: borrows the store and the clock. Thread safety: one thread at a time.
class RouteMember {
 public:
  using Leasing = std::function<Result<LeaseGrant>(const LeaseRequest&)>;

  RouteMember(RouteRegistryStore& store, const Clock& clock, RouteMemberOptions options)
      : store_(store), clock_(clock), options_(std::move(options)) {}

  /// The first call stores the routes before it takes any lease.
  Result<LeaseGrant> lease(const LeaseRequest& request, const Leasing& take, Deadline deadline);
  /// Ends the process's rows. Call it before the leases are released, so that the next owner finds
  /// the routes as they will stay, and is not interrupted. See `RoutePolicy::read_up_to`.
  Result<void> leave(Deadline deadline, std::int64_t read_up_to = highest_seq);
  /// Call it before a process that goes on running releases leases. Without its last partition, a
  /// reader would look dead, and the changes that follow would interrupt the next owner.
  Result<void> prepare_release(std::span<const Lease> leases, Deadline deadline);
  /// Decides once, for a process that takes no lease.
  Result<void> visit(Deadline deadline);
  /// Tells whether the process should hand over the partitions that it has.
  [[nodiscard]] bool leaves_reading() const;

 private:
  /// While these stay the same, so does the routing.
  struct KnownLeases {
    std::vector<Lease> own;
    std::vector<decltype(GrantedLease::generation)> generations;
    std::set<std::string> others;
    explicit KnownLeases(const LeaseGrant& grant);
    bool operator==(const KnownLeases&) const = default;
  };

  [[nodiscard]] bool gives_way(const LeaseRequest& request) const;
  [[nodiscard]] bool may_expect_relay() const;
  [[nodiscard]] bool keeps_a_partition(std::span<const Lease> released) const;
  Result<void> renew_rows(bool is_reader, Deadline deadline);
  /// These two return whether they have outdated the relay's tokens.
  Result<bool> look(Deadline deadline);
  Result<bool> store_changes(RouteRegistry& result, core::RouteChanges& changes, Deadline deadline);
  Result<void> announce_if_missing(const RouteRegistry& registry, Deadline deadline);
  void stamp_rows(Timestamp now);
  Result<void> announce(Deadline deadline);
  core::RouteChanges decide(RouteRegistry& registry) const;
  Result<bool> decide_and_move(RouteRegistry& registry, RegistryTransaction& transaction,
                               core::RouteChanges& changes, bool moves);
  [[nodiscard]] std::optional<Transfer> movable_transfer(const RouteRegistry& registry) const;
  Result<bool> move_page(RouteRegistry& registry, RegistryTransaction& transaction,
                         Transfer transfer);

  RouteRegistryStore& store_;
  const Clock& clock_;
  RouteMemberOptions options_;
  std::string process_;
  std::optional<Timestamp> started_at_;
  std::optional<core::RouteView> view_;
  std::optional<KnownLeases> known_;
  Instant look_at_;
  /// A place whose transfer has failed, or cannot go on yet, waits until then.
  std::map<std::string, Instant> move_at_;
  std::optional<std::string> moving_;  ///< the place of this transaction's latest page
  std::string last_moved_;             ///< the same, of any transaction
  bool can_move_ = false;
  Instant leased_until_;
  std::optional<Instant> free_since_;  ///< Some partition has had no owner since then.
  bool has_rows_ = false;              ///< It is also set if the call that writes them has failed.
  /// Another process may be deciding without them, so the next decision has to wait for the lock.
  bool has_new_rows_ = false;
  std::optional<Instant> renew_at_;  ///< It is empty while a lease shows that the process runs.
  bool has_left_ = false;
};

}  // namespace postrider::engine
