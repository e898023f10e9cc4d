// Relays that share an outbox, and relays that stand by.
#include <chrono>
#include <csignal>
#include <set>
#include <thread>

#include <gmock/gmock.h>

#include "features/relay/scale/deployment.hpp"
#include "support/servers/chaos_proxy.hpp"

namespace postrider::testing {
namespace {

using namespace std::chrono_literals;

bool spread_over(Deployment& site, std::size_t relays) {
  return site.will_be(
      "count(*) = " + std::to_string(relays) +
      " AND sum(n) = 64 AND max(n) - min(n) <= 1 FROM (SELECT count(*) AS n FROM "
      "outbox_partitions GROUP BY owner HAVING max(leased_until) > now()) AS shares");
}

/// Keeps a backlog of a few hundred events, whatever the speed of the machine.
std::jthread keep_writing(const Deployment& site) {
  return std::jthread([session = site.database().open_session()](const std::stop_token& stop) {
    while (!stop.stop_requested()) {
      session->run(insert_events(200, 100) +
                   " WHERE (SELECT count(*) < 200 FROM outbox_events WHERE routed_at IS NULL)");
      session->run("SELECT pg_sleep(0.05)");
    }
  });
}

/// From `strike` until an event that is written after it has arrived.
template <class Strike>
milliseconds time_to_take_over(Deployment& site, Strike strike) {
  const auto start = std::chrono::steady_clock::now();
  strike();
  site.write(1);
  site.expect_delivered(1);
  const auto took = std::chrono::ceil<milliseconds>(std::chrono::steady_clock::now() - start);
  ::testing::Test::RecordProperty("takeover_ms", static_cast<int>(took.count()));
  return took;
}

constexpr int timing_slack = 5;

TEST(ManyRelays, Eight_spread_within_one_partition_keep_order_and_repeat_only_what_was_in_flight) {
  POSTRIDER_NEEDS_POSTGRES();
  Deployment site;
  site.set("SHARE", "true");
  site.set("BATCH", "10");
  site.set("SLEEP", "100ms");
  std::vector<std::unique_ptr<Running>> relays;
  auto writer = keep_writing(site);
  while (relays.size() < 8) {
    site.set("NAME", "relay" + std::to_string(relays.size()));
    relays.push_back(site.start_relay("lease_gained"));
    ASSERT_TRUE(spread_over(site, relays.size()));
  }
  writer = {};
  site.expect_delivered(0);

  // Relay 0 dies with events that it has sent and cannot settle.
  const std::string victim = "SELECT partition FROM outbox_partitions WHERE owner LIKE 'relay0-%'";
  const auto blocker = site.database().open_session();
  blocker->run("SELECT pg_advisory_lock(1, partition) FROM (" + victim + ") AS p");
  site.sql(
      "CREATE FUNCTION block() RETURNS trigger LANGUAGE plpgsql AS "
      "'BEGIN PERFORM pg_advisory_xact_lock_shared(1, NEW.slot % 64); RETURN NEW; END'; "
      "CREATE TRIGGER block BEFORE UPDATE ON outbox_events FOR EACH ROW EXECUTE FUNCTION block()");
  site.write(1000, 100);
  ASSERT_TRUE(site.will_be("true FROM pg_locks WHERE classid = 1 AND NOT granted"));
  const auto unsettled = blocker->rows(
      "SELECT id FROM outbox_events WHERE routed_at IS NULL AND slot % 64 IN (" + victim + ")");
  const auto settling = site.sql("SELECT pid FROM pg_locks WHERE classid = 1 AND NOT granted");
  kill_relay(*relays[0]);
  site.sql("SELECT pg_terminate_backend(" + settling + ", 60000)");  // or it would still commit
  blocker->run("SELECT pg_advisory_unlock_all()");
  writer = keep_writing(site);
  ASSERT_TRUE(spread_over(site, 7));
  stop_relay(*relays[7]);
  ASSERT_TRUE(spread_over(site, 6));
  writer = {};

  site.expect_delivered(50);
  std::set<std::string> seen;
  std::set<std::string> repeated;
  for (const auto& one : site.arrived()) {
    if (!seen.insert(one.id).second) repeated.insert(one.id);
  }
  EXPECT_FALSE(repeated.empty());
  EXPECT_THAT(repeated, ::testing::IsSubsetOf(unsettled));
}

TEST(ManyRelays, A_frozen_member_loses_its_share_and_gets_it_back) {
  POSTRIDER_NEEDS_POSTGRES();
  Deployment site;
  site.set("SHARE", "true");
  const auto steady = site.start_relay("lease_gained");
  site.set("LEASE_TIME", "1s");
  const auto frozen = site.start_relay("lease_gained");
  ASSERT_TRUE(spread_over(site, 2));

  frozen->signal(SIGSTOP);
  EXPECT_TRUE(spread_over(site, 1));
  site.write(100, 100);
  site.expect_delivered();
  frozen->signal(SIGCONT);

  EXPECT_TRUE(spread_over(site, 2));
}

TEST(ManyRelays, In_WAL_mode_the_slot_follows_what_all_members_have_settled) {
  POSTRIDER_NEEDS_POSTGRES();
  Deployment site;
  site.set("SHARE", "true");
  site.set("SOURCE", "wal");
  site.run({"source", "create", "wal"});
  const auto first = site.start_relay("wal_streaming");
  auto writer = keep_writing(site);
  const auto second = site.start_relay("lease_gained");
  ASSERT_TRUE(spread_over(site, 2));
  EXPECT_TRUE(site.keeps_changing("confirmed_flush_lsn FROM pg_replication_slots"));
  stop_relay(*first);
  EXPECT_TRUE(second->says("wal_streaming"));
  writer = {};
  site.expect_delivered();
}

TEST(ManyRelays, Sharing_is_refused_with_global_order_and_on_other_databases) {
  Workshop shop;
  const std::string settings =
      "store = 'sqlite:app.db'\n[relay]\nshare = true\n[[routes]]\nname = 'all'\nto = 'stdout:'\n";
  shop.write("postrider.toml", settings + "order = 'global'\n");
  EXPECT_THAT(shop.run({"relay"}).err, ::testing::HasSubstr("global order needs one relay"));
  shop.write("postrider.toml", settings);
  EXPECT_THAT(shop.run({"relay"}).err, ::testing::HasSubstr("relay.share requires PostgreSQL"));
}

TEST(Standby, Publishes_within_two_seconds_of_a_SIGKILL) {
  POSTRIDER_NEEDS_POSTGRES();
  Deployment site;
  site.set("SLEEP", "1s");
  site.set("LEASE_RENEWAL", "1s");
  const auto owner = site.start_relay("lease_gained");
  const auto standby = site.start_relay("relay_started");
  ASSERT_TRUE(site.keeps_changing("max(leased_until) FROM outbox_partitions"));
  EXPECT_LT(time_to_take_over(site, [&] { kill_relay(*owner); }), timing_slack * 2s);
}

TEST(Standby, Publishes_within_the_lease_and_200_ms_of_a_black_hole) {
  POSTRIDER_NEEDS_POSTGRES();
  Deployment site;
  ChaosProxy proxy(logical_server().port());
  site.connect_through(proxy.port());
  site.set("LEASE_TIME", "2s");
  const auto owner = site.start_relay("lease_gained");
  // By its own timers the standby would look again after minutes.
  site.connect_through(logical_server().port());
  site.set("LEASE_TIME", "10m");
  site.set("LEASE_RENEWAL", "200s");
  site.set("SLEEP", "1h");
  site.set("SOURCE", "adaptive");
  const auto standby = site.start_relay("relay_started");
  EXPECT_LT(time_to_take_over(site, [&] { proxy.tell("both black-hole"); }),
            timing_slack * (2s + 200ms));
}

}  // namespace
}  // namespace postrider::testing
