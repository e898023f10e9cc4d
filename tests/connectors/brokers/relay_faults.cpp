#include "connectors/brokers/relay_faults.hpp"

#include <csignal>
#include <filesystem>
#include <stdexcept>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>

#include "stores/postgres_database.hpp"
#include "support/drain_run.hpp"
#include "support/patience.hpp"

namespace postrider::testing {

void RelayFaults::SetUp() {
  if (!lacks_postgres()) broker_ = GetParam().make();
  if (!IsSkipped()) {
    ASSERT_NE(broker_, nullptr);
  }
}

namespace {

using ::testing::HasSubstr;
using ::testing::Not;

constexpr int aggregates = 20;

constexpr const char* relay_configuration = R"(
store = "postgresql://postgres@127.0.0.1:{}/{}"
[admin]
listen = "off"
[relay]
batch = 100
batch_bytes = 1048576
sleep = "20ms"
lease_time = "1m"
store_timeout = "1m"
settle_timeout = "50ms"
probe_min = "20ms"
probe_max = "200ms"
[[routes]]
name = "broker"
timeout = "{}"
retry_delays = ["100ms", "200ms", {}]
{}
connect_timeout = "2s"
{})";

struct RouteSettings {
  std::string timeout = "2m";
  /// So many that no delivery fails before the test has lifted its fault.
  std::vector<std::string> later_retries = std::vector<std::string>(60, "'1s'");
  bool beside_a_file = false;
};

std::string fresh_destination() {
  static int last = 0;
  return fmt::format("relayed{}", ++last);
}

/// A database, a relay and one destination.
class FaultLine {
 public:
  explicit FaultLine(RelayedBroker& broker, const RouteSettings& route = {}) : broker_(broker) {
    broker_.create(destination_);
    const auto* file =
        route.beside_a_file ? "[[routes]]\nname = 'file'\nto = 'file:events.jsonl'\n" : "";
    shop_.write(
        "postrider.toml",
        fmt::format(relay_configuration, database_.server().port(), database_.name(), route.timeout,
                    fmt::join(route.later_retries, ", "), broker_.route(), file));
    shop_.variables["LD_PRELOAD"] = POSTRIDER_FAKE_RESOLVER;
    shop_.variables["ASAN_OPTIONS"] = "verify_asan_link_order=0:quarantine_size_mb=1";
    shop_.variables["POSTRIDER_TEST_HOSTS"] = shop_.path("hosts").string();
    resolve("127.0.0.1");
  }

  /// See process/fake_resolver.cpp.
  void resolve(const std::string& fate) const {
    shop_.write("hosts.new", fmt::format("{} {}\n", RelayedBroker::host, fate));
    std::filesystem::rename(shop_.path("hosts.new"), shop_.path("hosts"));
  }
  void start() { relay_ = shop_.start({"relay", "--loop"}); }
  /// Returns when the relay is connected and idle, and one event of each aggregate has arrived.
  void warm_up() {
    start();
    write(aggregates);
    await_open(0);
  }
  void stop() {
    relay_->signal(SIGTERM);
    const auto finished = relay_->finish();
    EXPECT_EQ(finished.code, 0) << finished.err;
    EXPECT_THAT(finished.err, Not(HasSubstr(RelayedBroker::password)));
  }

  std::string sql(const std::string& statement) { return session_->run(statement); }
  /// To the aggregates in turn, beginning with the first.
  void write(int events, std::size_t bytes = 10) { write_to(destination_, events, bytes); }
  void write_to(const std::string& destination, int events, std::size_t bytes = 10) {
    sql(
        fmt::format("INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload) "
                    "SELECT 'order', (n % {})::text, '{}', n || repeat('x', {}) FROM "
                    "generate_series(0, {}) AS n",
                    aggregates, destination, bytes, events - 1));
  }
  int count(const std::string& rows) { return std::stoi(sql("SELECT count(*) FROM " + rows)); }
  /// Events that the broker has not confirmed, as far as the database knows.
  int open() {
    return count(
        "outbox_events WHERE routed_at IS NULL OR seq IN (SELECT event_seq FROM outbox_deliveries "
        "WHERE status IN ('pending', 'dispatched', 'failed')) OR EXISTS (SELECT FROM outbox_owed "
        "WHERE first_seq = seq - seq % 60 AND (bits >> (seq % 60)::int) & 1 = 1)");
  }
  int most_attempts() {
    return std::stoi(sql("SELECT coalesce(max(attempts), 0) FROM outbox_deliveries"));
  }
  std::vector<Arrived> arrived() { return arrived_at(destination_); }
  [[nodiscard]] bool has_logged(const std::string& text) const {
    return relay_->err().find(text) != std::string::npos;
  }

