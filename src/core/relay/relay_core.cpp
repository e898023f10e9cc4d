// Inputs: what a step changes before the next actions are planned.
#include "core/relay/relay_core.hpp"

#include <algorithm>
#include <iterator>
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
    : owner_(std::move(owner)),
      options_(std::move(options)),
      ids_(&ids),
      bytes_(options_.batch_bytes, routes),
      purge_(options_.retention) {
  const CircuitPolicy policy{options_.probe_least, options_.probe_most};
  routes_.reserve(routes.size());
  auto next_lease = RouteLeaseRequest::first_number;
  for (auto& route : routes) {
    route_names_.push_back(route.name);
    const Partition lease(route.job ? 0 : next_lease++);
    std::optional<JobRoute> job;
    if (route.job) job.emplace(route);
    RouteLag lag(route.name, options_.settle_patience);
    routes_.push_back({std::move(route), std::move(job), Circuit(policy, random),
                       StarvationWatch(options_.settle_patience), std::move(lag),
                       RouteBacklog(options_, bytes_.reserve()),
                       StarvationWatch(options_.settle_patience / 4), lease});
  }
}

std::vector<Action> RelayCore::step(Input input, Instant now) {
  now_ = now;
  take_arrived();
  std::visit([&](auto& given) { on(given); }, input);
  if (active_) plan();
  return std::exchange(actions_, {});
}

std::vector<Lease> RelayCore::leases() const {
  std::vector<Lease> leases;
  for (const auto& [partition, holding] : holdings_)
    leases.push_back(lease_of(partition));
  return leases;
}

std::vector<Lease> RelayCore::leases_to_release() const {
  auto all = leases();
  all.insert(all.end(), fenced_.begin(), fenced_.end());
  for (auto& lease : all) {
    if (lease.route.empty()) lease.owner = owner_;
  }
  return all;
}

void RelayCore::on(input::Begin& begin) {
  POSTRIDER_ASSERT(!active_);
  active_ = true;
  continuous_ = begin.continuous;
  stopping_ = false;
  error_.reset();
  report_ = {};
  trouble_.on_begin();
  round_until_.reset();
  wants_ = {true, wants_.held, true, true};
  claim_at_ = now_;
  due_.restart(now_);
  mark_overdue_at_ = now_ + most_mark_interval;
  more_events_ = true;
  lists_owed_ = true;
}

void RelayCore::on(input::Tick&) {}

void RelayCore::on(input::Woken& woken) {
  pace_.set_listening(woken.is_listening);
  claim_at_ = std::min(claim_at_, pace_.on_woken(now_, call_ == StoreCall::claim));
  for (auto& state : routes_)
    state.backlog.expect_events(now_);
}

void RelayCore::on(input::Stop&) {
  stopping_ = true;
  wants_ = {false, wants_.held, false, false};
}

void RelayCore::on(input::Leased& leased) {
  POSTRIDER_ASSERT(call_ == StoreCall::lease);
  call_ = StoreCall::none;
  lease_until_ = leased.asked_at + options_.lease_time;
  const bool has_owed_list = lists_owed_;
  follow_route_rules(leased.grant.routes);
  take_leases(leased.grant);
  if (const auto& routes = leased.grant.routes) {
    partition_count_ = routes->partitions;
    if (has_owed_list) take_owed_list(routes->owed);
    leave_unneeded_routes(*routes);
  }
  report_.foreign = leased.grant.foreign;
  if (sends_only_under_route_leases()) report_.foreign.clear();
  foreign_partitions_ = !leased.grant.foreign.empty();
  renew_at_ = next_renewal(leased);
  if (leased.grant.shared_routes) take_shared_routes(*leased.grant.shared_routes);
  if (leased.membership) follow_group(*leased.membership);
  notify(namesake_.on_leases(leased.grant.foreign, leased.asked_at));
  if (holdings_.empty()) trouble_.on_standing_by();
  const auto& paused = leased.grant.paused_routes;
  for (auto& state : routes_) {
    if (state.job) continue;  // nothing leaves on it; workers are held back by their queues
    const bool by_person =
        std::find(paused.begin(), paused.end(), state.route.name) != paused.end();
    const bool not_sole_owner =
        state.route.order == Order::global &&
        (state.is_leased ? has_several_owners(leased.grant) : foreign_partitions_);
    note_circuit(state, state.circuit.set_blocked(by_person || not_sole_owner ||
                                                  is_being_stopped(state.route.name)));
    follow_throttle(state, leased.grant.throttles);
  }
  if (holdings_.empty()) wants_ = {};
}

