#include "engine/route_member.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/try.hpp"
#include "core/routes/deployment.hpp"
#include "core/routes/places.hpp"

namespace postrider::engine {
namespace {

/// Transfers without much to move all finish in the transaction that starts them.
constexpr int max_pages_per_transaction = 8;
/// Rows of ended processes are deleted with the next change, or when there are this many.
constexpr std::size_t max_ended_holders = 200;
constexpr milliseconds pause_of_waiting_transfer{200};

}  // namespace

RouteMember::KnownLeases::KnownLeases(const LeaseGrant& grant) {
  std::ranges::transform(grant.leases, std::back_inserter(own), &GrantedLease::lease);
  std::ranges::transform(grant.leases, std::back_inserter(generations), &GrantedLease::generation);
  if (grant.routes)
    std::ranges::transform(grant.routes->leases, std::back_inserter(own), &GrantedLease::lease);
  for (const auto& each : grant.foreign)
    others.insert(each.owner);
}

// The registry is read after the lease, so any later change has outdated its tokens.
Result<LeaseGrant> RouteMember::lease(const LeaseRequest& request, const Leasing& take,
                                      Deadline deadline) {
  process_ = request.owner;
  // A lease that has run out can be renewed with its token, but the rows may have gone meanwhile.
  const auto asked_at = clock_.steady();
  if (renew_at_ == std::nullopt && has_rows_ && asked_at >= leased_until_) known_.reset();
  if (!view_) POSTRIDER_TRY(look(deadline));
  for (bool is_repeated = false;; is_repeated = true) {
    auto limited = request;
    if (limited.routes) view_->limit(*limited.routes);
    if (gives_way(request)) limited.at_most = 0;
    auto grant = POSTRIDER_TRY(take(limited));
    const auto owned = std::ssize(grant.leases) + std::ssize(grant.foreign);
    const bool are_all_owned = grant.routes && owned >= grant.routes->partitions;
    free_since_ = are_all_owned ? std::nullopt : std::optional(free_since_.value_or(asked_at));
    const KnownLeases leases(grant);
    leased_until_ = asked_at + request.lease_time;
    // Only partitions count, because a route's lease can be revoked at any time.
    POSTRIDER_TRY(renew_rows(!grant.leases.empty(), deadline));
    // A relay that waits for the partitions changes no lease when it starts, or when it dies.
    if (may_expect_relay() && (free_since_ || !grant.leases.empty()))
      look_at_ = std::min(look_at_, asked_at + request.lease_time / 2);
    if (leases == known_ && clock_.steady() < look_at_) return grant;

    known_.reset();
    const bool is_outdated = POSTRIDER_TRY(look(deadline));
    if (is_outdated && !is_repeated && !leases.own.empty()) continue;
    known_ = leases;
    view_->add_to(grant);
    grant.has_more = can_move_;
    return grant;
  }
}

// A suspended relay that got some of the partitions would interrupt the owner of the others, whose
// messages in flight are then repeated. So it takes only those that nobody else comes for.
bool RouteMember::gives_way(const LeaseRequest& request) const {
  if (leaves_reading()) return true;
  const bool waits = may_expect_relay() || (!view_->suspended.empty() && !view_->has_work);
  return waits && options_.own.front().loops &&
         (!free_since_ || clock_.steady() < *free_since_ + request.lease_time / 2);
}

bool RouteMember::may_expect_relay() const {
  return options_.reads == Reads::without_relay && (view_->expects_relay || view_->has_relay);
}

bool RouteMember::leaves_reading() const {
  return options_.reads == Reads::never ||
         (options_.reads == Reads::without_relay && view_ && view_->has_relay);
}

Result<void> RouteMember::visit(Deadline deadline) {
  POSTRIDER_TRY(look(deadline));
  return {};
}

Result<void> RouteMember::leave(Deadline deadline, std::int64_t read_up_to) {
  if (has_left_ || !started_at_ || !options_.stores_routes) return {};
  options_.work_time = std::min(options_.work_time, deadline.remaining() / 3);
  // The relay may have read the last event that a retirement was waiting for.
  if (view_ && view_->is_retiring) static_cast<void>(look(deadline));
  has_left_ = true;
  // A process that stops has no say about the routes that it lacks.
  options_.policy = {options_.policy.owner, options_.policy.term};
  options_.policy.read_up_to = read_up_to;
  if (has_rows_) POSTRIDER_TRY(store_.end(process_, deadline));
  POSTRIDER_TRY(look(deadline));
  return {};
}

// Rows that have expired cannot be renewed, so they are written anew.
Result<void> RouteMember::prepare_release(std::span<const Lease> leases, Deadline deadline) {
  if (!has_rows_ || renew_at_ > clock_.steady() || keeps_a_partition(leases)) return {};
  known_.reset();
  const auto registry = POSTRIDER_TRY(store_.read(deadline));
  stamp_rows(registry.now);
  return announce(deadline);
}

bool RouteMember::keeps_a_partition(std::span<const Lease> released) const {
  const auto is_kept = [&](const Lease& own) {
    return own.route.empty() && std::ranges::count(released, own.partition, &Lease::partition) == 0;
  };
  return known_ && std::ranges::any_of(known_->own, is_kept);
}

// The rows of a reader expire at once, so that its crash shows with the end of its lease.
Result<void> RouteMember::renew_rows(bool is_reader, Deadline deadline) {
  const auto now = clock_.steady();
  if (!has_rows_ || (is_reader ? !renew_at_ : renew_at_ > now)) return {};
  const auto term = is_reader ? milliseconds(0) : options_.policy.term;
  renew_at_ = now;  // A call that fails may have been applied.
  if (!POSTRIDER_TRY(store_.renew(process_, term, deadline))) known_.reset();
  renew_at_ = is_reader ? std::nullopt : std::optional(now + term / 2);
  return {};
}

Result<bool> RouteMember::look(Deadline deadline) {
  const auto before = POSTRIDER_TRY(store_.read(deadline));
  POSTRIDER_TRY(announce_if_missing(before, deadline));
  auto registry = before;
  decide(registry);
  bool is_outdated = false;
  core::RouteChanges changes;
  const auto pause_at = clock_.steady() + std::min(options_.work_time, deadline.remaining() / 3);
  const auto may_move = [&] { return movable_transfer(registry).has_value(); };
  bool must_store = has_new_rows_ || may_move() || !core::are_stored_equally(before, registry) ||
                    before.holders.size() > registry.holders.size() + max_ended_holders;
  for (; must_store; must_store = may_move() && clock_.steady() < pause_at)
    is_outdated = POSTRIDER_TRY(store_changes(registry, changes, deadline)) || is_outdated;
  has_new_rows_ = false;
  can_move_ = may_move();
  view_ = core::view_of(registry, options_.own, options_.policy);
  look_at_ = clock_.steady() + view_->valid_for;
  if (options_.on_look) options_.on_look(registry, changes);
  return is_outdated;
}

Result<void> RouteMember::announce_if_missing(const RouteRegistry& registry, Deadline deadline) {
  stamp_rows(registry.now);
  has_rows_ = options_.stores_routes;
  const auto is_current = [&](const RouteHolder& each) {
    return each.process == process_ && core::is_running(registry, each) &&
           (!renew_at_ || each.expires_at > registry.now);
  };
  if (!has_rows_ || has_left_ || std::ranges::any_of(registry.holders, is_current)) return {};
  return announce(deadline);
}

void RouteMember::stamp_rows(Timestamp now) {
  started_at_ = started_at_.value_or(now);
  for (auto& each : options_.own) {
    each.process = process_;
    each.started_at = *started_at_;
    each.expires_at = now + options_.policy.term;
    each.has_ended = has_left_;
  }
}

Result<void> RouteMember::announce(Deadline deadline) {
  has_new_rows_ = true;
  renew_at_ = clock_.steady();
  POSTRIDER_TRY(store_.announce(options_.own, deadline));
  renew_at_ = clock_.steady() + options_.policy.term / 2;
  return {};
}

// A process knows of itself even if it has no rows, or if they are newer than the registry.
core::RouteChanges RouteMember::decide(RouteRegistry& registry) const {
  std::erase_if(registry.holders,
                [&](const RouteHolder& each) { return each.process == process_; });
  if (options_.stores_routes) {
    std::ranges::copy(options_.own, std::back_inserter(registry.holders));
  } else {
    registry.readers.erase(process_);
  }
  return options_.reconcile(registry, options_.policy);
}

Result<bool> RouteMember::store_changes(RouteRegistry& result, core::RouteChanges& changes,
                                        Deadline deadline) {
  bool moves = true;
  bool is_outdated = false;
  core::RouteChanges made;
  const auto work = [&](RouteRegistry& registry, RegistryTransaction& transaction) -> Result<void> {
    made.clear();
    moving_.reset();
    is_outdated = POSTRIDER_TRY(decide_and_move(registry, transaction, made, moves));
    if (is_outdated) POSTRIDER_TRY(transaction.fence_readers());
    // The other side of a disagreement would notice nothing if this process takes no lease.
    if (has_new_rows_ && !is_outdated && !core::disagreements(registry).empty())
      POSTRIDER_TRY(transaction.alert_readers());
    result = registry;
    return {};
  };
  moving_.reset();
  auto stored = store_.change(work, deadline);
  if (!stored && moving_) {
    if (options_.on_transfer_failed) options_.on_transfer_failed(*moving_, stored.error());
    const auto now = clock_.steady();
    std::erase_if(move_at_, [&](const auto& each) { return each.second <= now; });
    move_at_[*moving_] = now + options_.policy.term / 6;
    moves = false;
    stored = store_.change(work, deadline);
  }
  if (!stored) return stored.error();
  std::ranges::move(made, std::back_inserter(changes));
  return is_outdated;
}

/// Returns whether the readers have to start over.
Result<bool> RouteMember::decide_and_move(RouteRegistry& registry, RegistryTransaction& transaction,
                                          core::RouteChanges& changes, bool moves) {
  const auto routing = core::routing_of(registry);
  bool is_outdated = false;
  for (int pages = 0;; ++pages) {
    const auto before = core::routes_in_transfer(registry);
    for (auto& change : decide(registry)) {
      POSTRIDER_TRY(transaction.record(change));
      changes.push_back(std::move(change));
    }
    for (const auto& name : core::routes_in_transfer(registry)) {
      if (before.contains(name)) continue;
      POSTRIDER_TRY(transaction.revoke_lease(name));
      is_outdated = true;
    }
    auto transfer = movable_transfer(registry);
    if (!moves || pages == max_pages_per_transaction || !transfer) break;
    moves = !POSTRIDER_TRY(move_page(registry, transaction, *std::move(transfer)));
  }
  return is_outdated || core::routing_of(registry) != routing;
}

std::optional<Transfer> RouteMember::movable_transfer(const RouteRegistry& registry) const {
  std::set<std::string> failing;
  for (const auto& [place, until] : move_at_) {
    if (until > clock_.steady()) failing.insert(place);
  }
  return core::next_transfer(registry, std::move(failing), last_moved_);
}

/// Returns whether the page was full.
Result<bool> RouteMember::move_page(RouteRegistry& registry, RegistryTransaction& transaction,
                                    Transfer transfer) {
  moving_ = last_moved_ = transfer.from;
  auto page = POSTRIDER_TRY(transaction.read_page(transfer));
  const bool is_full = page.has_more;
  if (page.must_wait) move_at_[transfer.from] = clock_.steady() + pause_of_waiting_transfer;
  const auto step = options_.advance(registry, transfer, std::move(page));
  POSTRIDER_TRY(transaction.apply(step, registry));
  const auto stored = std::ranges::find(registry.transfers, transfer.from, &Transfer::from);
  if (stored != registry.transfers.end()) {
    *stored = std::move(transfer);
    if (step.is_last) registry.transfers.erase(stored);
  }
  return bool{is_full};
}

}  // namespace postrider::engine
