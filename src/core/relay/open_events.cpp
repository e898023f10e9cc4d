#include "core/relay/open_events.hpp"

#include <algorithm>
#include <iterator>

#include "base/assert.hpp"
#include "base/prefetch.hpp"

namespace postrider::core {

OpenEvents::OpenEvents(const RelayPass& pass, const RelayRoutes& routes, const CrashWatch& crashes,
                       ByteBudget& bytes)
    : pass_(pass), routes_(routes), crashes_(crashes), bytes_(bytes) {
  while (backlogs_.size() < routes.own().size())
    backlogs_.emplace_back(pass.options(), bytes);
}

RelayEntry* OpenEvents::find(EntryId id) {
  return RouteBacklog::is_owed(id) ? backlogs_[RouteBacklog::route_of(id)].find(id)
                                   : unrouted_.find(id);
}

RelayEntry& OpenEvents::at(EntryId id) {
  auto* const entry = find(id);
  POSTRIDER_ASSERT(entry != nullptr);
  return *entry;
}

bool OpenEvents::has_held() const {
  const auto was_held = [&](EntryId id) { return unrouted_.at(id).held_row.has_value(); };
  return std::ranges::any_of(unrouted_.ids(), was_held);
}

std::unordered_map<Seq, EntryId> OpenEvents::owed_to(std::size_t route) const {
  std::unordered_map<Seq, EntryId> found;
  for (const auto id : unrouted_.ids()) {
    const auto& entry = unrouted_.at(id);
    if (std::ranges::count(entry.owed_to, route) > 0) found.emplace(entry.event->seq, id);
  }
  return found;
}

RelayEntry& OpenEvents::add(const ClaimedEvent& claimed) {
  auto& entry = unrouted_.add(++last_id_);
  entry.id = last_id_;
  entry.event = claimed.event;
  entry.partition = entry.event_partition = claimed.partition;
  entry.bytes = ByteBudget::size_of(*claimed.event);
  return entry;
}

std::size_t OpenEvents::measure(const Event& event) {
  const auto bytes = ByteBudget::size_of(event);
  bytes_.observe(bytes);
  return bytes;
}

RelayEntry& OpenEvents::add_owed(ItemId id, RelayItem& item) {
  auto& entry = backlogs_[item.route].add(RouteBacklog::entry_id(item.route, id), item);
  item.entry = entry.id;
  entry.undecided.push_back(id);
  return entry;
}

void OpenEvents::owe(RelayEntry& entry, std::size_t route, Order order) {
  if (std::ranges::count(entry.owed_to, route) == 0) entry.owed_to.push_back(route);
  if (auto key = ordering_key(order, *entry.event)) keep_in_order(entry.id, *std::move(key));
}

bool OpenEvents::must_wait(const RelayEntry& entry) const {
  return order_.must_wait(entry.id) || unrouted_.contains(entry.claimed_entry);
}

// Workers and other processes take up these rows as soon as they are committed.
void OpenEvents::keep_rows_in_order(const RelayEntry& entry) {
  if (entry.undecided.empty() && order_.empty()) return;  // It is committed in its turn anyway.
  const auto& aggregate = entry.event->aggregate;
  for (const auto& row : entry.rows) {
    if (row.ordering_key) keep_in_order(entry.id, *row.ordering_key);
    if (row.job && !row.job->policy.serial_key.empty())
      keep_in_order(entry.id, aggregate ? aggregate_key(*aggregate) : row.job->policy.serial_key);
  }
}

void OpenEvents::on_routed(RelayEntry& entry) {
  entry.bytes += ByteBudget::fan_out_bytes(entry.undecided.size() + entry.rows.size());
  bytes_.add_event(entry.bytes);
  if (entry.has_jobs) keep_rows_in_order(entry);
  if (entry.undecided.empty()) {
    decided_.push_back(entry.id);
  } else if (entry.is_awaited()) {
    start_timeout(entry.id);
  }
}

void OpenEvents::on_decided(RelayEntry& entry, ItemId item) {
  core::erase(entry.undecided, item);
  if (entry.undecided.empty()) {
    decided_.push_back(entry.id);
  } else if (crashes_.alone()) {
    // This route's result is committed before the event is sent on the next one. Should it crash
    // the relay there, nothing else is repeated.
    timeouts_.emplace_front(pass_.now(), entry.id);
  } else {
    start_timeout(entry.id);
  }
}

RelayEntry* OpenEvents::next_decided() {
  while (!decided_.empty()) {
    if (decided_.size() > prefetch_distance) {
      prefetch(unrouted_.find(decided_[prefetch_distance]));
      if (const auto* const next = unrouted_.find(decided_[1])) prefetch(next->event.get());
    }
    auto* const entry = find(decided_.front());
    decided_.pop_front();
    if (entry != nullptr && entry->undecided.empty() && !order_.must_wait(entry->id)) return entry;
  }
  return nullptr;
}

void OpenEvents::move_into(SettleDraft& draft, RelayEntry& entry) {
  auto* rows = &draft.deliveries;
  if (!RouteBacklog::is_owed(entry.id)) {
    const auto& event = *entry.event;
    if (!entry.stays_unrouted) draft.routed.push_back({event.seq, entry.partition, event.id});
    if (!entry.held_row) draft.events.push_back({entry.partition, entry.batch, entry.was_sent});
    if (entry.held_row) draft.released.push_back({entry.partition, *entry.held_row});
    for (const auto route : entry.owed_to)
      draft.owed.push_back(as_owed(entry, routes_.name(route)));
  } else if (auto* const claimed = unrouted_.find(entry.claimed_entry)) {
    // The event's own commit is still to come, so the result joins it, and nothing is ever owed.
    std::erase(claimed->owed_to, RouteBacklog::route_of(entry.id));
    claimed->was_sent = claimed->was_sent || entry.was_sent;
    std::ranges::copy(std::exchange(entry.lane_heads, {}), std::back_inserter(claimed->lane_heads));
    rows = &claimed->rows;
  } else {
    draft.cleared.push_back(as_owed(entry, routes_.name(RouteBacklog::route_of(entry.id))));
  }
  std::ranges::move(entry.rows, std::back_inserter(*rows));
}

void OpenEvents::erase(const RelayEntry& entry) {
  const auto id = entry.id;
  if (RouteBacklog::is_owed(id)) return backlogs_[RouteBacklog::route_of(id)].erase(id);
  order_.leave(id, decided_);
  bytes_.remove_event(entry.bytes);
  unrouted_.erase(id);
}

RelayEntry* OpenEvents::next_late() {
  while (!timeouts_.empty() && timeouts_.front().first <= pass_.now()) {
    auto* const entry = unrouted_.find(timeouts_.front().second);
    timeouts_.pop_front();
    if (entry != nullptr && !entry->undecided.empty()) return entry;
  }
  return nullptr;
}

std::optional<Instant> OpenEvents::next_late_at() const {
  return timeouts_.empty() ? std::nullopt : std::optional(timeouts_.front().first);
}

void OpenEvents::start_timeout(EntryId id) {
  timeouts_.emplace_back(pass_.now() + pass_.options().settle_patience, id);
}

void OpenEvents::drop(Partition lease, Reading& reading) {
  for (const auto id : unrouted_.ids()) {
    const auto& entry = unrouted_.at(id);
    if (entry.partition != lease) continue;
    if (!entry.held_row) reading.on_settled(entry.batch);
    std::erase(decided_, id);
    erase(entry);
  }
  for (auto& each : backlogs_) {
    for (const auto id : each.entries().ids()) {
      if (at(id).partition == lease) each.erase(id);
    }
  }
}

void OpenEvents::clear() {
  std::ranges::for_each(backlogs_, &RouteBacklog::clear);
  unrouted_.clear();
  order_ = {};
  decided_.clear();
  timeouts_.clear();
}

}  // namespace postrider::core