// A stored throttle binds every relay, whichever of them was told, and ends for all of them.
void RelayCore::follow_throttle(RouteState& state, const std::vector<Throttle>& stored) {
  const auto find_in = [&](const std::vector<Throttle>& throttles) -> const Throttle* {
    const auto found = std::ranges::find(throttles, state.route.name, &Throttle::route);
    return found == throttles.end() ? nullptr : &*found;
  };
  const auto* throttle = find_in(stored);
  const bool was_stored = std::exchange(state.throttle_stored, throttle != nullptr);
  const bool being_stored = find_in(draft_.throttles) != nullptr ||
                            (settling_ && find_in(settling_->throttles) != nullptr);
  if (throttle != nullptr) {
    note_circuit(state, state.circuit.on_throttled(now_, throttle->remaining));
  } else if (was_stored && !being_stored) {
    note_circuit(state, state.circuit.end_throttle());
  }
}

// The grant was read before the settle that stops the route.
bool RelayCore::is_being_stopped(const std::string& route) const {
  const auto stops = [&](const SettleDraft& draft) {
    return std::find(draft.stopped_routes.begin(), draft.stopped_routes.end(), route) !=
           draft.stopped_routes.end();
  };
  return stops(draft_) || (settling_ && stops(*settling_));
}

void RelayCore::take_leases(const LeaseGrant& grant) {
  fenced_.clear();
  std::vector<Partition> missing = partitions();
  std::vector<Partition> gained;
  int crashes = 0;
  auto leases = grant.leases;
  if (grant.routes) std::ranges::copy(grant.routes->leases, std::back_inserter(leases));
  for (const auto& granted : leases) {
    const auto partition = granted.lease.partition;
    std::erase(missing, partition);
    const auto held = holdings_.find(partition);
    const bool same = held != holdings_.end() && held->second.token == granted.lease.token;
    if (!same) {
      if (held != holdings_.end()) drop_partition(partition);
      gain_partition(granted);
      gained.push_back(partition);
      crashes = std::max(crashes, granted.suspicion.crashes);
    } else if (held->second.generation != granted.generation) {
      held->second.generation = granted.generation;
      reread_owed();
      forget_rows_not_in_flight();
      ask_for_owed_list();
      wants_.due = !stopping_;
    }
    take_suspicion(granted, !same);
  }
  for (const auto partition : missing)
    drop_partition(partition);
  notify_of_leases(NoticeKind::lease_gained, gained, crashes);
  notify_of_leases(NoticeKind::lease_lost, missing);
  tell_of_suspicion();
}

void RelayCore::gain_partition(const GrantedLease& granted) {
  holdings_[granted.lease.partition] = {granted.lease.token, granted.generation};
  due_.restart(now_);
  ask_for_owed_list();
  if (is_route_lease(granted.lease.partition)) return;
  reading_.gain(granted.lease.partition, granted.mark);
  reread_up_to_ = highest_read_;
  claim_at_ = now_;
  wants_.held = true;
  held_after_ = {};
}

// While a thousand events are taken up, the database can settle the thousand before them: then they
// are taken up in the next step, before anything else.
void RelayCore::on(input::Claimed& claimed) {
  POSTRIDER_ASSERT(call_ == StoreCall::claim);
  call_ = StoreCall::none;
  claim_before_settle_ = false;
  const auto lost = std::move(claimed.batch.lost);
  const bool settle_first = lost.empty() && settle_is_due();
  arrived_ = std::move(claimed.batch);
  if (!settle_first) take_arrived();
  if (!lost.empty()) lose_partitions(lost);
}

