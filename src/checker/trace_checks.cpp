#include "checker/trace_checks.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace postrider::checker {
namespace {

bool may_become(DeliveryStatus from, DeliveryStatus to) {
  using enum DeliveryStatus;
  return from == pending || from == dispatched || (from == failed && to == discarded);
}

}  // namespace

void TraceChecks::see(const Tick& tick) {
  now_ = tick.now;
  clock_jumped_ = clock_jumped_ || tick.jumped;
}

void TraceChecks::see(const RouteDeclared& route) {
  routes_[route.route] = route;
}

void TraceChecks::see(const Written& written) {
  auto& event = events_[written.seq] = {written.digest, written.partition, written.available_at};
  event.deliveries.reserve(written.lanes.size());
  for (const auto& [route, key] : written.lanes) {
    auto* line = key ? &lines_[{route, *key}] : nullptr;
    // A delayed event waits for its predecessors, but its successors need not wait for it.
    if (line != nullptr && !written.available_at) line->insert(written.seq);
    event.deliveries.push_back({route, line});
  }
}

void TraceChecks::see(const Leased& leased) {
  owners_[leased.partition] = leased.owner;
}

void TraceChecks::see(const Sent& sent) {
  const auto* delivery = find(sent.seq, sent.route);
  if (delivery == nullptr) return;
  if (const auto head = delivery->waits_for(sent.seq)) {
    report_(rules::sent_out_of_turn,
            fmt::format("{} is sent on {} before {} has arrived", sent.seq, sent.route, *head));
  }
  if (clock_jumped_) return;
  if (!owns(sent.relay, sent.seq)) {
    report_(rules::sent_without_lease, sent.relay + " sends without a lease");
  }
  check_due(*delivery, sent.seq);
}

void TraceChecks::see(const Arrived& arrived) {
  const auto& [seq, route, digest, dispatch_id] = arrived;
  auto* delivery = find(seq, route);
  if (delivery == nullptr) return;
  if (digest != events_.at(seq).digest) {
    report_(rules::bytes_changed, fmt::format("{} arrives on {} with other bytes", seq, route));
  }
  if (dispatch_id && !dispatch_ids_.insert(*dispatch_id).second) {
    report_(rules::dispatch_reused, fmt::format("dispatch {} runs twice", *dispatch_id));
  }
  if (std::exchange(delivery->arrived, true)) return;  // Order is promised of first copies only.
  while (const auto head = delivery->waits_for(seq)) {
    report_(rules::out_of_order, fmt::format("{} arrives on {} before {}", seq, route, *head));
    delivery->leave_line(*head);  // Once, and not again for each of its successors.
  }
  delivery->leave_line(seq);
}

// Unless dead letters halt, a relay goes on as soon as it has given a delivery up. Whether it has
// cannot be seen from outside before the commit; that the delivery has failed at all can.
void TraceChecks::see(const AttemptFailed& failed) {
  auto* delivery = find(failed.seq, failed.route);
  if (delivery == nullptr) return;
  ++delivery->failures;
  if (!routes_[failed.route].halts) delivery->leave_line(failed.seq);
}

void TraceChecks::see(const Settled& row) {
  auto* delivery = find(row.seq, row.route);
  if (delivery == nullptr) return;
  check_fence(row.relay, row.seq);
  check_transition(*delivery, row);
  delivery->row = row;
  if (delivery->is_withdrawn()) delivery->leave_line(row.seq);
}

void TraceChecks::see(const Routed& routed) {
  auto* event = find(routed.seq);
  if (event == nullptr) return;
  event->routed = true;
  check_fence(routed.relay, routed.seq);
  for (const auto& delivery : event->deliveries) {
    if (delivery.arrived || delivery.row) continue;
    if (std::ranges::count(routed.owed_to, delivery.route) > 0) continue;
    report_(rules::lost,
            fmt::format("event {} is routed, but on {} it has neither arrived nor a row",
                        routed.seq, delivery.route));
  }
}

