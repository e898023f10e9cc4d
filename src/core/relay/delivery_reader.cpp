#include "core/relay/delivery_reader.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <unordered_set>
#include <utility>

namespace postrider::core {

// The next poll waits until the last one's rows have left memory, so that what it returns is new. A
// loop keeps to this route by route, or a destination that hangs would hold up all others' rows.
bool DeliveryReader::has_room() const {
  if (!deliveries_.has_rows()) return true;
  if (!pass_.is_loop()) return false;
  return std::ranges::any_of(senders_, [&](const RouteSender& sender) {
    if (sender.route().job || deliveries_.rows(sender.index()) > 0) return false;
    // After crashes, sending waits for a poll that is wanted, so that poll has to be possible.
    return !leases_.crashes().alone() || (sender.may_send() && leases_.may_serve(sender.index()));
  });
}

bool DeliveryReader::wants_poll() const {
  if (!leases_.may_read()) return false;
  if (due_.is_in_round()) return true;
  if (!has_room()) return false;
  if (due_.is_required()) return commits_.empty();
  const auto lacks_probe = [&](const RouteSender& sender) {
    const auto route = sender.index();
    return sender.is_paused() && sender.may_send() && deliveries_.rows(route) == 0 &&
           polled_for_probe_[route] != sender.circuit().probe_at() && leases_.may_serve(route);
  };
  return pass_.is_loop() && commits_.next().empty() &&
         (pass_.now() >= due_.due_at() || std::ranges::any_of(senders_, lacks_probe));
}

bool DeliveryReader::is_overdue() const {
  return due_.is_overdue(pass_.now()) && !leases_.crashes().alone() && leases_.may_read() &&
         has_room();
}

void DeliveryReader::add_times(WakeTime& wake) const {
  if (has_room() && commits_.next().empty()) wake.consider(due_.due_at());
}

// After a crash each route is read by itself. In a common batch, the backlog of one that is down
// would hide the row that crashes relays on another, from every successor again.
void DeliveryReader::begin_round() {
  const auto now = pass_.now();
  const auto& uncommitted = commits_.next();
  const bool rests = due_.may_rest() && event_reader_.pace().may_rest(now) &&
                     !deliveries_.has_rows() &&
                     std::ranges::none_of(senders_, &RouteSender::is_paused);
  auto next_at = now + (rests ? 1 + DuePlan::resting_polls : 1) * pass_.options().sleep;
  DuePlan::Routes together;
  DuePlan::Routes apart;
  for (const auto& sender : senders_) {
    const auto route = sender.index();
    const bool has_rows = deliveries_.rows(route) > 0;
    due_.poll_after_rows(route, has_rows);
    if (sender.route().job || has_rows || !sender.may_send() || !leases_.may_serve(route)) continue;
    if (uncommitted.updated_routes.contains(route)) {
      next_at = std::min(next_at, due_.due_at());
      continue;
    }
    const bool is_apart = (due_.has_backlog(route) && pass_.is_loop()) ||
                          leases_.is_leased(route) || !leases_.crashes().calm();
    (is_apart ? apart : together).push_back(sender.route().name);
    due_.set_backlog(route, false);
    if (sender.is_paused()) polled_for_probe_[route] = sender.circuit().probe_at();
  }
  const auto expect = [&](const auto& unseen) {
    if (unseen.available_in.count() > 0) next_at = std::min(next_at, now + unseen.available_in);
  };
  std::ranges::for_each(uncommitted.deliveries, expect);
  std::ranges::for_each(uncommitted.updates, expect);
  due_.begin_round(std::move(together), apart, next_at);
}

bool DeliveryReader::ask() {
  if (!due_.is_in_round()) begin_round();
  DueRequest request;
  if (due_.is_in_round()) request.routes = due_.next_poll();
  due_.require(due_.is_in_round());
  if (request.routes.empty()) return false;
  call_store(std::move(request));
  return true;
}

void DeliveryReader::ask_for_other_aggregates(std::size_t route) {
  std::set<std::string> keys;
  for (const auto id : deliveries_.with_rows()) {
    const auto& item = deliveries_.at(id);
    if (item.route == route && item.key) keys.insert(*item.key);
  }
  due_.poll_after_rows(route);
  DueRequest request;
  request.routes = {routes_.name(route)};
  request.skipped_keys = {keys.begin(), keys.end()};
  call_store(std::move(request));
}

void DeliveryReader::call_store(DueRequest request) {
  request.partitions = leases_.partitions_for(routes_.find_own(request.routes.front()).value());
  const auto limit = event_reader_.limit();
  request.limit = std::min(limit, request.routes.size() * bytes_.route_batch(limit));
  request.bytes = bytes_.due_bytes();
  pass_.call_store(StoreCall::due, action::TakeDue{std::move(request)});
}

void DeliveryReader::accept(DueBatch& batch) {
  const auto note_backlog = [&](const DueDelivery& due) {
    if (const auto route = routes_.find_own(due.delivery.route))
      due_.set_backlog(*route, batch.more);
  };
  // Known rows may be all that the poll has returned.
  if (batch.more && !batch.deliveries.empty()) note_backlog(batch.deliveries.front());
  // The store is still searching past blocked rows, and the next process would begin anew.
  if (batch.more && batch.deliveries.empty() && !pass_.is_loop()) due_.require();
  drop_known_rows(batch.deliveries);
  std::ranges::for_each(batch.deliveries, note_backlog);
  pass_.report().more |= batch.more;
  if (batch.next_in) pass_.report_next_due(*batch.next_in);
}

void DeliveryReader::drop_known_rows(std::vector<DueDelivery>& deliveries) const {
  if (!deliveries_.has_rows() && commits_.next().updates.empty()) return;
  std::unordered_set<DeliveryId> updated;
  for (const auto& update : commits_.next().updates)
    updated.insert(update.id);
  std::set<OpenHead> known_lanes;
  std::vector<DueDelivery> unknown;
  for (auto& due : deliveries) {
    const auto& row = due.delivery;
    if (deliveries_.has_row(row.id) || updated.contains(row.id)) {
      if (row.ordering_key) known_lanes.insert({row.route, *row.ordering_key});
    } else if (!row.ordering_key || !known_lanes.contains({row.route, *row.ordering_key})) {
      unknown.push_back(std::move(due));
    }
  }
  deliveries = std::move(unknown);
}

}  // namespace postrider::core