void RelayCore::take_arrived() {
  if (!arrived_) return;
  auto batch = *std::exchange(arrived_, std::nullopt);
  if (batch.correction) {
    reading_.go_back(batch.correction->from);
    reread_up_to_ = highest_read_;
    reread_owed();
    notify(correction_notice(*batch.correction));
  }
  drop_reread(batch.events);
  const auto number = reading_.on_claimed(std::move(batch.mark), batch.events.size());
  const OpenHeads open_heads(batch.open_heads.begin(), batch.open_heads.end());
  for (auto& event : batch.events)
    take_event(event, number, std::nullopt, open_heads);
  report_.claimed += batch.events.size();
  report_.more = report_.more || batch.more;
  more_events_ = batch.more;
  const auto pause = pace_.pause_after(batch.events.size(), now_);
  if (!batch.events.empty()) due_.poll_by(now_ + options_.sleep);  // This ends a rest.
  claim_at_ = batch.more ? now_ : now_ + pause;
}

void RelayCore::on(input::TookDue& took) {
  POSTRIDER_ASSERT(call_ == StoreCall::due);
  call_ = StoreCall::none;
  auto& batch = took.batch;
  const auto rows_before = rows_in_memory_.size();
  if (batch.more && !batch.deliveries.empty()) {  // Known rows may be all that the poll returned.
    const auto route = route_by_name(batch.deliveries.front().delivery.route);
    if (route) routes_[*route].rows_left_behind = true;
  }
  // The store is still searching past blocked rows, and the next process would begin anew.
  if (!continuous_ && !stopping_ && batch.more && batch.deliveries.empty()) wants_.due = true;
  drop_known_rows(batch.deliveries);
  for (auto& due : batch.deliveries)
    take_delivery(due, batch.more);
  report_.more = report_.more || batch.more;
  if (batch.next_in) note_next_due(*batch.next_in);
  if (!batch.more) follow_polled_routes();
  due_.on_answer(batch, rows_in_memory_.size() > rows_before, now_);
  if (!due_.may_rest()) due_.poll_by(now_ + options_.sleep);
}

void RelayCore::on(input::TookHeld& took) {
  const auto call = std::exchange(call_, StoreCall::none);
  if (call == StoreCall::owed) return take_owed(owed_turn_, took.batch);
  POSTRIDER_ASSERT(call == StoreCall::held);
  const OpenHeads open_heads(took.batch.open_heads.begin(), took.batch.open_heads.end());
  wants_.held = took.batch.cut_by_bytes || took.batch.events.size() >= read_limit();
  if (owes_ && !wants_.held && !lacked_routes().empty()) renew_at_ = now_;
  const auto known = unsettled_events();  // a gained partition starts the pages over
  for (auto& held : took.batch.events) {
    held_after_ = held.claimed.event->seq;
    if (!any_route_matches(held.claimed)) continue;  // goes on waiting
    if (known.contains(held_after_)) continue;
    take_event(held.claimed, 0, held.delivery, open_heads);
  }
}

void RelayCore::on(input::Settled& settled) {
  POSTRIDER_ASSERT(call_ == StoreCall::settle && settling_);
  call_ = StoreCall::none;
  claim_before_settle_ = owed_before_settle_ = continuous_;
  if (trouble_.on_answer()) {
    Notice notice;
    notice.kind = NoticeKind::store_recovered;
    notify(std::move(notice));
  }
  auto draft = std::move(*settling_);
  settling_.reset();
  if (!settled.result.lost.empty()) {
    draft.mark.reset();  // it may not hold for the partitions of the events that join this draft
    draft.append(std::exchange(draft_, {}));
    draft_ = std::move(draft);
    return lose_partitions(settled.result.lost);
  }
  on_committed(draft, settled.result);
}

void RelayCore::lose_partitions(const std::vector<Partition>& lost) {
  for (const auto partition : lost) {
    if (!is_route_lease(partition) && holdings_.contains(partition))
      fenced_.push_back(lease_of(partition));
    drop_partition(partition);
  }
  notify_of_leases(NoticeKind::lease_lost, lost);
  tell_of_suspicion();
  // The other partitions may be lost as well, and under global order what is left of a lane would
  // pass what was dropped: nothing is sent until the store has said who owns what.
  lease_until_ = now_;
  wants_.lease = true;
}

