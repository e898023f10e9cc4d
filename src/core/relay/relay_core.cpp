// Hands each input to the parts that it concerns.
#include "core/relay/relay_core.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace postrider::core {
namespace {

bool has_several_owners(const LeaseGrant& grant) {
  return std::ranges::any_of(grant.foreign, [&](const ForeignLease& lease) {
    return !grant.leases.empty() || lease.owner != grant.foreign.front().owner;
  });
}

}  // namespace

RelayCore::RelayCore(std::string owner, RelayOptions options, std::vector<Route> routes,
                     IdGenerator& ids, Random& random)
    : pass_(std::move(options), ids),
      bytes_(pass_.options().batch_bytes, routes),
      routes_(std::move(routes)),
      leases_(std::move(owner), pass_, routes_),
      senders_(make_senders(routes_, pass_, deliveries_, in_flight_, random)) {}

std::vector<Action> RelayCore::step(Input input, Instant now) {
  pass_.begin_step(now);
  route_new_events();
  std::visit([&](auto& given) { on(given); }, input);
  if (pass_.is_active()) plan();
  return pass_.end_step();
}

// ---- the pass

void RelayCore::on(input::Begin& begin) {
  pass_.begin(begin.continuous);
  leases_.on_begin();
  commits_.on_begin();
  event_reader_.on_begin();
  due_.restart(pass_.now());
  due_.require();
}

void RelayCore::on(input::Tick&) {}

void RelayCore::on(input::Woken& woken) {
  event_reader_.on_woken(woken.is_listening);
  for (const auto& own : routes_.own())
    events_.backlog(own.index).expect_events(pass_.now());
}

void RelayCore::on(input::Stop&) {
  pass_.stop();
  leases_.require_nothing();
}

// What was not committed is read again by the next pass.
void RelayCore::on(input::Abandon&) {
  POSTRIDER_ASSERT(pass_.is_active() && pass_.open_call() == StoreCall::none);
  end_pass();
}

void RelayCore::on(input::StoreFailed& failed) {
  const auto call = pass_.open_call();
  pass_.end_call(call);
  if (call == StoreCall::settle && commits_.on_failure(failed.error)) return;
  pass_.fail(std::move(failed.error));
  require_nothing();
}

// This is a defect and no outage. The pass ends with it, and what was in flight stays in the table.
void RelayCore::on(input::PublisherFailed& failed) {
  in_flight_.remove_route(failed.route);
  pass_.fail(std::move(failed.error));
  require_nothing();
}

void RelayCore::require_nothing() {
  leases_.require_nothing();
  event_reader_.require_nothing();
  due_.require(false);
}

void RelayCore::forget_uncommitted() {
  // An error may have cut the reading of held events short, or cost the commit that released them.
  if (events_.has_held() || pass_.has_failed() || !commits_.next().released.empty())
    event_reader_.require_held();
  for (auto& sender : senders_) {
    sender.forget_unanswered();
    owed_reader_.allow_page(sender.index());
  }
  in_flight_.forget_deliveries();
  deliveries_.clear();
  events_.clear();
  bytes_.clear();
  commits_.clear();
  reading_.rewind();
  due_.cancel_round();
  crash_search_.cancel_round();
}

// ---- leases

void RelayCore::on(input::Leased& leased) {
  pass_.end_call(StoreCall::lease);
  const auto& grant = leased.grant;
  const bool has_owed_list = leases_.awaits_owed_list();
  bool lacked_changed = false;
  bool own_changed = false;
  if (grant.shared_routes) {
    lacked_changed = routes_.set_stored(*grant.shared_routes);
    own_changed = routes_.suspend(grant.suspended_routes, grant.owed_job_routes);
  }
  follow_route_rules(grant.routes, own_changed);
  follow_leases(grant);
  if (grant.routes) {
    if (has_owed_list) follow_owed_list(grant.routes->owed);
    for (const auto route : leases_.leave_unneeded_routes(*grant.routes))
      parking_.forget_owed(route);
  }
  leases_.on_renewed(leased);
  // The next request names the routes that this relay lacks, which lets other processes send.
  if ((lacked_changed || own_changed) && leases_.store_owes()) leases_.renew_now();
  if (leased.membership) {
    for (const auto partition : leases_.follow_group(*leased.membership))
      reading_.lose(partition);  // Later marks say nothing about its rows.
  }
  follow_pauses(grant);
  if (leases_.holds_any()) return;
  commits_.on_standing_by();
  require_nothing();
}