  /// Throws, as all that follows would wait in vain.
  void await(const std::string& what, const std::function<bool()>& condition) const {
    const bool met = comes_true(condition);
    if (!met) throw std::runtime_error("waited in vain for " + what + ":\n" + relay_->err());
  }
  void await_open(int events) {
    await(fmt::format("{} open events", events), [&] { return open() == events; });
  }
  void await_log(const std::string& text) const {
    await(text, [&] { return has_logged(text); });
  }
  void await_routed() {
    await("the other route", [&] { return count("outbox_events WHERE routed_at IS NULL") == 0; });
  }
  /// Leaves the relay with messages that the broker has, and whose acknowledgements are lost.
  void lose_acknowledgements_of(int events) {
    const auto before = arrived().size();
    broker_.proxy().tell("down drop");
    write(events);
    await("an arrival", [&] { return arrived().size() > before; });
    EXPECT_EQ(open(), events);
  }
  /// Breaks all connections; new ones work.
  void cut() {
    for (const auto* command : {"refuse", "both reset", "both pass", "accept"})
      broker_.proxy().tell(command);
  }

  /// Waits for the relay to finish and stops it. Every event that was not discarded has arrived,
  /// first copies are in order, and repeats equal them.
  void expect_recovery() {
    await_open(0);
    stop();
    for (const auto& destination : session_->rows("SELECT DISTINCT type FROM outbox_events")) {
      DrainRun run;
      run.events = count(
          "outbox_events WHERE type = '" + destination +
          "' AND seq NOT IN (SELECT event_seq FROM outbox_deliveries WHERE status = 'discarded')");
      expect_sound(run, arrived_at(destination));
    }
  }

  Workshop& shop() { return shop_; }
  Running& relay() { return *relay_; }

 private:
  std::vector<Arrived> arrived_at(const std::string& destination) {
    std::vector<Arrived> all;
    for (auto& [headers, payload] : broker_.stored(destination)) {
      all.push_back({std::stoll(headers.at("postrider-seq")), headers.at("postrider-aggregate-id"),
                     headers.at("postrider-id"), std::move(payload)});
    }
    return all;
  }

