#include "core/relay/parking.hpp"

#include <algorithm>
#include <iterator>

#include "base/assert.hpp"
#include "core/relay/starvation_watch.hpp"

namespace postrider::core {

// ---- owing events

void Parking::detach(std::size_t route) {
  if (!is_attached_[route]) return;
  is_attached_[route] = false;
  const auto is_on_route = [&](ItemId item) { return deliveries_.at(item).route == route; };
  for (const auto id : events_.unrouted().ids()) {
    auto& entry = events_.at(id);
    // What is owed must not be committed before the row that blocks its lane, either.
    for (const auto head : entry.lane_heads) {
      if (is_on_route(head)) events_.keep_in_order(id, deliveries_.at(head).key.value_or(""));
    }
    const auto found = std::ranges::find_if(entry.undecided, is_on_route);
    if (found == entry.undecided.end()) continue;
    const ItemId item = *found;
    events_.add_owed(item, deliveries_.at(item)).claimed_entry = id;
    events_.owe(entry, route, senders_[route].route().order);
    ++pass_.report().parked;
    events_.on_decided(entry, item);
  }
  forget_newest_owed(route, true);
}

void Parking::forget_owed(std::size_t route) {
  forget_newest_owed(route, false);
}

void Parking::forget_all_owed() {
  for (std::size_t route = 0; route < senders_.size(); ++route) {
    if (events_.backlog(route).entries().empty()) continue;
    detach(route);
    forget_owed(route);
  }
}

void Parking::forget_newest_owed(std::size_t route, bool keeps_share) {
  auto& backlog = events_.backlog(route);
  const auto& sender = senders_[route];
  const auto goes_on = [&] { return !keeps_share || backlog.exceeds_share(); };
  if (backlog.entries().empty() || !goes_on()) return;
  const auto followers = sender.followers();
  for (auto ids = backlog.entries().ids(); !ids.empty() && goes_on(); ids.pop_back()) {
    const auto& undecided = events_.at(ids.back()).undecided;
    if (undecided.empty()) continue;
    const ItemId id = undecided.front();
    if (sender.awaits_verdict(id) || followers.contains(id)) continue;
    const auto& item = deliveries_.at(id);
    const bool needs_row =
        item.kills_relays() || (item.ambiguous && sender.route().on_unknown != OnUnknown::retry);
    if (needs_row && deliveries_.queue(route).take(id)) {
      results_.park(id);
      continue;
    }
    backlog.fall_behind(item.event->seq);
    backlog.erase(ids.back());
    results_.forget(id);
  }
}

// ---- making rows

void Parking::release_late_events() {
  while (auto* const entry = events_.next_late()) {
    const auto id = entry->id;
    if (!release(*entry)) events_.start_timeout(id);
  }
}

bool Parking::release(RelayEntry& entry) {
  if (leases_.store_owes()) {
    while (!entry.undecided.empty())
      detach(deliveries_.at(entry.undecided.front()).route);
    results_.collect();
    return true;
  }
  // A stored delivery is never late itself, so what stands behind one would wait for its timeout.
  const auto is_behind_row = [&](ItemId id) {
    const auto head = head_before(id);
    return head && deliveries_.at(*head).row != nullptr;
  };
  // The event's row on one paused route may be the probe that this route needs, while the event
  // stands behind a message that another one never takes.
  const auto is_down = [&](ItemId id) {
    return senders_[deliveries_.at(id).route].circuit().down();
  };
  const bool is_urgent = entry.has_jobs || std::ranges::any_of(entry.undecided, is_behind_row) ||
                         (!entry.rows.empty() && std::ranges::all_of(entry.undecided, is_down));
  return is_urgent ? store_with_heads(entry.id) : store(entry.id, false);
}

std::optional<ItemId> Parking::head_before(ItemId id) const {
  const auto& item = deliveries_.at(id);
  const auto head = item.key ? deliveries_.queue(item.route).head(*item.key) : std::nullopt;
  return head == id ? std::nullopt : head;
}

// A delivery behind a head cannot become a row by itself. One that went unanswered does so only if
// that is urgent, because its verdict is near.
bool Parking::store(EntryId id, bool unanswered_too) {
  // The row of a message in flight has to be in a commit before its outcome arrives.
  if (events_.must_wait(events_.at(id))) return false;
  const auto undecided = events_.at(id).undecided;
  const auto may_store = [&](ItemId each) {
    const auto& item = deliveries_.at(each);
    return item.attempt || deliveries_.queue(item.route).is_ready(each) ||
           (unanswered_too && senders_[item.route].awaits_verdict(each));
  };
  if (!std::ranges::all_of(undecided, may_store)) return false;
  for (const auto each : undecided) {
    const auto route = deliveries_.at(each).route;
    if (senders_[route].awaits_verdict(each)) {
      results_.store_in_flight(each);
      continue;
    }
    const bool was_ready = deliveries_.queue(route).take(each);
    POSTRIDER_ASSERT(was_ready);
    results_.park(each);
    if (leases_.crashes().alone()) due_.require();
  }
  results_.collect();  // Then nothing behind it looks for its head any more.
  return true;
}

// Makes rows of the event's deliveries, or else of the heads that they wait for. A head without a
// row came before whatever stands behind it, on every route, so this ends.
bool Parking::store_with_heads(EntryId id) {
  if (store(id, true)) return true;
  const auto undecided = events_.at(id).undecided;
  for (const auto each : undecided) {
    const auto* const item = deliveries_.all().find(each);
    if (item == nullptr || item->attempt) continue;
    if (const auto head = head_before(each)) store_lane(*head);
  }
  return false;
}

void Parking::store_lane(ItemId head) {
  const auto& item = deliveries_.at(head);
  if (item.entry) {
    store_with_heads(*item.entry);
  } else if (senders_[item.route].awaits_verdict(head)) {
    results_.store_in_flight(head);
  } else if (!leases_.crashes().alone() && deliveries_.queue(item.route).take(head)) {
    results_.park(head);  // After crashes, the search would end without its being sent.
  }
}

void Parking::store_route(std::size_t route) {
  const auto is_on_route = [&](ItemId item) { return deliveries_.at(item).route == route; };
  for (const auto id : events_.unrouted().ids()) {
    const auto* const entry = events_.unrouted().find(id);
    if (entry == nullptr || std::ranges::none_of(entry->undecided, is_on_route)) continue;
    store_with_heads(id);
    results_.collect();
  }
}

void Parking::store_busy_lanes(std::size_t route, std::size_t events_in_memory) {
  const auto& items = deliveries_.all();
  const auto busy_length = StarvationWatch::busy_length(events_in_memory);
  const auto is_event = [&](ItemId id) { return items.contains(id) && items.at(id).entry; };
  for (const auto& lane : deliveries_.queue(route).lanes_of_length(busy_length)) {
    if (std::cmp_less(std::ranges::count_if(lane, is_event), busy_length)) continue;
    const auto* const head = items.find(lane.front());
    if (head == nullptr || !head->queued) continue;  // It was stored along with another lane.
    store_lane(lane.front());
    results_.collect();
    due_.poll_after_rows(route);
    due_.poll_by(pass_.now());
  }
}

void Parking::store_ready(std::size_t route, bool keeps_trying) {
  auto& queue = deliveries_.queue(route);
  std::vector<ItemId> kept;
  while (queue.has_ready()) {
    const auto id = queue.take_ready();
    keeps_trying&& senders_[route].is_free_to_try(id) ? kept.push_back(id) : results_.park(id);
  }
  queue.give_back(kept);
}

// ---- forgetting rows

void Parking::forget_ready_rows(std::size_t route) {
  if (deliveries_.rows(route) == 0) return;
  auto& queue = deliveries_.queue(route);
  const auto ready = queue.ready();
  for (const auto id : ready) {
    if (deliveries_.at(id).row && queue.take(id)) results_.leave_row(id);
  }
}

bool Parking::make_room_for_rows(std::size_t route) {
  const auto has_row = [&](ItemId id) { return deliveries_.at(id).row != nullptr; };
  while (!deliveries_.has_room_for_rows(route)) {
    const auto before = deliveries_.rows(route);
    const auto busy_length = StarvationWatch::busy_length(before);
    for (const auto& lane : deliveries_.queue(route).lanes_of_length(busy_length)) {
      std::vector<ItemId> rows;
      std::ranges::copy_if(lane, std::back_inserter(rows), has_row);
      for (const auto half = (rows.size() + 1) / 2; rows.size() > half; rows.pop_back())
        results_.forget(rows.back());
    }
    if (deliveries_.rows(route) == before) return false;
    due_.poll_after_rows(route);
  }
  return true;
}

}  // namespace postrider::core
