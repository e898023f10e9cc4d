#include "simulation/checker.hpp"

#include <algorithm>
#include <tuple>

namespace postrider::simulation {
namespace {

using enum DeliveryStatus;

auto state_of(const Delivery& row) {
  return std::tie(row.generation, row.status, row.attempts, row.available_at, row.finished_at);
}

bool may_become(DeliveryStatus from, DeliveryStatus to) {
  return from == pending || from == dispatched || (from == failed && to == discarded);
}

}  // namespace

void Checker::on_commit(std::string_view relay) {
  for (const auto& [key, row] : tables_.deliveries())
    see_row(row, relay);
  auto row = tables_.events().begin();
  for (auto& [seq, seen] : events_) {
    if (row == tables_.events().end() || row->first != seq) {
      if (!seen.purged) see_purged(seen);
      continue;
    }
    if (row->second.routed_at && !seen.routed) see_routed(seen, relay);
    ++row;
  }
  for (; row != tables_.events().end(); ++row)
    see_written(row->second);
}

void Checker::on_sent(std::string_view relay, std::size_t route, Seq seq) {
  history_.note("{} sends {} on {}", relay, seq.value(), setup_.routes[route].name);
  check_head_of_line(route, seq);
  if (clock_jumped_) return;
  const auto& seen = events_.at(seq);
  if (!owns(relay, seen)) history_.violate("G9", "{} sends without a lease", relay);
  check_due(seen, route);
  if (seen.event->payload == poison) ++poison_sent_;
}

void Checker::on_arrived(std::size_t route, Seq seq) {
  history_.note("{} arrives on {}", seq.value(), setup_.routes[route].name);
  auto& delivery = events_.at(seq).deliveries[route];
  if (delivery.arrived) history_.reach(Situation::duplicate);
  if (delivery.row && delivery.row->status == failed) {
    history_.reach(Situation::late_copy_of_dead_letter);
  }
  delivery.arrived = true;
}

void Checker::on_outcome(std::string_view relay, std::size_t route, Seq seq, OutcomeKind outcome) {
  history_.note("{} hears that {} on {} is {}", relay, seq.value(), setup_.routes[route].name,
                to_string(outcome));
  auto& seen = events_.at(seq);
  if (!owns(relay, seen)) history_.reach(Situation::outcome_after_takeover);
  const bool outage = outcome == OutcomeKind::unavailable || outcome == OutcomeKind::throttled;
  if (outcome != OutcomeKind::confirmed && !outage) see_failure(route, seen.deliveries[route]);
}

std::optional<Seq> Checker::unfinished() const {
  for (const auto& [seq, seen] : events_) {
    if (!is_finished(seen)) return seq;
  }
  return std::nullopt;
}

std::optional<Seq> Checker::unfinished_on(std::size_t route) const {
  for (const auto& [seq, seen] : events_) {
    if (!is_finished(seen, route)) return seq;
  }
  return std::nullopt;
}

void Checker::see_written(const testing::EventRow& row) {
  const auto& event = *row.event;
  history_.note("event {} is written: {}{}{}", event.seq.value(),
                event.aggregate ? aggregate_key(*event.aggregate) : "no aggregate",
                event.available_at ? ", delayed" : "", event.payload == poison ? ", poison" : "");
  auto& seen = events_[event.seq] = {row.event, row.partition, {}};
  for (const auto& route : setup_.routes) {
    // A relay that has no route for an event sends those of other types past it.
    const bool has_place = event.type != new_type || route.order != Order::global;
    seen.deliveries.push_back({has_place ? ordering_key(route.order, event) : std::nullopt, {}});
  }
}

void Checker::see_row(const Delivery& row, std::string_view relay) {
  auto& seen = events_.at(row.event_seq);
  if (row.status == held) return see_held(seen);
  const auto route = route_named(row.route);
  auto& delivery = seen.deliveries[route];
  const auto& before = delivery.row;
  if (before && (row.generation < before->generation || state_of(row) == state_of(*before))) return;

  history_.note("  row of {} on {}: {}, attempts {}", row.event_seq.value(), row.route,
                to_string(row.status), row.attempts);
  const bool quarantined = row.failure_code == "relay_crashed";
  // A dispatched row may pass its deadline, which is a failure without an outcome.
  if (row.status == dispatched || quarantined) see_failure(route, delivery);
  if (row.status == discarded) delivery.out_of_order = true;
  if (row.status == dispatched) history_.reach(Situation::late_outcome_stored);
  if (row.generation > 1) history_.reach(Situation::dead_letter_retried);
  if (quarantined) check_quarantine(seen);
  check_fence(seen, relay);
  check_transition(delivery, row);
  delivery.row = row;
}

void Checker::see_held(SeenEvent& seen) {
  if (!seen.held) history_.note("  event {} is held", seen.event->seq.value());
  seen.held = true;
}

void Checker::see_routed(SeenEvent& seen, std::string_view relay) {
  const auto seq = seen.event->seq.value();
  history_.note("  event {} is routed", seq);
  seen.routed = true;
  if (seen.held) history_.reach(Situation::held_event_routed);
  check_fence(seen, relay);
  for (std::size_t route = 0; route < setup_.routes.size(); ++route) {
    if (seen.deliveries[route].arrived || seen.deliveries[route].row) continue;
    history_.violate("G2", "event {} is routed, but on {} it has neither arrived nor a row", seq,
                     setup_.routes[route].name);
  }
}

void Checker::see_purged(SeenEvent& seen) {
  const auto seq = seen.event->seq.value();
  history_.note("  event {} is purged", seq);
  history_.reach(Situation::event_purged);
  seen.purged = true;
  if (!is_finished(seen)) history_.violate("G21", "event {} is purged before its end", seq);
}

// Unless dead letters halt, a relay goes on as soon as it has given a delivery up. Whether it has
// cannot be seen from outside before the commit; that the delivery has failed at all can.
void Checker::see_failure(std::size_t route, SeenDelivery& delivery) {
  ++delivery.failures;
  if (setup_.routes[route].on_failed != OnFailed::halt) delivery.out_of_order = true;
}

void Checker::check_fence(const SeenEvent& seen, std::string_view relay) {
  if (relay.empty() || owns(relay, seen)) return;
  history_.violate("G8", "{} settles event {} without a lease", relay, seen.event->seq.value());
}

void Checker::check_transition(const SeenDelivery& delivery, const Delivery& row) {
  const auto violate = [&](std::string_view guarantee, std::string_view what) {
    history_.violate(guarantee, "the delivery of {} on {} {}", row.event_seq.value(), row.route,
                     what);
  };
  const bool updated = delivery.row && delivery.row->generation == row.generation;
  if (updated && !may_become(delivery.row->status, row.status)) violate("G7", "was final");
  if (row.status == completed && !delivery.arrived) violate("G2", "is completed without arriving");
  if (row.attempts > delivery.failures) violate("G10", "has used an attempt without failing");

  const bool is_retry =
      row.status == pending && row.attempts > (updated ? delivery.row->attempts : 0);
  if (!is_retry) return;
  const auto& delays = setup_.routes[route_named(row.route)].retry_delays;
  const auto retry = static_cast<std::size_t>(row.attempts);
  if (retry > delays.size()) return violate("G10", "has more retries than delays");
  if (row.available_at < clock_.wall() + delays[retry - 1]) violate("G11", "is due too early");
}

// An innocent event can be blamed only where relays were replaced for another reason than poison.
void Checker::check_quarantine(const SeenEvent& seen) {
  if (seen.event->payload == poison) return history_.reach(Situation::poison_quarantined);
  const auto takeovers = partition_of(seen).token.value() - 1;
  if (takeovers > poison_sent_) return;
  history_.violate("G10", "event {} is blamed for what another one did", seen.event->seq.value());
}

// G4 follows: what is not sent before its predecessors have arrived cannot arrive before them.
void Checker::check_head_of_line(std::size_t route, Seq seq) {
  const auto& key = events_.at(seq).deliveries[route].ordering_key;
  for (auto earlier = events_.begin(); key && earlier->first < seq; ++earlier) {
    const auto& delivery = earlier->second.deliveries[route];
    if (delivery.arrived || delivery.out_of_order || delivery.ordering_key != key) continue;
    history_.violate("G5", "{} is sent on {} before {} has arrived", seq.value(),
                     setup_.routes[route].name, earlier->first.value());
  }
}

void Checker::check_due(const SeenEvent& seen, std::size_t route) {
  const auto& row = seen.deliveries[route].row;
  if (row && row->generation > 1 && row->attempts == 0) return;  // a person wants it now
  const auto now = clock_.wall();
  if (seen.event->available_at > now || (row && row->available_at > now)) {
    history_.violate("G11", "{} is sent before it is due", seen.event->seq.value());
  }
}

bool Checker::owns(std::string_view relay, const SeenEvent& seen) const {
  return partition_of(seen).owner == relay;
}

const testing::PartitionRow& Checker::partition_of(const SeenEvent& seen) const {
  return tables_.partitions()[static_cast<std::size_t>(seen.partition.value())];
}

bool Checker::is_finished(const SeenEvent& seen) const {
  for (std::size_t route = 0; route < setup_.routes.size(); ++route) {
    if (!is_finished(seen, route)) return false;
  }
  return seen.routed;
}

// Nobody runs jobs here: the relay's part ends with their row.
bool Checker::is_finished(const SeenEvent& seen, std::size_t route) const {
  const auto& row = seen.deliveries[route].row;
  if (!row) return seen.deliveries[route].arrived;
  return setup_.routes[route].job || row->status == completed || row->status == discarded;
}

std::size_t Checker::route_named(std::string_view name) const {
  const auto& routes = setup_.routes;
  const auto found = std::find_if(routes.begin(), routes.end(),
                                  [&](const Route& route) { return route.name == name; });
  return static_cast<std::size_t>(found - routes.begin());
}

}  // namespace postrider::simulation
