#include "core/relay/relay_leases.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace postrider::core {
namespace {

constexpr std::size_t all_partitions = 1U << 20U;
/// A foreign lease that is about to end is not asked for more often than this.
constexpr milliseconds min_lease_wait{20};
/// How often a sole owner looks for owed events that it does not know of, as after a restore.
constexpr std::chrono::seconds owed_list_interval{30};

// The shares of a group add up to its partitions, so that nobody competes for one.
std::size_t fair_share(const Membership& group) {
  const bool one_more = group.rank < group.partitions % group.members;
  return group.partitions / group.members + (one_more ? 1 : 0);
}

}  // namespace

RelayLeases::RelayLeases(std::string owner, RelayPass& pass, const RelayRoutes& routes)
    : pass_(pass), routes_(routes), owner_(std::move(owner)) {
  auto next_number = RouteLeaseRequest::first_number;
  for (const auto& own : routes.own())
    route_leases_.push_back({Partition(own.job ? 0 : next_number++)});
}

// ---- what is held

bool RelayLeases::has_token_of(const Lease& lease) const {
  const auto held = held_.find(lease.partition);
  return held != held_.end() && held->second.token == lease.token;
}

std::vector<Partition> RelayLeases::numbers() const {
  std::vector<Partition> all;
  all.reserve(held_.size());
  for (const auto& [number, held] : held_)
    all.push_back(number);
  return all;
}

std::vector<Lease> RelayLeases::leases_of(const std::vector<Partition>& numbers) const {
  std::vector<Lease> leases;
  leases.reserve(numbers.size());
  for (const auto number : numbers)
    leases.push_back({number, held_.at(number).token, route_leased_as(number)});
  return leases;
}

std::vector<Lease> RelayLeases::to_release() const {
  auto all = leases_of(numbers());
  all.insert(all.end(), refused_.begin(), refused_.end());
  for (auto& lease : all) {
    if (lease.route.empty()) lease.owner = owner_;
  }
  return all;
}

std::string RelayLeases::route_leased_as(Partition number) const {
  if (!is_route_lease(number)) return {};
  const auto found = std::ranges::find(route_leases_, number, &RouteLease::number);
  return routes_.name(static_cast<std::size_t>(found - route_leases_.begin()));
}

bool RelayLeases::any_is_leased() const {
  return std::ranges::any_of(route_leases_, &RouteLease::is_needed);
}

bool RelayLeases::may_serve(std::size_t route) const {
  if (routes_.own()[route].is_suspended) return false;
  const auto number = route_leases_[route].number;
  return is_leased(route) ? holds(number) && !is_leaving(number) : owns_partitions();
}

bool RelayLeases::sends_only_under_route_leases() const {
  const auto is_served = [&](const KnownRoute& own) { return own.job || may_serve(own.index); };
  return holds_any() && !owns_partitions() && std::ranges::all_of(routes_.own(), is_served);
}

std::vector<Partition> RelayLeases::partitions_to_read() const {
  auto read = numbers();
  std::erase_if(read, [&](Partition each) { return is_leaving(each) || is_route_lease(each); });
  return read;
}

std::vector<Partition> RelayLeases::partitions_for(std::size_t route) const {
  if (!is_leased(route)) return partitions_to_read();
  std::vector<Partition> all;
  for (std::int32_t number = 0; number < partition_count_ && may_serve(route); ++number)
    all.emplace_back(number);
  return all;
}

// ---- asking the store

void RelayLeases::require_owed_list() {
  if (store_owes_ && !pass_.is_stopping()) awaits_owed_list_ = requires_grant_ = true;
}

std::optional<Instant> RelayLeases::renew_at() const {
  const bool renews = !pass_.has_failed() && (pass_.is_loop() || holds_any());
  return renews ? std::optional(renew_at_) : std::nullopt;
}

std::vector<Partition> RelayLeases::ask(std::vector<std::string> lacked, bool hands_over) {
  requires_grant_ = false;
  if (!has_foreign_partitions_ && pass_.now() >= list_owed_at_) awaits_owed_list_ = true;
  const bool shares = pass_.options().share && pass_.is_loop();
  LeaseRequest request;
  request.owner = owner_;
  request.lease_time = pass_.options().lease_time;
  if (!pass_.is_stopping()) request.at_most = shares ? share_ : all_partitions;
  auto& routes = request.routes.emplace();
  for (const auto& own : routes_.own()) {
    if (!own.job) routes.served.push_back(own.route.name);
  }
  routes.lacked = std::move(lacked);
  routes.takes_more = !pass_.is_stopping();
  routes.lists_owed = awaits_owed_list_;
  auto released = hands_over ? leaving_ : std::vector<Partition>();
  log_change(NoticeKind::lease_handed_over, released);
  pass_.call_store(StoreCall::lease,
                   action::Lease{std::move(request), leases_of(released), shares});
  return released;
}

// ---- following its answers

std::vector<std::size_t> RelayLeases::follow_route_rules(const std::optional<RouteGrant>& grant) {
  store_owes_ = grant.has_value();
  if (grant) partition_count_ = grant->partitions;
  std::vector<std::size_t> changed;
  for (const auto& own : routes_.own()) {
    const bool needed = grant && !own.job &&
                        (own.is_suspended || std::ranges::count(grant->leased, own.route.name) > 0);
    if (std::exchange(route_leases_[own.index].is_needed, needed) != needed)
      changed.push_back(own.index);
  }
  return changed;
}