// Events in memory are read again if they were taken under rules that no longer hold.
void RelayCore::follow_route_rules(const std::optional<RouteGrant>& grant, bool starts_over) {
  starts_over = starts_over || leases_.store_owes() != grant.has_value();
  for (const auto route : leases_.follow_route_rules(grant)) {
    starts_over = starts_over || leases_.is_leased(route);
    grant && !leases_.is_leased(route) ? owed_reader_.start_over(route)
                                       : owed_reader_.allow_page(route);
    due_.restart(pass_.now());
    due_.require();
  }
  if (!starts_over || !leases_.owns_partitions()) return;
  forget_uncommitted();
  leases_.require_owed_list();
  event_reader_.require_held();
  event_reader_.require_new();
  due_.require();
}

void RelayCore::follow_leases(const LeaseGrant& grant) {
  auto missing = leases_.numbers();
  std::vector<Partition> gained;
  int crashes = 0;
  const auto follow = [&](const GrantedLease& granted) {
    std::erase(missing, granted.lease.partition);
    if (leases_.has_token_of(granted.lease)) return keep_lease(granted);
    gain_lease(granted);
    gained.push_back(granted.lease.partition);
    crashes = std::max(crashes, granted.suspicion.crashes);
  };
  std::ranges::for_each(grant.leases, follow);
  if (grant.routes) std::ranges::for_each(grant.routes->leases, follow);
  for (const auto number : missing)
    drop_lease(number);
  leases_.log_change(NoticeKind::lease_gained, gained, crashes);
  leases_.log_change(NoticeKind::lease_lost, missing);
  leases_.log_suspicion();
}

void RelayCore::gain_lease(const GrantedLease& granted) {
  const auto number = granted.lease.partition;
  if (leases_.holds(number)) drop_lease(number);  // It had another token.
  leases_.gain(granted);
  due_.restart(pass_.now());
  if (!is_route_lease(number)) event_reader_.on_gained(number, granted.mark);
  if (granted.suspicion.crashes == 0) return;
  crash_search_.cancel_round();
  event_reader_.require_new();
  due_.require();
}

void RelayCore::keep_lease(const GrantedLease& granted) {
  if (leases_.was_touched(granted)) {
    parking_.forget_all_owed();
    results_.forget_unsent_rows();
    leases_.require_owed_list();
    due_.require();
  }
  leases_.keep(granted);
}

void RelayCore::lose_leases(const std::vector<Partition>& lost) {
  leases_.on_refused(lost);
  for (const auto number : lost)
    drop_lease(number);
  leases_.log_suspicion();
}

void RelayCore::drop_lease(Partition number) {
  results_.drop(number);
  events_.drop(number, reading_);
  commits_.drop(number);
  reading_.lose(number);
  leases_.drop(number);
}

void RelayCore::follow_owed_list(const std::vector<std::string>& owed) {
  leases_.on_owed_list();
  for (const auto& own : routes_.own()) {
    if (own.job || std::ranges::count(owed, own.route.name) == 0) continue;
    parking_.detach(own.index);
    owed_reader_.start_over(own.index);
  }
}

// The grant may have been read before the commit that stops or throttles a route.
void RelayCore::follow_pauses(const LeaseGrant& grant) {
  for (auto& sender : senders_) {
    const auto& route = sender.route();
    if (route.job) continue;  // Workers are held back by their queues.
    const bool is_paused = std::ranges::count(grant.paused_routes, route.name) > 0;
    const bool lacks_one_owner =
        route.order == Order::global &&
        (leases_.is_leased(sender.index()) ? has_several_owners(grant) : !grant.foreign.empty());
    sender.set_blocked(is_paused || lacks_one_owner || commits_.stops(route.name));
    if (!sender.is_busy() && !leases_.may_serve(sender.index())) sender.stand_by();
    sender.follow_throttle(grant.throttles, commits_.throttles(route.name));
  }
}