  RelayedBroker& broker_;
  const std::string destination_ = fresh_destination();
  PostgresDatabase database_;
  std::unique_ptr<PostgresSession> session_ = database_.open_session();
  Workshop shop_;
  std::unique_ptr<Running> relay_;
};

TEST_P(RelayFaults, F65_a_broker_that_is_down_at_the_start_uses_no_attempt) {
  FaultLine line(*broker_);
  broker_->proxy().tell("refuse");
  line.write(100);
  line.start();
  line.await_log("route_paused");
  EXPECT_EQ(line.open(), 100);

  broker_->proxy().tell("accept");

  line.expect_recovery();
  EXPECT_EQ(line.most_attempts(), 0);
}

TEST_P(RelayFaults, F66_a_restart_under_load_loses_nothing_and_keeps_the_order) {
  FaultLine line(*broker_);
  line.warm_up();
  line.lose_acknowledgements_of(300);

  broker_->restart();
  line.write(100);
  line.cut();

  line.expect_recovery();
}

TEST_P(RelayFaults, F67_after_a_cut_between_send_and_acknowledgement_the_same_is_sent_again) {
  FaultLine line(*broker_);
  line.warm_up();
  line.lose_acknowledgements_of(100);

  line.cut();

  line.expect_recovery();
  EXPECT_TRUE(GetParam().deduplicates || repeats_among(line.arrived()) > 0);
}

TEST_P(RelayFaults, F71_a_black_hole_pauses_its_route_and_no_other) {
  FaultLine line(*broker_, {.timeout = "1s", .beside_a_file = true});
  line.warm_up();
  broker_->proxy().tell("both black-hole");
  line.write(100);
  line.await_log("route_paused");
  line.await_routed();
  EXPECT_EQ(line.open(), 100);

  broker_->proxy().tell("both pass");  // What was stuck on the way arrives late.

  line.expect_recovery();
}

TEST_P(RelayFaults, F72_a_broker_that_stops_reading_costs_bounded_memory_and_only_its_route) {
  constexpr int events = 800;
  constexpr int bytes = 64 << 10;
  FaultLine line(*broker_, {.beside_a_file = true});
  line.warm_up();
  const auto before = line.relay().peak_memory_bytes();

  broker_->proxy().tell("up black-hole");
  line.write(events, bytes);
  line.await_routed();

  EXPECT_EQ(line.open(), events);
  EXPECT_LT(line.relay().peak_memory_bytes() - before, events * bytes / 2);
  broker_->proxy().tell("up pass");
  line.expect_recovery();
}

TEST_P(RelayFaults, F73_one_refused_of_a_batch_holds_back_its_successor_and_not_its_neighbours) {
  FaultLine line(*broker_);
  const auto elsewhere = fresh_destination();
  line.warm_up();

  line.sql("BEGIN");
  line.write_to(elsewhere, 1);
  line.write(aggregates);
  line.sql("COMMIT");

  line.await_log(GetParam().missing_code);
  line.await_open(2);
  const auto arrived = line.arrived();
  EXPECT_EQ(arrived.size() - repeats_among(arrived), 2U * aggregates - 1);
  broker_->create(elsewhere);
  line.expect_recovery();
}

TEST_P(RelayFaults, A_message_that_is_too_large_is_the_only_dead_letter) {
  FaultLine line(*broker_, {.later_retries = {"'200ms'", "'200ms'"}});
  const std::string dead_letters = "outbox_deliveries WHERE status = 'failed'";
  line.warm_up();

  line.sql("BEGIN");
  line.write(1, GetParam().too_many_bytes);
  line.write(2 * aggregates);
  line.sql("COMMIT");

  line.await("a dead letter", [&] { return line.count(dead_letters) == 1; });
  line.await_open(3);  // with the two that it halts
  EXPECT_THAT(line.sql("SELECT failure_code FROM " + dead_letters),
              ::testing::MatchesRegex(GetParam().too_large_code));
  const auto discarded = line.shop().run({"dead", "discard", "--all", "--yes", "--reason", "size"});
  ASSERT_EQ(discarded.code, 0) << discarded.err;
  line.expect_recovery();
}

TEST_P(RelayFaults, A_missing_destination_is_named_and_gets_everything_once_it_exists) {
  FaultLine line(*broker_);
  const auto missing = fresh_destination();
  line.warm_up();
  line.write_to(missing, 100);
  line.await_log(GetParam().missing_code);
  EXPECT_EQ(line.open(), 100);

  broker_->create(missing);

  line.expect_recovery();
}

TEST_P(RelayFaults, F75_a_name_is_resolved_at_each_connection_and_each_address_is_tried) {
  FaultLine line(*broker_);
  line.warm_up();
  line.resolve("fail");
  line.cut();
  line.write(100);
  line.await_log("route_paused");

  std::string addresses;
  for (int dead = 0; dead < GetParam().dead_addresses; ++dead)
    addresses += dead == 0 ? "::1 " : fmt::format("127.0.1.{} ", dead);
  line.resolve(addresses + "127.0.0.1");

  line.expect_recovery();
}

TEST_P(RelayFaults, F75_a_resolver_that_never_answers_holds_up_neither_other_routes_nor_a_stop) {
  FaultLine line(*broker_, {.timeout = "1s", .beside_a_file = true});
  line.resolve("slow 600000");
  line.write(100);
  line.start();
  line.await_routed();
  line.await_log("route_paused");

  line.stop();

  EXPECT_EQ(line.open(), 100);
  EXPECT_EQ(line.most_attempts(), 0);
}

TEST_P(RelayFaults, F76_bad_credentials_are_a_named_outage_also_when_revoked_while_connected) {
  FaultLine line(*broker_);
  line.warm_up();

  broker_->set_password("another");
  line.await("a refused login", [&] {
    if (line.open() > 0) return line.has_logged("auth_failed");
    line.cut();
    line.write(aggregates);
    return false;
  });
  line.stop();
  line.start();
  line.await_log("auth_failed");
  broker_->set_password(RelayedBroker::password);

  line.expect_recovery();
  EXPECT_LE(line.most_attempts(), 1) << "only a message that was alone at the cut uses one";
}

}  // namespace
}  // namespace postrider::testing
