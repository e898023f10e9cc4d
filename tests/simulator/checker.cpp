#include "simulator/checker.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "core/relay/crash_watch.hpp"

namespace postrider::simulation {
namespace {

using enum DeliveryStatus;

auto state_of(const Delivery& row) {
  return std::tie(row.generation, row.status, row.attempts, row.available_at, row.finished_at);
}

}  // namespace

Checker::Checker(const Setup& setup, const testing::Tables& tables, const Clock& clock,
                 History& history)
    : setup_(setup),
      tables_(tables),
      clock_(clock),
      history_(history),
      checks_([&history](const checker::Rule& rule, const std::string& what) {
        history.violate(rule.guarantee, "{}", what);
      }),
      confirmations_(setup.routes.size()) {
  for (const auto& route : setup.routes) {
    checks_.see(
        checker::RouteDeclared{route.name, route.on_failed == OnFailed::halt, route.retry_delays});
  }
}

void Checker::on_commit(std::string_view relay) {
  for (const auto& [key, row] : tables_.deliveries())
    see_row(row, relay);
  auto row = tables_.events().begin();
  for (auto& [seq, seen] : events_) {
    for (; row != tables_.events().end() && row->first < seq; ++row)
      see_written(row->second);  // a late commit
    if (row == tables_.events().end() || row->first != seq) {
      if (!seen.purged) see_purged(seen);
      continue;
    }
    if (setup_.owes) see_owed(seen, relay);
    if (row->second.routed_at && !seen.routed) see_routed(seen, relay);
    ++row;
  }
  for (; row != tables_.events().end(); ++row)
    see_written(row->second);
}

void Checker::on_sent(std::string_view relay, std::size_t route, const Event& event) {
  const auto seq = event.seq;
  history_.note("{} sends {} on {}", relay, seq.value(), setup_.routes[route].name);
  auto& seen = events_.at(seq);
  if (event.payload != seen.event->payload)
    history_.violate("G24", "{} is sent with another payload", seq.value());
  auto& first_send = seen.deliveries[route].confirmations_before_first_send;
  if (!first_send) first_send = confirmations_[route];
  see_lease_and_time(seen, setup_.routes[route].name);
  checks_.see(checker::Sent{seq.value(), setup_.routes[route].name, std::string(relay)});
  if (seen.event->payload == poison) on_poison_sent();
}

void Checker::on_route_paused(std::string_view relay) {
  const auto is_held = [&](const auto& lease) { return lease.second.owner == relay; };
  if (!owns_partition(relay) && std::ranges::none_of(tables_.routes().leases, is_held))
    history_.violate("G9", "{} pauses a route without a lease", relay);
}

bool Checker::owns_partition(std::string_view relay) const {
  return std::ranges::count(tables_.partitions(), relay, &testing::PartitionRow::owner) > 0;
}

// A blamed event fails without being sent, and a route that skips dead letters goes on at once.
void Checker::on_takeover(const Suspicion& suspicion) {
  if (suspicion.crashes < core::CrashWatch::blamed_from || !suspicion.probe_seq) return;
  for (const auto& route : setup_.routes) {
    if (route.on_failed != OnFailed::halt &&
        matches(route, *events_.at(*suspicion.probe_seq).event))
      checks_.see(checker::AttemptFailed{suspicion.probe_seq->value(), route.name});
  }
}

void Checker::on_poison_sent() {
  if (!clock_jumped_) ++poison_sent_;
}

void Checker::on_arrived(std::size_t route, Seq seq) {
  history_.note("{} arrives on {}", seq.value(), setup_.routes[route].name);
  auto& delivery = events_.at(seq).deliveries[route];
  if (delivery.arrived) history_.reach(Situation::duplicate);
  if (delivery.row && delivery.row->status == failed) {
    history_.reach(Situation::late_copy_of_dead_letter);
  }
  delivery.arrived = true;
  checks_.see(checker::Arrived{seq.value(), setup_.routes[route].name, {}});
}

void Checker::on_outcome(std::string_view relay, std::size_t route, Seq seq, OutcomeKind outcome) {
  history_.note("{} hears that {} on {} is {}", relay, seq.value(), setup_.routes[route].name,
                to_string(outcome));
  if (!owns(relay, events_.at(seq))) history_.reach(Situation::outcome_after_takeover);
  if (outcome == OutcomeKind::confirmed) ++confirmations_[route];
  if (outcome == OutcomeKind::confirmed || outcome == OutcomeKind::throttled) return;
  if (outcome == OutcomeKind::unavailable) {
    // It is an outage unless it repeats for this message although others were confirmed.
    auto& delivery = events_.at(seq).deliveries[route];
    const bool others_passed = confirmations_[route] > delivery.confirmations_before_first_send;
    if (!std::exchange(delivery.was_unavailable, true) || !others_passed) return;
  }
  checks_.see(checker::AttemptFailed{seq.value(), setup_.routes[route].name});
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

std::optional<Seq> Checker::unfinished_beside_unwelcome() const {
  const auto found = std::ranges::find_if(
      events_, [](const auto& entry) { return entry.second.event->payload == unwelcome; });
  if (found == events_.end()) return std::nullopt;
  for (std::size_t route = 0; route < setup_.routes.size(); ++route) {
    const auto order = setup_.routes[route].order;
    const auto key = ordering_key(order, *found->second.event);
    for (const auto& [seq, seen] : events_) {
      const bool waits = seq == found->first || (key && ordering_key(order, *seen.event) == key);
      if (!waits && !setup_.routes[route].job && !is_finished(seen, route)) return seq;
    }
  }
  return std::nullopt;
}

void Checker::see_written(const testing::EventRow& row) {
  const auto& event = *row.event;
  history_.note("event {} is written: {}{}{}", event.seq.value(),
                event.aggregate ? aggregate_key(*event.aggregate) : "no aggregate",
                event.available_at ? ", delayed" : "", event.payload == poison ? ", poison" : "");
  if (setup_.has_filters) history_.note("  its type is {}", event.type);
  auto& seen = events_[event.seq] = {row.event, row.partition, {}};
  checker::Written written{event.seq.value(), {}, {}, row.partition.value(), event.available_at};
  for (const auto& route : setup_.routes) {
    seen.deliveries.emplace_back().is_wanted = matches(route, event);
    if (!seen.deliveries.back().is_wanted) continue;
    // A relay that has no route for an event sends those of other types past it.
    const bool has_place = event.type != new_type || route.order != Order::global;
    written.lanes.push_back(
        {route.name, has_place ? ordering_key(route.order, event) : std::nullopt});
  }
  checks_.see(written);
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
  if (row.status == dispatched || quarantined) {
    checks_.see(checker::AttemptFailed{row.event_seq.value(), row.route});
  }
  if (row.status == dispatched) history_.reach(Situation::late_outcome_stored);
  if (row.failure_code == "no_stream") history_.reach(Situation::message_blamed);
  if (row.generation > 1) history_.reach(Situation::dead_letter_retried);
  if (quarantined) check_quarantine(seen);
  see_lease_and_time(seen, row.route);
  checks_.see(checker::Settled{row.event_seq.value(), row.route, std::string(relay), row.status,
                               row.generation, row.attempts, row.available_at});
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
  ++progress_;
  if (seen.held) history_.reach(Situation::held_event_routed);
  see_lease_and_time(seen);
  checker::Routed routed{seq, std::string(relay)};
  for (std::size_t route = 0; route < setup_.routes.size(); ++route) {
    if (seen.deliveries[route].owed) routed.owed_to.push_back(setup_.routes[route].name);
  }
  checks_.see(routed);
  check_job_order(seen);
}

// A worker may start a job as soon as it exists, and cannot wait for one that does not.
void Checker::check_job_order(const SeenEvent& seen) {
  const auto has_serial_job = [&](const SeenEvent& each) {
    return each.event->aggregate && std::ranges::any_of(setup_.routes, [&](const Route& route) {
             return route.job && !route.job->serial_key.empty() && matches(route, *each.event);
           });
  };
  if (!has_serial_job(seen)) return;
  for (const auto& [seq, earlier] : events_) {
    if (seq >= seen.event->seq) return;
    if (!earlier.routed && earlier.event->aggregate == seen.event->aggregate &&
        has_serial_job(earlier))
      history_.violate("G4", "the job of {} can start before that of {}", seen.event->seq.value(),
                       seq.value());
  }
}

void Checker::see_owed(SeenEvent& seen, std::string_view relay) {
  const auto seq = seen.event->seq.value();
  for (std::size_t route = 0; route < setup_.routes.size(); ++route) {
    const auto& name = setup_.routes[route].name;
    auto& delivery = seen.deliveries[route];
    const bool owed = tables_.routes().owes(name, seen.event->seq);
    if (std::exchange(delivery.owed, owed) == owed) continue;
    history_.note("  event {} is {} to {}", seq, owed ? "owed" : "no longer owed", name);
    const auto order = setup_.routes[route].order;
    const auto key = ordering_key(order, *seen.event);
    const auto is_overtaken = [&](const auto& other) {
      const SeenEvent& earlier = other.second;
      return !earlier.routed && !earlier.held && !earlier.deliveries[route].arrived &&
             earlier.deliveries[route].is_wanted &&
             (setup_.has_filters || earlier.event->type == seen.event->type) &&
             ordering_key(order, *earlier.event) == key;
    };
    if (owed && key && setup_.routes[route].on_failed == OnFailed::halt &&
        std::any_of(events_.begin(), events_.find(seen.event->seq), is_overtaken))
      history_.violate("G4", "{} is owed to {} before its predecessor is settled", seq, name);
    if (owed) continue;
    ++progress_;
    if (!delivery.arrived && !delivery.row)
      history_.violate("G2", "{} is no longer owed to {}, but has neither arrived nor a row", seq,
                       name);
    if (sender_of(seen, name) != relay)
      history_.violate("G8", "{} settles event {} on {} without a lease", relay, seq, name);
  }
}

const std::string& Checker::sender_of(const SeenEvent& seen, const std::string& route) const {
  const auto& leases = tables_.routes().leases;
  const bool is_leased = leases.contains(route) && !leases.at(route).lacked_by.empty();
  return is_leased ? leases.at(route).owner : partition_of(seen).owner;
}

void Checker::see_purged(SeenEvent& seen) {
  const auto seq = seen.event->seq.value();
  history_.note("  event {} is purged", seq);
  history_.reach(Situation::event_purged);
  seen.purged = true;
  checks_.see(checker::Purged{seq});
}

void Checker::see_lease_and_time(const SeenEvent& seen, const std::string& route) {
  checks_.see(checker::Leased{seen.partition.value(), sender_of(seen, route)});
  checks_.see(checker::Tick{clock_.wall(), clock_jumped_});
}

// An innocent event can be blamed only where relays were replaced for another reason than poison.
void Checker::check_quarantine(const SeenEvent& seen) {
  if (seen.event->payload == poison) return history_.reach(Situation::poison_quarantined);
  auto takeovers = partition_of(seen).token.value() - 1;
  for (const auto& [route, lease] : tables_.routes().leases)
    takeovers += lease.token.value();
  if (takeovers > poison_sent_) return;
  history_.violate("G10", "event {} is blamed for what another one did", seen.event->seq.value());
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
  if (!seen.deliveries[route].is_wanted) return true;
  if (seen.deliveries[route].owed) return false;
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
