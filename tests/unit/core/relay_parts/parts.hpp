#pragma once
/// \file
/// The parts of a relay without the core that drives them, so that a test calls one directly.

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "unit/core/script.hpp"

namespace postrider::core {

inline ClaimedEvent event_of(std::int64_t seq, const std::string& order,
                             const std::string& type = "order.placed") {
  auto event = std::make_shared<Event>();
  event->seq = Seq(seq);
  event->type = type;
  event->aggregate = Aggregate{"order", order};
  return {event, Partition(0), std::nullopt, ""};
}

inline Route route_taking(const std::string& name, const std::string& type) {
  auto route = route_named(name);
  route.events = {type};
  return route;
}

/// A loop that owns partition 0 of a store with owed events, and has a batch of four.
struct Parts {
  explicit Parts(const std::vector<Route>& own = {route_named("a")}, int crashes = 0,
                 const RelayOptions& options = small_batch())
      : pass(options, ids), bytes(options.batch_bytes, own), routes(own) {
    pass.begin_step(clock.steady());
    pass.begin(true);
    leases.follow_route_rules(RouteGrant());
    leases.gain({{Partition(0), FencingToken(1)}, true, ReadMark(), 0, {crashes}});
    leases.on_owed_list();
    leases.on_renewed({{}, pass.now()});
    reading.gain(Partition(0), ReadMark());
  }

  static RelayOptions small_batch() {
    RelayOptions options;
    options.batch = 4;
    return options;
  }

  void wait(milliseconds time) { pass.begin_step(pass.now() + time); }

  /// Deliveries get the ids from 1 on, by event and then by route.
  void read(const std::vector<ClaimedEvent>& claimed) {
    ClaimedBatch batch;
    batch.events = claimed;
    batch.mark = ReadMark("read");
    const auto number = event_reader.accept(batch);
    router.add_new(batch, number);
    results.collect();
  }
  void read_orders(int first, int last, const std::string& type = "order.placed") {
    std::vector<ClaimedEvent> claimed;
    for (int seq = first; seq <= last; ++seq)
      claimed.push_back(event_of(seq, std::to_string(seq), type));
    read(claimed);
  }

  DueDelivery stored(std::int64_t seq, const std::string& order) {
    DueDelivery row;
    row.event = event_of(seq, order).event;
    row.delivery.id = DeliveryId(ids.next());
    row.delivery.route = "a";
    row.delivery.ordering_key = ordering_key(Order::aggregate, *row.event);
    return row;
  }

  /// Returns the actions of one kind, and forgets all others. An open store call ends.
  template <class Wanted>
  std::vector<Wanted> asked() {
    pass.end_call(pass.open_call());
    std::vector<Wanted> found;
    for (const auto& action : pass.end_step()) {
      if (const auto* wanted = std::get_if<Wanted>(&action)) found.push_back(*wanted);
    }
    return found;
  }

  std::vector<Message> send(std::size_t route = 0) {
    senders[route].send(false, [&](ItemId id) { results.store_instead(id); });
    const auto submits = asked<action::Submit>();
    return submits.empty() ? std::vector<Message>() : submits.front().messages;
  }

  void answer(const std::vector<Message>& messages, const Outcome& outcome = Outcome::confirmed()) {
    std::vector<MessageOutcome> outcomes;
    for (const auto& message : messages)
      outcomes.push_back({message.attempt, outcome});
    results.on_outcomes(outcomes, in_flight);
    results.collect();
  }

  SettleRequest commit() {
    commits.ask(events);
    auto request = asked<action::Settle>().at(0).request;
    leases.on_stored(commits.on_committed(false).suspicions);
    return request;
  }

  /// Returns the events of the rows in the next commit.
  [[nodiscard]] std::vector<std::int64_t> rows() const {
    std::vector<std::int64_t> seqs;
    for (const auto& row : commits.next().deliveries)
      seqs.push_back(row.event_seq.value());
    return seqs;
  }

  testing::ManualClock clock;
  std::unique_ptr<Random> random = seeded_random(1);
  IdGenerator ids{clock, *random};
  RelayPass pass;
  ByteBudget bytes;
  RelayRoutes routes;
  RelayLeases leases{"owner", pass, routes};
  Reading reading;
  DuePlan due{routes.own().size()};
  OpenEvents events{pass, routes, leases.crashes(), bytes};
  OpenDeliveries deliveries{pass, bytes, due, routes.own().size()};
  MessagesInFlight in_flight{bytes, routes.own().size()};
  RouteSenders senders = make_senders(routes, pass, deliveries, in_flight, *random);
  Commits commits{pass, leases, deliveries, reading, due};
  DeliveryResults results{pass, events, deliveries, senders, commits, due};
  Parking parking{pass, events, deliveries, results, due, leases, senders};
  CrashSearch search{pass, deliveries, senders, commits, results, leases.crashes(), events};
  EventReader event_reader{pass, reading, routes, leases, bytes, events, senders, commits};
  DeliveryReader delivery_reader{pass,       due,     routes,  leases,      bytes,
                                 deliveries, senders, commits, event_reader};
  OwedReader owed_reader{pass, events, leases, senders, commits, event_reader};
  Fairness fairness{pass,   parking,    due,     owed_reader, leases,
                    events, deliveries, senders, commits,     event_reader};
  EventRouter router{pass,    events, deliveries, commits, results,
                     parking, routes, leases,     senders, fairness};
  StoreTurns turns{pass, commits, due};
};

}  // namespace postrider::core
