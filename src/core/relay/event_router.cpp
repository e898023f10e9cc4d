#include "core/relay/event_router.hpp"

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>

#include "base/prefetch.hpp"
#include "values/saga_reply.hpp"

namespace postrider::core {
namespace {

void hold_back(RelayItem& item, RowInstead reason) {
  item.row_instead = std::make_shared<const RowInstead>(std::move(reason));
}

}  // namespace

// ---- events

void EventRouter::add_new(const ClaimedBatch& batch, Reading::BatchNumber number) {
  const OpenHeads open_heads(batch.open_heads.begin(), batch.open_heads.end());
  for (auto ahead = prefetch_distance; const auto& claimed : batch.events) {
    if (ahead < batch.events.size()) prefetch(batch.events[ahead++].event.get());
    auto& entry = events_.add(claimed);
    entry.batch = number;
    route_event(entry, claimed, open_heads);
  }
}

void EventRouter::add_held(const HeldBatch& page) {
  const OpenHeads open_heads(page.open_heads.begin(), page.open_heads.end());
  for (const auto& held : page.events) {
    auto& entry = events_.add(held.claimed);
    entry.held_row = held.delivery;
    route_event(entry, held.claimed, open_heads);
  }
}

void EventRouter::route_event(RelayEntry& entry, const ClaimedEvent& claimed,
                              const OpenHeads& open_heads) {
  const bool owes = leases_.store_owes();
  const ItemId first = deliveries_.newest() + 1;
  for (const auto& own : routes_.own()) {
    if (own.is_suspended) continue;
    if (!own.takes(claimed) && !(owes && routes_.stored_version_takes(own, claimed))) continue;
    if (own.job) {
      add_job(entry, *own.job, claimed);
    } else if (!owes || !owe_if_behind(entry, own)) {
      deliveries_.add(own.index, entry.event, entry.bytes, entry.partition).entry = entry.id;
      entry.undecided.push_back(deliveries_.newest());
      parking_.on_attached(own.index);
    }
  }
  for (const auto& stored : routes_.stored()) {
    if (stored.beside && routes_.name_takes(*stored.beside, claimed)) continue;
    if (stored.takes(claimed)) add_for_other_process(entry, stored, claimed);
  }
  if (entry.undecided.empty() && !entry.is_awaited()) add_unrouted(entry);
  events_.on_routed(entry);
  // This comes last, as a delivery that is decided at once must not complete the entry too early.
  for (auto id = first; id <= deliveries_.newest(); ++id)
    enqueue(id, claimed, open_heads);
}

bool EventRouter::owe_if_behind(RelayEntry& entry, const KnownRoute& own) {
  auto& backlog = events_.backlog(own.index);
  if (!leases_.is_leased(own.index)) {
    if (!backlog.is_behind() && !fairness_.parks(own.index)) return false;
    parking_.detach(own.index);
    backlog.fall_behind(entry.event->seq);
    ++pass_.report().parked;
  }
  backlog.expect_events(pass_.now());
  events_.owe(entry, own.index, own.route.order);
  return true;
}

// An event has one delivery for each route's name, and one job for each name and queue.
void EventRouter::add_for_other_process(RelayEntry& entry, const KnownRoute& stored,
                                        const ClaimedEvent& claimed) {
  const auto& route = stored.route;
  const auto is_sent = [&](ItemId item) { return deliveries_.at(item).route == stored.index; };
  const auto is_stored = [&](const NewDelivery& row) {
    return row.route == route.name ||
           (row.job && route.job && row.job->policy.job == route.job->job &&
            row.job->policy.queue == route.job->queue);
  };
  if (std::ranges::any_of(entry.undecided, is_sent) || std::ranges::any_of(entry.rows, is_stored))
    return;
  if (stored.job && std::ranges::count(entry.owed_to, stored.index) > 0) return;
  if (stored.job && stored.is_suspended && leases_.store_owes()) {
    entry.has_jobs |= stored.is_reserved_from;
    pass_.report().jobs += stored.is_reserved_from ? 1 : 0;
    return events_.owe(entry, stored.index, Order::aggregate);
  }
  if (stored.job) return add_job(entry, *stored.job, claimed);
  if (leases_.store_owes()) return events_.owe(entry, stored.index, route.order);
  RelayItem item;
  item.event = entry.event;
  add_row(entry, first_row(item, route, DeliveryId(pass_.new_id()), DeliveryStatus::pending),
          claimed);
}

void EventRouter::add_job(RelayEntry& entry, const JobRoute& job, const ClaimedEvent& claimed) {
  add_row(entry, job.delivery_of(*entry.event, DeliveryId(pass_.new_id())), claimed);
  if (job.drops_hooks(*entry.event))
    commits_.next().notices.push_back(dropped_hooks_notice(entry, entry.rows.back()));
}

// Nothing is attempted here, so nothing can go wrong that a later attempt would mend.
void EventRouter::add_row(RelayEntry& entry, NewDelivery row, const ClaimedEvent& claimed) {
  const auto& trouble = commits_.trouble();
  row.partition = entry.partition;
  row.available_in = claimed.delay.value_or(milliseconds(0));
  if (!claimed.malformed.empty()) fail(row, job_code::undecodable, claimed.malformed);
  if (trouble.blames(row.event_seq)) fail(row, SettleTrouble::refused_code, trouble.reason());
  if (row.status == DeliveryStatus::failed) {
    commits_.next().notices.push_back(failure_notice(entry, row));
    add_failure(pass_.report(), row);
  } else if (row.job) {
    ++pass_.report().jobs;
  }
  entry.rows.push_back(std::move(row));
  entry.has_jobs = true;
}

void EventRouter::add_unrouted(RelayEntry& entry) {
  auto notice = entry_notice(NoticeKind::event_held, entry);
  // Without its reply, a saga would wait for ever, and nothing would show why.
  if (pass_.options().unrouted == Unrouted::discard && !is_saga_reply(entry.event->type)) {
    ++pass_.report().discarded;
    notice.kind = NoticeKind::event_discarded;
    notice.detail = "no route matches this type";
  } else if (pass_.options().unrouted == Unrouted::fail) {
    entry.rows.push_back(unrouted_dead_letter(entry, DeliveryId(pass_.new_id())));
    notice = failure_notice(entry, entry.rows.back());
    add_failure(pass_.report(), entry.rows.back());
  } else {
    ++pass_.report().held;
    entry.rows.push_back(held_row_of(entry, DeliveryId(pass_.new_id())));
    entry.stays_unrouted = true;
    notice.detail = "no route matches this type; the event is held until one does";
  }
  commits_.next().notices.push_back(std::move(notice));
}

// ---- deliveries

std::size_t EventRouter::add_owed(std::size_t route, const HeldBatch& page) {
  const OpenHeads open_heads(page.open_heads.begin(), page.open_heads.end());
  const auto unrouted = events_.owed_to(route);
  std::size_t blocked = 0;
  for (const auto& owed : page.events) {
    const auto& claimed = owed.claimed;
    auto& item = deliveries_.add(route, claimed.event, events_.measure(*claimed.event),
                                 leases_.lease_for(route, claimed.partition));
    const auto id = deliveries_.newest();
    auto& entry = events_.add_owed(id, item);
    entry.event_partition = claimed.partition;
    const auto found = unrouted.find(claimed.event->seq);
    if (found != unrouted.end() && !leases_.is_leased(route)) entry.claimed_entry = found->second;
    enqueue(id, claimed, open_heads);  // A delayed event may leave its lane at once.
    const auto key = ordering_key(senders_[route].route().order, *claimed.event);
    if (deliveries_.queue(route).blocked(key)) ++blocked;
  }
  return blocked;
}

void EventRouter::enqueue(ItemId id, const ClaimedEvent& claimed, const OpenHeads& open_heads) {
  auto& item = deliveries_.at(id);
  if (!claimed.malformed.empty()) {
    hold_back(item, {Outcome::rejected(job_code::undecodable, claimed.malformed)});
  } else if (commits_.trouble().blames(item.event->seq)) {
    hold_back(item, {Outcome::rejected(SettleTrouble::refused_code, commits_.trouble().reason())});
  } else if (leases_.crashes().blames(item.partition, item.event->seq)) {
    hold_back(item, {.kills_relays = true});
  } else if (claimed.delay) {
    hold_back(item, {.delay = *claimed.delay});
  }
  const auto& route = senders_[item.route].route();
  auto& queue = deliveries_.queue(item.route);
  item.key = ordering_key(route.order, *item.event);
  if (!leases_.store_owes() && joins_parking_lane(id)) {
    if (!item.key) return results_.park(id);
    item.key = queue.start_parking(*item.key);
  } else if (item.key && !open_heads.empty() && open_heads.contains({route.name, *item.key})) {
    queue.block(*item.key);
  }
  item.queued = true;
  if (queue.push(id, item.key) == RouteQueue::Place::behind) results_.park(id);
}

// An event never passes one without a row, whichever of its key's two lanes that one is in. A
// paused route needs probes: any message in an outage, and another type while it is suspect.
bool EventRouter::joins_parking_lane(ItemId id) const {
  const auto& item = deliveries_.at(id);
  const auto& queue = deliveries_.queue(item.route);
  const auto& sender = senders_[item.route];
  if (item.key && queue.is_parking(*item.key)) return true;
  if (!fairness_.parks(item.route) || !pass_.is_loop() || leases_.crashes().alone()) return false;
  if (sender.circuit().suspect() ? sender.rank_of(id) == MessageBlame::Rank::untried_type
                                 : sender.is_paused())
    return false;
  return !item.key || !queue.head(*item.key) || !deliveries_.at(queue.lane(*item.key).back()).entry;
}

bool EventRouter::add_stored(std::vector<DueDelivery>& deliveries) {
  const auto newest_before = deliveries_.newest();
  for (auto& due : deliveries) {
    const auto route = routes_.find_own(due.delivery.route);
    // The rows of a blocked lane are still being written. It is taken up when they are committed.
    if (route && !deliveries_.queue(*route).blocked(due.delivery.ordering_key))
      enqueue_stored(*route, due);
  }
  return deliveries_.newest() > newest_before;
}

void EventRouter::enqueue_stored(std::size_t route, DueDelivery& due) {
  const auto bytes = ByteBudget::size_of(*due.event);
  auto& item =
      deliveries_.add(route, std::move(due.event), bytes, leases_.lease_for(route, due.partition));
  const auto id = deliveries_.newest();
  item.key = due.delivery.ordering_key;
  item.attempts = due.delivery.attempts;
  item.ambiguous = item.maybe_duplicate = due.delivery.ambiguous;
  deliveries_.set_row(id, std::make_shared<const Delivery>(std::move(due.delivery)));
  if (due.malformed.empty() && results_.rejoin_lane(id)) return;
  ++pass_.report().due;
  if (!due.malformed.empty()) {
    const std::string_view code = due.event_missing ? "event_missing" : job_code::undecodable;
    hold_back(item, {Outcome::rejected(code, due.malformed)});
  } else if (commits_.trouble().blames(item.row->id)) {
    hold_back(item, {Outcome::rejected(SettleTrouble::refused_code, commits_.trouble().reason())});
  } else if (leases_.crashes().blames(item.partition, item.event->seq)) {
    hold_back(item, {.kills_relays = true});
  } else if (due.overdue) {
    hold_back(item, {Outcome::unknown("timed_out", "no result before the deadline")});
  }
  item.queued = true;
  deliveries_.queue(route).push(id, item.key);
}

}  // namespace postrider::core