void RelayCore::on(input::Released&) {
  POSTRIDER_ASSERT(!pass_.is_active());
  leases_.log_change(NoticeKind::lease_handed_over, leases_.numbers());
  for (const auto number : leases_.numbers())
    drop_lease(number);
}

// ---- what was read

// While a thousand events are routed, the database can commit the thousand before them. So a commit
// that is due is asked for first, and the events are routed at the beginning of the next step.
void RelayCore::on(input::Claimed& claimed) {
  pass_.end_call(StoreCall::claim);
  turns_.on_new_events_read();
  const auto lost = std::exchange(claimed.batch.lost, {});
  event_reader_.on_arrived(std::move(claimed.batch));
  if (!lost.empty() || !commit_is_due()) route_new_events();
  if (!lost.empty()) lose_leases(lost);
}

void RelayCore::route_new_events() {
  if (!event_reader_.has_arrived()) return;
  auto batch = event_reader_.take_arrived();
  if (batch.correction) parking_.forget_all_owed();
  const auto number = event_reader_.accept(batch);
  router_.add_new(batch, number);
  if (!batch.events.empty()) due_.poll_by(pass_.now() + pass_.options().sleep);  // It ends a rest.
}

void RelayCore::on(input::TookDue& took) {
  pass_.end_call(StoreCall::due);
  delivery_reader_.accept(took.batch);
  const bool has_new_rows = router_.add_stored(took.batch.deliveries);
  if (!took.batch.more) fairness_.on_poll_exhausted();
  due_.on_answer(took.batch, has_new_rows, pass_.now());
  if (!due_.may_rest()) due_.poll_by(pass_.now() + pass_.options().sleep);
}

void RelayCore::on(input::TookHeld& took) {
  if (pass_.open_call() == StoreCall::owed) {
    pass_.end_call(StoreCall::owed);
    if (const auto route = owed_reader_.accept(took.batch))
      owed_reader_.on_blocked(router_.add_owed(*route, took.batch));
    return;
  }
  pass_.end_call(StoreCall::held);
  event_reader_.accept(took.batch);
  router_.add_held(took.batch);
  // Other processes have been waiting for this; see `ask_for_leases`.
  if (leases_.store_owes() && !event_reader_.requires_held() && !routes_.lacked().empty())
    leases_.renew_now();
}

// ---- results

void RelayCore::on(input::Outcomes& arrived) {
  results_.on_outcomes(arrived.outcomes, in_flight_);
  if (in_flight_.empty()) crash_search_.end_turn();
}

void RelayCore::on(input::Settled& settled) {
  pass_.end_call(StoreCall::settle);
  turns_.on_commit_answered();
  if (!settled.result.lost.empty()) {
    commits_.on_fenced();
    return lose_leases(settled.result.lost);
  }
  const bool has_backlog =
      event_reader_.has_more() || due_.has_more() || owed_reader_.is_catching_up();
  const auto done = commits_.on_committed(has_backlog);
  for (const auto& throttle : done.throttles)
    senders_[routes_.find_own(throttle.route).value()].on_throttle_stored();
  leases_.on_stored(done.suspicions);
  for (const auto& id : settled.result.stale_deliveries)
    pass_.notify(stale_result_notice(id));
  if (!done.deliveries.empty()) fairness_.on_rows_committed();
}

void RelayCore::on(input::Purged& purged) {
  pass_.notify(purge_.on_slice(purged.slice, pass_.now()));
}

void RelayCore::on(input::PurgeFailed& failed) {
  pass_.notify(purge_.on_failure(failed.error, pass_.now()));
}

}  // namespace postrider::core
