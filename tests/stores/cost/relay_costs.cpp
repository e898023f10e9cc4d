// The loops of a relay, on backlogs of deliveries.

#include "conformance/store_builders.hpp"
#include "stores/cost/cost_suite.hpp"

namespace postrider::testing {

namespace {

using Database = CountedDatabase;

Columns one_key(Columns columns = {}) {
  columns.emplace("ordering_key", "'order/1'");
  return columns;
}

Columns many_keys(const Database& database, Columns columns = {}) {
  columns.emplace("ordering_key", numbered(database, "order/"));
  return columns;
}

Columns ended(const Database& database, const std::string& status) {
  return {{"status", "'" + status + "'"}, {"finished_at", long_ago(database)}};
}

Columns timers(const Database& database) {
  return {{"available_at", far_ahead(database)}};
}

std::vector<Shape> shapes() {
  return {
      {"behind_a_dead_letter",
       [](Database& database, int n) {
         write_deliveries(database, 1, one_key(ended(database, "failed")));
         write_deliveries(database, n, one_key());
       }},
      {"behind_a_retry",
       [](Database& database, int n) {
         write_deliveries(database, 1,
                          one_key({{"attempts", "1"}, {"available_at", far_ahead(database)}}));
         write_deliveries(database, n, one_key());
       }},
      {"behind_many_dead_letters",
       [](Database& database, int n) {
         write_deliveries(database, n / 2, many_keys(database, ended(database, "failed")));
         write_deliveries(database, n / 2, many_keys(database));
       }},
      {"timers_of_one_key",
       [](Database& database, int n) {
         write_deliveries(database, n / 2, one_key());
         write_deliveries(database, n / 2, one_key(timers(database)));
       }},
      {"timers_of_many_keys",
       [](Database& database, int n) {
         write_deliveries(database, n, many_keys(database, timers(database)));
       }},
      {"due_with_one_key",
       [](Database& database, int n) { write_deliveries(database, n, one_key()); }},
      {"due_with_many_keys_and_without",
       [](Database& database, int n) {
         write_deliveries(database, n / 2, many_keys(database));
         write_deliveries(database, n / 2);
       }},
      {"paused_route",
       [](Database& database, int n) {
         write_deliveries(database, n, one_key({{"route", "'paused'"}}));
       }},
      {"finished",
       [](Database& database, int n) {
         write_deliveries(database, n, one_key(ended(database, "completed")));
       }},
      {"long_history", &write_events, 5000},
  };
}

/// A relay that owns all partitions and has read all events.
struct Relay {
  Relay(const Database& database, ManualClock& clock)
      : store(database.open_store()), hands(*store, clock, fresh_uuid().to_string()) {
    hands.lease();
    for (bool more = true; more;) {
      const auto batch = hands.claim();
      more = batch.more;
      mark = batch.mark;
    }
  }

  /// Adds a batch of events of the backlog's aggregates, claims them and routes them.
  std::vector<NewDelivery> route_batch(const std::string& stored_route = "") {
    std::vector<NewEvent> events;
    for (std::size_t order = 1; order <= cost_batch; ++order)
      events.push_back(order_event(std::to_string(order)));
    add(*store, events);
    const auto batch = hands.claim();
    EXPECT_EQ(batch.events.size(), cost_batch);
    auto request = hands.settle_request();
    for (const auto& event : batch.events) {
      request = routing(std::move(request), event);
      if (!stored_route.empty())
        request.deliveries.push_back(delivery_of(event, on_route(stored_route)));
    }
    hands.settle(request);
    return request.deliveries;
  }

  /// Polls and completes what is due. Returns whether the store has yet to read the backlog.
  bool send_due(const std::string& route, std::vector<std::string> skipped_keys = {}) {
    auto request = hands.due_request({route});
    request.limit = cost_batch;
    request.skipped_keys = std::move(skipped_keys);
    const auto batch = hands.due(request);
    auto results = hands.settle_request();
    for (const auto& row : batch.deliveries)
      results.updates.push_back(update_of(row, DeliveryStatus::completed));
    if (!results.empty()) hands.settle(results);
    return batch.more && batch.deliveries.empty();
  }

  std::unique_ptr<Store> store;
  Claimant hands;
  ReadMark mark;
};

/// A loop of a relay. `turn` runs once before it is counted, and again while it returns true.
auto of_relay(std::function<bool(Relay&)> turn) {
  return [turn = std::move(turn)](Database& database, ManualClock& clock) -> Turn {
    const auto relay = std::make_shared<Relay>(database, clock);
    while (turn(*relay)) {
    }
    return [relay, turn] { turn(*relay); };
  };
}

bool renew_and_read_held(Relay& relay) {
  EXPECT_FALSE(relay.hands.lease().leases.empty());
  EXPECT_TRUE(relay.hands.held().events.empty());
  return false;
}

bool claim(Relay& relay) {
  relay.route_batch();
  return false;
}

bool store_and_send_on_another_route(Relay& relay) {
  relay.route_batch("bystander");
  return relay.send_due("bystander");
}

Turn start_sweep(Database& database, ManualClock& clock) {
  return [relay = std::make_shared<Relay>(database, clock)] {
    auto request = relay->hands.claim_request({relay->mark});
    request.settled = {relay->mark};
    EXPECT_FALSE(relay->hands.claim(request).correction);
  };
}

Turn start_purge(Database& database, ManualClock& clock) {
  return [purger = std::shared_ptr(database.open_purger()), &clock, after = Seq()]() mutable {
    const PurgeRequest request{Kept::events, Retention::least, after, cost_batch,
                               false,        clock.wall()};
    after = value_of(purger->purge(request, std::nullopt, soon())).last;
  };
}

Turn start_sampler(Database& database, ManualClock& clock) {
  return [operations = std::shared_ptr(database.open_operations()), &clock] {
    EXPECT_TRUE(operations->status(clock.wall(), soon()).ok());
  };
}

std::vector<Loop> loops() {
  return {
      {"lease and held", of_relay(&renew_and_read_held)},
      {"claim and open heads", of_relay(&claim)},
      {"due", of_relay([](Relay& relay) { return relay.send_due("out"); })},
      {"due without a key",
       of_relay([](Relay& relay) { return relay.send_due("out", {"order/1"}); })},
      {"settle and due of another route", of_relay(&store_and_send_on_another_route)},
      {"purge", &start_purge},
      {.name = "sweep", .start = &start_sweep, .min_n = 5000},
      {.name = "sampler", .start = &start_sampler, .reads_all = true},
  };
}

INSTANTIATE_TEST_SUITE_P(Relay, Cost, ::testing::ValuesIn(cost_cases(shapes(), loops())),
                         ::testing::PrintToStringParamName());

}  // namespace
}  // namespace postrider::testing