void RelayCore::on_committed(const SettleDraft& draft, const SettleResult& result) {
  if (draft.size() > 0) trouble_.on_committed(more_events_ || due_.has_more() || is_catching_up());
  for (const auto& event : draft.events)
    reading_.on_settled(event.batch);
  for (const auto& row : draft.lane_rows)
    routes_[row.route].queue.on_row_committed(row.key);
  for (const auto& notice : draft.notices)
    notify(notice);
  for (const auto& throttle : draft.throttles)
    routes_[*route_by_name(throttle.route)].throttle_stored = true;
  if (draft.mark) {
    reading_.on_stored(*draft.mark);
    mark_stored_at_ = now_;
    mark_overdue_at_ = now_ + most_mark_interval;
  }
  crash_watch_.on_stored(draft.suspicions);
  tell_of_suspicion();
  for (const auto& id : result.stale_deliveries)
    notify(stale_result_notice(id));
  for (auto& state : routes_) {
    if (!state.lag.parks() || draft.deliveries.empty()) continue;
    state.passed_over = true;
    if (state.rows == 0 && !state.circuit.paused()) due_.poll_by(now_);
  }
}

void RelayCore::on(input::StoreFailed& failed) {
  const auto call = std::exchange(call_, StoreCall::none);
  if (call == StoreCall::settle) {
    const bool may_wait = continuous_ && !stopping_ && !error_;
    const auto ruling = trouble_.on_failure(*settling_, failed.error, may_wait, now_);
    if (ruling == SettleTrouble::Ruling::begin_wait) {
      Notice notice;
      notice.kind = NoticeKind::store_failed;
      notice.code = to_string(failed.error.code);
      notice.detail = failed.error.message;
      notice.wait = std::chrono::ceil<milliseconds>(*trouble_.retry_at() - now_);
      notify(std::move(notice));
    }
    if (ruling != SettleTrouble::Ruling::give_up) return;
    settling_.reset();
  }
  error_ = std::move(failed.error);
  wants_ = {};
}

void RelayCore::on(input::Outcomes& arrived) {
  for (auto& outcome : arrived.outcomes)
    on_outcome(outcome);
  for (auto& state : routes_) {
    resolve_doubts(state);
    give_back_returned(state);
  }
}

void RelayCore::on(input::Purged& purged) {
  notify(purge_.on_slice(purged.slice, now_));
}

void RelayCore::on(input::PurgeFailed& failed) {
  notify(purge_.on_failure(failed.error, now_));
}

// What is in flight becomes an orphan, and what was not settled is read again by the next pass.
void RelayCore::on(input::Abandon&) {
  POSTRIDER_ASSERT(active_ && call_ == StoreCall::none);
  end_pass();
}

void RelayCore::on(input::Released&) {
  POSTRIDER_ASSERT(!active_);
  leaving_ = partitions();
  (void)hand_over();
}

// A defect, no outage: the pass ends with it, and what was in flight stays in the table.
void RelayCore::on(input::PublisherFailed& failed) {
  for (const auto attempt : attempts_.ids()) {
    if (items_.at(attempts_.at(attempt)).route == failed.route) attempts_.erase(attempt);
  }
  std::erase_if(orphans_, [&](const auto& orphan) { return orphan.second.route == failed.route; });
  std::erase_if(runs_, [&](const auto& run) { return run.second.route == failed.route; });
  bytes_.clear_in_flight(failed.route);
  routes_[failed.route].followers = 0;
  routes_[failed.route].in_flight = 0;
  error_ = std::move(failed.error);
  wants_ = {};
}

void RelayCore::notify(std::optional<Notice> notice) {
  if (!notice) return;
  if (notice->partition && is_route_lease(*notice->partition)) notice->partition.reset();
  actions_.emplace_back(action::Notify{*std::move(notice)});
}

void RelayCore::note_next_due(milliseconds wait) {
  report_.next_due_in = std::min(wait, report_.next_due_in.value_or(wait));
}

}  // namespace postrider::core
