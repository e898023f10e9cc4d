// Which call the store gets next: it takes one at a time.
#include <algorithm>
#include <utility>

#include "core/relay/relay_core.hpp"

namespace postrider::core {

void RelayCore::call_store() {
  if (call_ != StoreCall::none) return;
  (void)(ask_lease() || settle_waits() || ask_overdue_mark() || ask_overdue_rows() ||
         ask_past_busy_lanes() || ask_claim_in_turn() || (owed_before_settle_ && ask_owed()) ||
         ask_settle() || ask_held() || ask_due() || (!continuous_ && ask_owed()) || ask_claim() ||
         ask_owed() || ask_mark());
}

bool RelayCore::ask_lease() {
  const bool renewal = !holdings_.empty() || continuous_;
  const bool handing_over = hand_over_is_due();
  if (!wants_.lease && !handing_over && !(renewal && now_ >= renew_at_ && !error_)) return false;
  if (stopping_ && attempts_.empty() && draft_.empty() && !settling_) return false;
  wants_.lease = false;
  call_ = StoreCall::lease;
  LeaseRequest request;
  request.owner = owner_;
  request.lease_time = options_.lease_time;
  request.at_most = partitions_wanted();
  request.routes = route_lease_request();
  auto release = handing_over ? hand_over() : std::vector<Lease>();
  actions_.emplace_back(action::Lease{std::move(request), std::move(release), is_sharing()});
  return true;
}

// Meanwhile the leases are renewed, and nothing more is read.
bool RelayCore::settle_waits() const {
  return !error_ && !stopping_ && now_ < trouble_.retry_at().value_or(now_);
}

bool RelayCore::ask_settle() {
  if (settling_) {  // its answer was lost or it was refused: the same again
    give_settle();
    return true;
  }
  if (!settle_is_due()) return false;
  auto later = take_overtakers();
  settling_ = std::exchange(draft_, std::move(later));
  drafted_at_ = draft_.empty() ? std::nullopt : std::optional(now_);
  give_settle();
  return true;
}

// Stores mark runs of consecutive events, and the cursor mark keeps a row for each. A destination
// that answers out of order, as Kafka does by partition, would break a full settle into hundreds.
// So what has overtaken the oldest open event waits for it, unless that is nearly all.
SettleDraft RelayCore::take_overtakers() {
  if (draft_.size() < options_.batch || entries_.empty() || !draft_.only_marks()) return {};
  const auto oldest = entries_.at(entries_.ids().front()).event->seq;
  const auto is_older = [&](const RoutedEvent& event) { return event.seq < oldest; };
  const auto older = static_cast<std::size_t>(std::ranges::count_if(draft_.routed, is_older));
  return older > options_.batch / 4 ? draft_.take_marks_after(oldest) : SettleDraft();
}

void RelayCore::give_settle() {
  call_ = StoreCall::settle;
  due_.on_settle();
  auto request = settling_->request();
  for (const auto partition : settling_->partitions()) {
    request.leases.push_back(lease_of(partition));
  }
  actions_.emplace_back(action::Settle{std::move(request)});
}

bool RelayCore::settle_is_due() const {
  if (draft_.empty()) return false;
  if (!draft_.suspicions.empty()) return true;
  if (draft_.size() >= options_.batch || (nothing_moves() && !gathers_marks())) return true;
  return now_ >= drafted_at_.value_or(now_) + settle_delay;
}

// A relay that finds each event at once would also commit once for each, and the next event would
// wait for that commit. Nobody waits for a mere mark.
bool RelayCore::gathers_marks() const {
  return continuous_ && pace_.is_prompt() && may_read() && !more_events_ && has_room() &&
         crash_watch_.calm() && leaving_.empty() && draft_.only_marks();
}

bool RelayCore::held_is_wanted() const {
  return wants_.held && owns_partitions() && may_read() && has_room();
}

bool RelayCore::ask_held() {
  if (!held_is_wanted()) return false;
  call_ = StoreCall::held;
  HeldRequest request;
  request.partitions = partitions_to_read();
  request.after = held_after_;
  request.limit = read_limit();
  request.bytes = bytes_.claim_bytes(true);
  actions_.emplace_back(action::TakeHeld{std::move(request)});
  return true;
}

// A route waits until its rows have left memory and their updates are committed, or the poll would
// return them again. After a crash each route is read by itself: in a common batch the backlog of
// one that is down would hide the row that kills relays on another, from every successor again.
void RelayCore::begin_due_round() {
  DuePlan::Routes together;
  DuePlan::Routes apart;
  auto next_at = now_ + options_.sleep;
  const auto is_calm = [](const RouteState& state) {
    return state.rows == 0 && !state.circuit.paused();
  };
  if (due_.may_rest() && pace_.may_rest(now_) && std::ranges::all_of(routes_, is_calm))
    next_at += DuePlan::resting_polls * options_.sleep;
  for (std::size_t route = 0; route < routes_.size(); ++route) {
    auto& state = routes_[route];
    state.passed_over = state.rows > 0;
    if (state.job || state.passed_over || !may_send(state) || !has_lease_for(state)) continue;
    if (draft_.updated_routes.contains(route)) {
      next_at = std::min(next_at, due_.due_at());
      continue;
    }
    const bool has_backlog = std::exchange(state.rows_left_behind, false) && continuous_;
    (has_backlog || state.is_leased || !crash_watch_.calm() ? apart : together)
        .push_back(state.route.name);
    if (state.circuit.paused()) state.probed_for_rows = state.circuit.probe_at();
  }
  const auto expect = [&](const auto& unseen) {
    if (unseen.available_in.count() > 0) next_at = std::min(next_at, now_ + unseen.available_in);
  };
  std::ranges::for_each(draft_.deliveries, expect);
  std::ranges::for_each(draft_.updates, expect);
  due_.begin_round(std::move(together), apart, next_at);
}

bool RelayCore::ask_due() {
  return due_is_wanted() && look_for_rows();
}

// The look waits for a moment in which nothing is drafted, and a drain has none: retries would wait
// for its end.
bool RelayCore::ask_overdue_rows() {
  if (!continuous_ || !due_.is_overdue(now_) || crash_watch_.alone()) return false;
  return may_read() && has_room_for_rows() && !settling_ && look_for_rows();
}

bool RelayCore::look_for_rows() {
  if (!due_.is_in_round()) {
    if (continuous_ && !wants_.due && due_.yields_to(claim_is_wanted(), settle_is_due()))
      return false;
    begin_due_round();
  }
  DueRequest request;
  if (due_.is_in_round()) request.routes = due_.next_poll();
  wants_.due = due_.is_in_round();
  if (request.routes.empty()) return false;
  ask_for_rows(std::move(request));
  return true;
}

void RelayCore::ask_for_rows(DueRequest request) {
  call_ = StoreCall::due;
  request.partitions = partitions_for(routes_[*route_by_name(request.routes.front())]);
  request.limit = read_limit();
  request.bytes = bytes_.due_bytes();
  actions_.emplace_back(action::TakeDue{std::move(request)});
}

// Stored deliveries are taken up a batch at a time: the next look only after the last one's rows
// are settled or forgotten, so that what it returns is new. A loop keeps to this route by route,
// or a destination that hangs would hold up the rows of all others until its timeout.
bool RelayCore::has_room_for_rows() const {
  if (rows_in_memory_.empty()) return true;
  if (!continuous_ || crash_watch_.alone()) return false;
  return std::any_of(routes_.begin(), routes_.end(),
                     [](const RouteState& state) { return !state.job && state.rows == 0; });
}

bool RelayCore::due_is_wanted() const {
  if (!may_read()) return false;
  if (due_.is_in_round()) return true;
  if (!has_room_for_rows()) return false;
  if (wants_.due) return draft_.empty() && !settling_;
  if (!continuous_) return false;
  const bool probe = std::any_of(routes_.begin(), routes_.end(), [&](const RouteState& state) {
    return state.circuit.paused() && may_send(state) && state.in_flight == 0 && state.rows == 0 &&
           state.probed_for_rows != state.circuit.probe_at() && has_lease_for(state);
  });
  return (probe || now_ >= due_.due_at()) && draft_.empty();
}

bool RelayCore::ask_claim() {
  if (!claim_is_wanted()) return false;
  wants_.claim = false;
  call_ = StoreCall::claim;
  due_.on_claim();
  ClaimRequest request;
  request.after = reading_.after();
  request.settled = reading_.settled();
  request.partitions = partitions_to_read();
  request.limit = claim_limit();
  request.bytes = bytes_.claim_bytes(continuous_);
  request.expects_nothing = continuous_ && !more_events_ && pace_.expects_nothing(now_);
  // A claim sees the deliveries that another owner has stored, but not what it has left owed.
  if (owes_) {
    request.leases.reserve(request.partitions.size());
    for (const auto partition : request.partitions)
      request.leases.push_back(lease_of(partition));
  }
  actions_.emplace_back(action::Claim{std::move(request)});
  return true;
}

std::size_t RelayCore::read_limit() const {
  return std::min(trouble_.limit(), bytes_.row_limit(options_.batch));
}

// The first event of a loop leaves without waiting for a whole batch to be read and encoded. Not
// after a crash: then the first look has to meet all that the dead owner was sending.
std::size_t RelayCore::claim_limit() const {
  const bool starting = continuous_ && highest_read_ == Seq() && crash_watch_.calm();
  return starting ? std::min(read_limit(), first_batch) : read_limit();
}

// Reading and settling take turns while both have work: what was read leaves while the batch before
// it is settled. Held events are older than any that a claim returns, so they come first.
bool RelayCore::ask_claim_in_turn() {
  return claim_before_settle_ && !settling_ && !wants_.held && !due_.is_in_round() && ask_claim();
}

// When no route may send or needs a probe, nothing is read: the events are safe where they are.
bool RelayCore::claim_is_wanted() const {
  if (!may_read() || !owns_partitions() || arrived_) return false;
  if (!has_room() || !any_route_wants_events()) return false;
  return wants_.claim || (continuous_ && now_ >= claim_at_);
}

// Behind a full window a loop keeps one more batch waiting: a claim and the settle before it take
// as long as a fast broker needs for a window.
bool RelayCore::has_room() const {
  if (trouble_.searching()) {
    const auto unsettled = entries_.size() + draft_.size() + (settling_ ? settling_->size() : 0);
    if (unsettled >= trouble_.limit()) return false;
  }
  if (trouble_.given_up()) return entries_.empty();
  if (!bytes_.has_room_for_events()) return false;
  const auto is_full = [](const RouteState& state) {
    return state.in_flight >= state.route.window;
  };
  const bool reads_ahead = continuous_ && std::ranges::any_of(routes_, is_full);
  return entries_.size() <= (reads_ahead ? 2 : 1) * options_.batch;
}

bool RelayCore::ask_mark() {
  const bool in_time = mark_stored_at_ && now_ < *mark_stored_at_ + mark_interval;
  const bool ending = (!continuous_ || stopping_) && nothing_moves() && !arrived_;
  if (error_ || (!ending && in_time)) return false;
  auto mark = reading_.storable();
  if (!mark) return false;
  settling_.emplace();
  settling_->mark = std::move(mark);
  give_settle();
  return true;
}

// The mark waits for a moment in which the store has nothing else to do, and a drain that the store
// limits has none: a successor would have to pass all of it again.
bool RelayCore::ask_overdue_mark() {
  return continuous_ && !settling_ && now_ >= mark_overdue_at_ && ask_mark();
}

// ---- deleting what is old: only where nothing waits for the database, and by one relay only

void RelayCore::ask_purge() {
  const auto due_at = purge_.due_at();
  if (!due_at || now_ < *due_at || !may_purge()) return;
  actions_.emplace_back(action::Purge{purge_.ask()});
}

// Partition 0 stands for all: whoever owns it deletes for everybody.
bool RelayCore::may_purge() const {
  if (!continuous_ || stopping_ || error_ || now_ >= lease_until_) return false;
  return holdings_.contains(Partition(0)) && !more_events_ && !due_.has_more();
}

}  // namespace postrider::core