void TraceChecks::see(const Purged& purged) {
  const auto* event = find(purged.seq);
  if (event == nullptr) return;
  const auto has_ended = [](const SeenDelivery& delivery) {
    if (!delivery.row) return delivery.arrived;
    return delivery.row->status == DeliveryStatus::completed || delivery.is_withdrawn();
  };
  if (event->routed && std::ranges::all_of(event->deliveries, has_ended)) return;
  report_(rules::purged_too_soon, fmt::format("event {} is purged before its end", purged.seq));
}

void TraceChecks::see(const Quiescent& /*quiescent*/) {
  for (const auto& [seq, event] : events_) {
    for (const auto& delivery : event.deliveries) {
      if (delivery.arrived || delivery.is_withdrawn()) continue;
      report_(rules::lost, fmt::format("{} never arrives on {}", seq, delivery.route));
    }
  }
}

bool TraceChecks::SeenDelivery::is_withdrawn() const {
  using enum DeliveryStatus;
  return row && (row->status == discarded || row->status == cancelled);
}

std::optional<std::int64_t> TraceChecks::SeenDelivery::waits_for(std::int64_t seq) const {
  if (line == nullptr || line->empty() || *line->begin() >= seq) return std::nullopt;
  return *line->begin();
}

void TraceChecks::SeenDelivery::leave_line(std::int64_t seq) const {
  if (line != nullptr) line->erase(seq);
}

TraceChecks::SeenEvent* TraceChecks::find(std::int64_t seq) {
  if (const auto found = events_.find(seq); found != events_.end()) return &found->second;
  report_(rules::phantom, fmt::format("event {} was never committed", seq));
  return nullptr;
}

TraceChecks::SeenDelivery* TraceChecks::find(std::int64_t seq, const std::string& route) {
  auto* event = find(seq);
  if (event == nullptr) return nullptr;
  const auto found = std::ranges::find(event->deliveries, route, &SeenDelivery::route);
  if (found != event->deliveries.end()) return &*found;
  report_(rules::phantom, fmt::format("event {} does not belong on {}", seq, route));
  return nullptr;
}

bool TraceChecks::owns(const std::string& relay, std::int64_t seq) const {
  const auto found = owners_.find(events_.at(seq).partition);
  return found != owners_.end() && found->second == relay;
}

void TraceChecks::check_fence(const std::string& relay, std::int64_t seq) {
  if (relay.empty() || owns(relay, seq)) return;
  report_(rules::unfenced, fmt::format("{} settles event {} without a lease", relay, seq));
}

void TraceChecks::check_transition(const SeenDelivery& delivery, const Settled& row) {
  const auto violate = [&](const Rule& rule, std::string_view what) {
    report_(rule, fmt::format("the delivery of {} on {} {}", row.seq, row.route, what));
  };
  const bool updated = delivery.row && delivery.row->generation == row.generation;
  if (updated && !may_become(delivery.row->status, row.status)) {
    violate(rules::final_changed, "was final");
  }
  if (row.status == DeliveryStatus::completed && !delivery.arrived) {
    violate(rules::lost, "is completed without arriving");
  }
  if (row.attempts > delivery.failures) {
    violate(rules::attempts_miscounted, "has used an attempt without failing");
  }

  const auto attempts_before = updated ? delivery.row->attempts : 0;
  if (row.status != DeliveryStatus::pending || row.attempts <= attempts_before) return;
  const auto& delays = routes_[row.route].retry_delays;
  const auto retry = static_cast<std::size_t>(row.attempts - 1);
  if (retry >= delays.size()) {
    violate(rules::attempts_miscounted, "has more retries than delays");
  } else if (row.available_at < now_ + delays[retry]) {
    violate(rules::too_early, "is due too early");
  }
}

void TraceChecks::check_due(const SeenDelivery& delivery, std::int64_t seq) {
  const auto& row = delivery.row;
  if (row && row->generation > 1 && row->attempts == 0) return;  // An operator wants it now.
  if (events_.at(seq).available_at > now_ || (row && row->available_at > now_)) {
    report_(rules::too_early, fmt::format("{} is sent before it is due", seq));
  }
}

}  // namespace postrider::checker
