// Keeps a busy aggregate from starving the others. Its new events become stored deliveries, and its
// stored deliveries are left out when the relay reads those of other aggregates.
#include <algorithm>
#include <iterator>
#include <utility>

#include "core/relay_core.hpp"

namespace postrider::core {

void RelayCore::watch_for_starvation() {
  const bool reads = continuous_ && may_read() && trouble_.limit() > 1;
  claim_watch_.set_blocked(reads && !crash_watch_.alone() && !has_room(), now_);
  const bool starved = claim_watch_.expires(now_);
  const auto has_failed = [&](ItemId id) { return rank_of(id) == MessageBlame::Rank::tried; };
  for (auto& state : routes_) {
    const bool flows = reads && state.route.order == Order::aggregate && !state.circuit.paused();
    if (flows && starved) store_busy_lanes(state);
    const bool hides_rows = state.rows > 0 || state.rows_left_behind;
    // A paused route with only failed messages in memory may find a better probe among its rows.
    const bool lacks_probe = reads && seeks_probe(state) &&
                             (state.queue.has_ready() || state.in_flight > 0) &&
                             std::ranges::all_of(state.queue.ready(), has_failed);
    state.due_watch.set_blocked((flows && hides_rows && crash_watch_.calm()) || lacks_probe, now_);
  }
}

// Once the head of a lane is a row, everything behind it becomes one and leaves memory.
void RelayCore::store_busy_lanes(RouteState& state) {
  const auto busy_length = StarvationWatch::busy_length(entries_.size());
  const auto is_event = [&](ItemId id) { return items_.contains(id) && items_.at(id).entry; };
  for (const auto& lane : state.queue.lanes_of_length(busy_length)) {
    if (std::cmp_less(std::ranges::count_if(lane, is_event), busy_length)) continue;
    const auto* const head = items_.find(lane.front());
    if (head == nullptr || !head->queued) continue;  // it was stored along with another lane
    store_head(lane.front());
    complete_entries();
    state.passed_over = true;
    due_at_ = now_;
  }
}

// An ordinary poll waits until the route has no stored delivery in memory, and then finds the same
// long lane at the front again. It also leaves out a paused route until its next probe.
bool RelayCore::ask_past_busy_lanes() {
  if (settling_) return false;
  for (std::size_t route = 0; route < routes_.size(); ++route) {
    auto& state = routes_[route];
    if (state.rows == 0 && !state.circuit.paused()) continue;
    if (!state.due_watch.expires(now_) || !make_room_for_rows(route)) continue;
    state.passed_over = true;
    DueRequest request;
    request.routes = {state.route.name};
    request.skipped_keys = keys_with_rows(route);
    ask_for_rows(std::move(request));
    return true;
  }
  return false;
}

bool RelayCore::make_room_for_rows(std::size_t route) {
  auto& state = routes_[route];
  while (state.rows > 1 && (state.rows > options_.batch / 2 || !bytes_.has_room_for_rows(route))) {
    const auto rows_before = state.rows;
    for (const auto& lane : state.queue.lanes_of_length(StarvationWatch::busy_length(state.rows)))
      forget_later_rows(lane);
    if (state.rows == rows_before) return false;
    state.passed_over = true;
  }
  return true;
}

// Forgets the second half of the lane's stored deliveries. They are read again later.
void RelayCore::forget_later_rows(const FewItems& lane) {
  std::vector<ItemId> rows;
  std::ranges::copy_if(lane, std::back_inserter(rows),
                       [&](ItemId id) { return items_.at(id).row != nullptr; });
  for (const auto kept = (rows.size() + 1) / 2; rows.size() > kept; rows.pop_back())
    drop_item(rows.back());
}

std::vector<std::string> RelayCore::keys_with_rows(std::size_t route) const {
  std::set<std::string> keys;
  for (const auto& [delivery, id] : rows_in_memory_) {
    const auto& item = items_.at(id);
    if (item.route == route && item.key) keys.insert(*item.key);
  }
  return {keys.begin(), keys.end()};
}

// The database still shows a row as due while it is in memory or its update is only drafted.
// Neither that row nor those behind it may be taken.
void RelayCore::drop_known_rows(std::vector<DueDelivery>& deliveries) const {
  if (rows_in_memory_.empty() && draft_.updates.empty()) return;
  std::unordered_set<DeliveryId> drafted;
  for (const auto& update : draft_.updates)
    drafted.insert(update.id);
  OpenHeads known_lanes;
  std::vector<DueDelivery> unknown;
  for (auto& due : deliveries) {
    const auto& row = due.delivery;
    if (rows_in_memory_.contains(row.id) || drafted.contains(row.id)) {
      if (row.ordering_key) known_lanes.insert({row.route, *row.ordering_key});
    } else if (!row.ordering_key || !known_lanes.contains({row.route, *row.ordering_key})) {
      unknown.push_back(std::move(due));
    }
  }
  deliveries = std::move(unknown);
}

}  // namespace postrider::core