void RelayLeases::gain(const GrantedLease& granted) {
  held_[granted.lease.partition] = {granted.lease.token, granted.generation};
  crashes_.gain(granted.lease.partition, granted.suspicion);
  require_owed_list();
}

bool RelayLeases::was_touched(const GrantedLease& granted) const {
  return held_.at(granted.lease.partition).generation != granted.generation;
}

void RelayLeases::keep(const GrantedLease& granted) {
  held_.at(granted.lease.partition).generation = granted.generation;
  crashes_.refresh(granted.lease.partition, granted.suspicion);
}

void RelayLeases::drop(Partition number) {
  crashes_.lose(number);
  held_.erase(number);
  std::erase(leaving_, number);
}

void RelayLeases::on_owed_list() {
  awaits_owed_list_ = requires_grant_ = false;
  list_owed_at_ = pass_.now() + owed_list_interval;
}

void RelayLeases::on_renewed(const input::Leased& leased) {
  const auto& foreign = leased.grant.foreign;
  refused_.clear();
  valid_until_ = leased.asked_at + pass_.options().lease_time;
  has_foreign_partitions_ = !foreign.empty();
  renew_at_ = next_renewal(leased);
  pass_.report().foreign = foreign;
  if (sends_only_under_route_leases()) pass_.report().foreign.clear();
  pass_.notify(namesake_.on_leases(foreign, leased.asked_at));
}

Instant RelayLeases::next_renewal(const input::Leased& leased) const {
  const auto now = pass_.now();
  auto pause = pass_.options().lease_renewal;
  // What others own may become free at any time.
  if (has_foreign_partitions_ || !holds_any()) pause = std::min(pause, pass_.options().sleep);
  if (leased.grant.has_more) pause = min_lease_wait;
  // A standby whose call had to wait gives the owner time to renew, as that may have waited too.
  auto at = (holds_any() ? leased.asked_at : now) + pause;
  for (const auto& lease : leased.grant.foreign)
    at = std::min(at, now + std::max(lease.remaining, min_lease_wait));
  // A renewal comes before any other call. So the others get as long as it took, if the lease
  // allows, or a slow database would be asked for nothing else.
  return std::max(at, now + std::min(now - leased.asked_at, (valid_until_ - now) / 4));
}

// The other leases may be lost as well, and under global order what is left of a lane would pass
// what was dropped. So nothing is sent until the store has said who owns what.
void RelayLeases::on_refused(const std::vector<Partition>& lost) {
  for (const auto number : lost) {
    if (!is_route_lease(number) && holds(number))
      refused_.push_back({number, held_.at(number).token});
  }
  valid_until_ = pass_.now();
  requires_grant_ = true;
  log_change(NoticeKind::lease_lost, lost);
}

void RelayLeases::on_stored(const std::vector<PartitionSuspicion>& suspicions) {
  crashes_.on_stored(suspicions);
  log_suspicion();
}

void RelayLeases::log_change(NoticeKind kind, std::vector<Partition> numbers, int crashes) {
  for (const auto number : numbers) {
    if (!is_route_lease(number)) continue;
    Notice notice;
    notice.kind = kind;
    notice.route = route_leased_as(number);
    notice.detail = "the lease for sending on this route while another process reads the outbox";
    pass_.notify(std::move(notice));
  }
  std::erase_if(numbers, is_route_lease);
  pass_.notify(partitions_notice(kind, numbers, crashes));
}

void RelayLeases::log_suspicion() {
  const bool alone = crashes_.alone();
  if (alone == std::exchange(has_logged_suspicion_, alone)) return;
  Notice notice;
  notice.kind = alone ? NoticeKind::crashes_suspected : NoticeKind::crashes_cleared;
  notice.crashes = crashes_.crashes();
  notice.detail = alone ? "events are sent one at a time, to find the one that crashes relays"
                        : "the events left by crashed relays have been processed; events are sent "
                          "at full speed again";
  pass_.notify(std::move(notice));
}

// ---- handing over: a release clears the count of crashes, so a suspect lease stays

std::vector<Partition> RelayLeases::follow_group(const Membership& group) {
  const auto asked_for = std::exchange(share_, fair_share(group));
  if (share_ > asked_for) renew_now();
  if (!leaving_.empty() || !crashes_.calm()) return {};
  for (auto held = partitions_to_read(); held.size() > share_; held.pop_back())
    leaving_.push_back(held.back());
  leave_by_ = pass_.now() + pass_.options().lease_time / 2;
  return leaving_;
}

std::vector<std::size_t> RelayLeases::leave_unneeded_routes(const RouteGrant& grant) {
  std::vector<std::size_t> left;
  for (const auto& own : routes_.own()) {
    if (!is_leased(own.index) || !may_serve(own.index) || !crashes_.calm()) continue;
    if (std::ranges::count(grant.unneeded, own.route.name) == 0) continue;
    leaving_.push_back(route_leases_[own.index].number);
    leave_by_ = pass_.now() + pass_.options().lease_time / 2;
    left.push_back(own.index);
  }
  return left;
}

bool RelayLeases::is_leaving(Partition number) const {
  return std::ranges::find(leaving_, number) != leaving_.end();
}

}  // namespace postrider::core
