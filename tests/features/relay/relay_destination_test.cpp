// A destination whose queue vanishes, or whose name has several addresses.
#include <string>

#include <gmock/gmock.h>

#include "features/relay/relay_line.hpp"
#include "support/patience.hpp"
#include "support/servers/rabbitmq_server.hpp"

namespace postrider::testing {
namespace {

using ::testing::HasSubstr;

const std::string quick_relay =
    "[relay]\nbatch = 100\nbatch_bytes = 1048576\nsleep = \"10ms\"\nsettle_timeout = \"100ms\"\n"
    "probe_min = \"20ms\"\nprobe_max = \"100ms\"\n";

TEST(RelayDestination,
     F78_a_queue_that_is_deleted_under_load_makes_dead_letters_that_can_be_retried) {
  if (lacks_servers()) return;
  LineSettings settings;
  settings.relay = quick_relay;
  settings.route = "window = 20\n";
  RelayLine line("deleted-queue", settings);
  auto run = line.run();
  run.events = 1000;
  write_events(run, 0, run.events);
  const auto relay = line.start_relay();
  ASSERT_TRUE(catches_moment([&] { return run.progress() >= 50; }));
  line.session().delete_queue(line.name());
  write_events(run, run.events, run.events + 100);  // All before may have been sent by now.
  EXPECT_TRUE(tells(*relay, "route_paused")) << relay->err();
  EXPECT_TRUE(tells(*relay, "delivery_failed")) << relay->err();
  EXPECT_THAT(relay->err(), HasSubstr("unroutable"));

  line.declare_queue();
  const auto waiting = "outbox_deliveries WHERE current AND status IN ('pending', 'failed')";
  const auto retried =
      line.shop().run({"dead", "retry", "--all", "--yes", "--reason", "the queue is there again"});
  EXPECT_EQ(retried.code, 0) << retried.err;
  // One that failed between the two commands.
  EXPECT_TRUE(comes_true([&] {
    line.shop().run({"dead", "retry", "--all", "--yes", "--reason", "again"});
    return line.unrouted() == 0 && line.count(waiting) == 0;
  }));
  expect_clean_stop(*relay);
  expect_ordered(line.arrived());
  // What is missing was on the queue: RabbitMQ had confirmed it at the first attempt.
  std::string ids = "'00000000-0000-0000-0000-000000000000'";
  for (const auto& one : line.arrived())
    ids += ",'" + one.id + "'";
  EXPECT_EQ(line.count("outbox_deliveries WHERE event_id NOT IN (" + ids + ")"), 0);
  EXPECT_GT(line.count("outbox_deliveries WHERE status = 'failed' AND failure_code = "
                       "'unroutable' AND NOT current"),
            0);
}

/// From now on its programs ask the file `hosts` first.
void let_test_resolve(Workshop& shop) {
  shop.variables["LD_PRELOAD"] = POSTRIDER_FAKE_RESOLVER;
  shop.variables["ASAN_OPTIONS"] = "verify_asan_link_order=0";  // It wants to be first itself.
  shop.variables["POSTRIDER_TEST_HOSTS"] = shop.path("hosts").string();
}

TEST(RelayDestination, F75_localhost_has_more_than_one_address) {
  if (lacks_servers()) return;
  LineSettings settings;
  settings.broker_host = "localhost";
  RelayLine line("localhost", settings);
  let_test_resolve(line.shop());
  line.shop().write("hosts", "localhost ::1 127.0.0.1\n");  // As most systems have it.
  auto run = line.run();
  run.events = 100;
  write_events(run, 0, run.events);
  const auto drained = line.shop().run({"relay", "--drain"});
  EXPECT_EQ(drained.code, 0) << drained.err;
  expect_sound(run, line.arrived());
}

}  // namespace
}  // namespace postrider::testing
