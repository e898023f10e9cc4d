#include "core/relay/delivery_results.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/assert.hpp"
#include "base/prefetch.hpp"

namespace postrider::core {

// ---- from an outcome to a result

void DeliveryResults::on_outcomes(std::vector<MessageOutcome>& outcomes,
                                  MessagesInFlight& in_flight) {
  const auto sent_at = [&](std::size_t at) {
    return at < outcomes.size() ? in_flight.find(outcomes[at].attempt) : nullptr;
  };
  for (auto ahead = prefetch_distance; auto& arrived : outcomes) {
    prefetch(sent_at(ahead + prefetch_distance));
    if (const auto* const later = sent_at(ahead++); later != nullptr && later->item)
      prefetch(deliveries_.all().find(*later->item));
    if (const auto sent = in_flight.remove(arrived.attempt)) on_outcome(arrived, *sent);
  }
  for (auto& sender : senders_) {
    for (const auto& [id, verdict] : sender.judge_overtaken())
      apply(id, verdict);
    for (const auto& [id, verdict] : sender.judge_unanswered())
      apply(id, verdict);
    // They go back to where they came from, in the order in which they were read.
    auto kept = std::exchange(kept_[sender.index()], {});
    std::erase_if(kept, [&](ItemId id) { return !deliveries_.all().contains(id); });
    std::ranges::sort(kept);
    deliveries_.queue(sender.index()).give_back(kept);
  }
}

void DeliveryResults::on_outcome(MessageOutcome& arrived, const MessagesInFlight::Sent& sent) {
  auto& sender = senders_[sent.route];
  const auto& route = sender.route();
  auto& outcome = arrived.outcome;
  if (!sent.item) return sender.on_late_outcome(outcome);
  const auto id = *sent.item;
  if (outcome.kind == OutcomeKind::throttled && !outcome.target_only)
    commits_.next().throttle({deliveries_.at(id).partition, route.name, outcome.after});
  const auto verdict = sender.on_outcome(id, arrived.attempt, outcome);
  if (outcome.kind == OutcomeKind::gone && route.one_address) {
    if (!commits_.stops(route.name)) stop_route(deliveries_.at(id), outcome.code, outcome.detail);
    return keep(id);
  }
  if (verdict) apply(id, *verdict);
  if (outcome.kind == OutcomeKind::confirmed) complete_followers(sent.followers, outcome.followers);
}

void DeliveryResults::apply(ItemId id, const Verdict& verdict) {
  switch (verdict.kind) {
    case Verdict::Kind::completed:
      return complete(id);
    case Verdict::Kind::retry:
    case Verdict::Kind::failed:
      return record_failure(id, verdict);
    case Verdict::Kind::unchanged:
      return keep(id);
  }
}

void DeliveryResults::complete(ItemId id) {
  const auto& item = deliveries_.at(id);
  const auto& route = route_of(item);
  if (!pass_.is_loop()) add_sent(pass_.report(), item, route);
  if (item.row) {
    auto notice = item_notice(NoticeKind::delivery_completed, item, route);
    if (item.maybe_duplicate) notice.code = "maybe_duplicate";
    commits_.next().notices.push_back(std::move(notice));
    return update_row(id, new_update(item, DeliveryStatus::completed), false);
  }
  auto& entry = events_.at(*item.entry);
  entry.was_sent = true;
  // Where duplicates hurt, the row is how an operator finds what may be doubled or missing.
  if (route.record == Record::all || (item.ambiguous && route.on_unknown != OnUnknown::retry))
    entry.rows.push_back(new_row(item, DeliveryStatus::completed));
  finish_in_lane(id, item);
  deliveries_.erase(id);
  events_.on_decided(entry, id);
}

// Each follower has become the head by the time that it is completed. If it has become a row or was
// forgotten meanwhile, it and those behind it are sent again.
void DeliveryResults::complete_followers(const std::vector<ItemId>& followers,
                                         std::size_t confirmed) {
  for (const auto id : followers) {
    if (confirmed-- == 0 || !deliveries_.all().contains(id)) return;
    auto& item = deliveries_.at(id);
    if (!deliveries_.queue(item.route).take_newest(id)) return;
    item.maybe_duplicate = item.ambiguous;
    item.dispatch_id = DispatchId(pass_.new_id());
    complete(id);
  }
}

void DeliveryResults::record_failure(ItemId id, const Verdict& verdict) {
  auto& item = deliveries_.at(id);
  const bool retries = verdict.kind == Verdict::Kind::retry;
  item.attempts = verdict.attempts;
  commits_.next().notices.push_back(verdict_notice(item, route_of(item), verdict));
  const auto on_failed = item.row ? item.row->on_failed : route_of(item).on_failed;
  if (retries) {
    ++pass_.report().retried;
    pass_.report_next_due(verdict.wait);
    due_.poll_by(pass_.now() + verdict.wait);
  } else {
    ++pass_.report().failed;
    if (on_failed == OnFailed::stop) stop_route(item, verdict.code, verdict.detail);
  }
  const auto with_failure = [&](auto row) {
    row.available_in = verdict.wait;
    row.failure_code = verdict.code;
    row.failure_detail = verdict.detail;
    return row;
  };
  const auto status = retries ? DeliveryStatus::pending : DeliveryStatus::failed;
  const bool blocks = retries || on_failed == OnFailed::halt;
  if (item.row) return update_row(id, with_failure(new_update(item, status)), blocks);
  insert_row(id, with_failure(new_row(item, status)), blocks);
}

// No attempt was used, so it waits where it was.
void DeliveryResults::keep(ItemId id) {
  if (postpone_failed_probe(id)) return;
  const auto& item = deliveries_.at(id);
  if (item.queued) return kept_[item.route].push_back(id);
  // Its outcome was late and its row says dispatched. It is due again at once.
  update_row(id, new_update(item, DeliveryStatus::pending), true);
}

// When a failed probe is one of more rows than a poll returns, it is postponed beyond the next
// probe. The poll for that probe then returns the rows of other aggregates.
bool DeliveryResults::postpone_failed_probe(ItemId id) {
  const auto& item = deliveries_.at(id);
  const auto& circuit = senders_[item.route].circuit();
  if (!item.row || !due_.has_backlog(item.route) || route_of(item).order == Order::global)
    return false;
  if (!circuit.down() || circuit.openings() <= 1) return false;
  const auto next_probe = std::chrono::ceil<milliseconds>(circuit.probe_at() - pass_.now());
  auto update = new_update(item, DeliveryStatus::pending);
  update.available_in = std::max(next_probe, milliseconds(0)) + 2 * pass_.options().sleep;
  update.failure_code = item.row->failure_code;
  update.failure_detail = item.row->failure_detail;
  pass_.report_next_due(update.available_in);
  update_row(id, std::move(update), true);
  return true;
}

// This holds for all relays and over restarts, until an operator resumes the route.
void DeliveryResults::stop_route(const RelayItem& item, const std::string& code,
                                 const std::string& detail) {
  commits_.next().stopped_routes.push_back({item.partition, route_of(item).name});
  senders_[item.route].set_blocked(true);
  auto notice = item_notice(NoticeKind::route_stopped, item, route_of(item));
  notice.code = code;
  notice.detail = detail;
  commits_.next().notices.push_back(std::move(notice));
}

// ---- results without an outcome

void DeliveryResults::store_instead(ItemId id) {
  auto& item = deliveries_.at(id);
  if (item.kills_relays()) return quarantine(id);
  if (const auto& outcome = item.row_instead->outcome) {
    item.ambiguous |= outcome->kind == OutcomeKind::unknown;
    add_error(pass_.report(), item, route_of(item), *outcome);
    return apply(id, senders_[item.route].verdict_on(item, *outcome, false));
  }
  pass_.report_next_due(item.row_instead->delay);
  park(id);
}

// No attempt is used, because there was no outcome.
void DeliveryResults::quarantine(ItemId id) {
  const auto outcome = Outcome::unknown(
      "relay_crashed",
      "several relays crashed in a row, the last one while it was sending only this event; the "
      "event may have been delivered");
  auto& item = deliveries_.at(id);
  item.ambiguous = true;
  add_error(pass_.report(), item, route_of(item), outcome);
  record_failure(id, {Verdict::Kind::failed, item.attempts, {}, outcome.code, outcome.detail});
}

void DeliveryResults::park(ItemId id) {
  const auto& item = deliveries_.at(id);
  if (item.kills_relays()) return quarantine(id);
  if (item.row) return leave_row(id);
  ++pass_.report().parked;
  auto row = new_row(item, DeliveryStatus::pending);
  if (item.row_instead) row.available_in = item.row_instead->delay;
  // A delayed event waits outside its lane. One with a version keeps its place, because a receiver
  // would take its absence for a gap.
  const bool steps_aside = row.available_in.count() > 0 && !item.event->aggregate_version;
  if (steps_aside) row.ordering_key.reset();
  insert_row(id, std::move(row), !steps_aside);
}

bool DeliveryResults::rejoin_lane(ItemId id) {
  const auto& item = deliveries_.at(id);
  if (item.key || !item.event->available_at || item.row->dispatch_id) return false;
  auto update = new_update(item, DeliveryStatus::pending);
  update.ordering_key = ordering_key(route_of(item).order, *item.event);
  if (!update.ordering_key) return false;
  update_row(id, std::move(update), false);
  due_.poll_by(pass_.now());
  if (!pass_.is_loop()) due_.require();
  return true;
}

void DeliveryResults::leave_row(ItemId id) {
  const auto& item = deliveries_.at(id);
  POSTRIDER_ASSERT(item.row && item.queued);
  if (item.ambiguous && !item.row->ambiguous)
    commits_.next().update(item.route, new_update(item, DeliveryStatus::pending));
  block_lane(id);
  deliveries_.erase(id);
}

void DeliveryResults::store_in_flight(ItemId id) {
  auto& item = deliveries_.at(id);
  if (item.row) return block_lane(id);
  auto& entry = events_.at(*item.entry);
  entry.was_sent = true;
  entry.rows.push_back(new_row(item, DeliveryStatus::dispatched));
  deliveries_.set_row(id, as_stored(entry.rows.back()));
  if (item.key) {
    entry.lane_heads.push_back(id);
  } else {
    item.queued = false;
  }
  events_.on_decided(entry, id);
}

// ---- rows and lanes

// A first row is committed with its event. If it blocks, it stays the head of its lane until then.
void DeliveryResults::insert_row(ItemId id, NewDelivery row, bool blocks) {
  const auto& item = deliveries_.at(id);
  auto& entry = events_.at(*item.entry);
  entry.was_sent = entry.was_sent || item.dispatch_id.has_value();
  entry.rows.push_back(std::move(row));
  if (item.key && blocks) {
    entry.lane_heads.push_back(id);
  } else {
    finish_in_lane(id, item);
    deliveries_.erase(id);
  }
  events_.on_decided(entry, id);
}

void DeliveryResults::update_row(ItemId id, DeliveryUpdate update, bool blocks) {
  const auto& item = deliveries_.at(id);
  commits_.next().update(item.route, std::move(update));
  if (item.key && blocks) await_commit(item);
  if (item.queued) blocks ? block_lane(id) : finish_in_lane(id, item);
  deliveries_.erase(id);
}

// This is a loop and no recursion, as a lane of a thousand events may become rows one by one.
void DeliveryResults::collect() {
  while (!commits_.is_full()) {
    auto* const entry = events_.next_decided();
    if (entry == nullptr) return;
    events_.move_into(commits_.next(), *entry);
    for (const auto head : entry->lane_heads) {
      const auto& item = deliveries_.at(head);
      await_commit(item);
      block_lane(head);
      if (!item.row) deliveries_.erase(head);  // Otherwise it is in flight.
    }
    events_.erase(*entry);
  }
}

// Reads do not see the lane's open row before its commit, so the lane is remembered until then.
void DeliveryResults::await_commit(const RelayItem& item) {
  deliveries_.queue(item.route).on_row_drafted(*item.key);
  commits_.next().lane_rows.push_back({item.partition, item.route, *item.key});
}

// Takes the head out of a lane that its row blocks. Stored deliveries behind it are read again when
// their time comes, and the first one without a row has to become one.
void DeliveryResults::block_lane(ItemId head) {
  auto& item = deliveries_.at(head);
  auto& queue = deliveries_.queue(item.route);
  item.queued = false;
  auto next = queue.block(head, item.key);
  while (next && deliveries_.at(*next).row) {
    const ItemId stored = *next;
    next = queue.block(stored, item.key);
    deliveries_.erase(stored);
  }
  if (next) park(*next);
}

void DeliveryResults::finish_in_lane(ItemId id, const RelayItem& item) {
  move_up_in_blocked_lane(deliveries_.queue(item.route).finish(id, item.key));
}

// A stored delivery was read because it may leave. One without a row must not pass the rows that
// stand between it and those in memory.
void DeliveryResults::move_up_in_blocked_lane(std::optional<ItemId> head) {
  if (!head) return;
  const auto& item = deliveries_.at(*head);
  if (item.row) {
    deliveries_.queue(item.route).make_ready(*head);
  } else if (std::ranges::count(events_.at(*item.entry).undecided, *head) > 0) {
    due_.poll_after_rows(item.route);  // The new rows are due as soon as they are committed.
    park(*head);
  }
}

// ---- forgetting

std::optional<ItemId> DeliveryResults::remove(ItemId id) {
  const auto& item = deliveries_.at(id);
  senders_[item.route].forget(id);
  const auto next = item.queued ? deliveries_.queue(item.route).remove(id, item.key) : std::nullopt;
  deliveries_.erase(id);
  return next;
}

void DeliveryResults::forget(ItemId id) {
  move_up_in_blocked_lane(remove(id));
}

// Rows of all partitions go, as a lane of global order spans them and must not lose its middle.
void DeliveryResults::forget_unsent_rows() {
  for (const auto id : deliveries_.with_rows()) {
    const auto* const item = deliveries_.all().find(id);
    if (item != nullptr && !senders_[item->route].awaits_verdict(id)) forget(id);
  }
}

void DeliveryResults::drop(Partition lease) {
  for (const auto id : deliveries_.all().ids()) {
    if (deliveries_.at(id).partition == lease) remove(id);
  }
}

}  // namespace postrider::core
