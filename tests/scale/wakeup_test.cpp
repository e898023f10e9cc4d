// Wake-ups by NOTIFY, and adaptive polling.
#include <atomic>

#include <gmock/gmock.h>

#include <postrider/store/postgres_scaling.hpp>

#include "process/patience.hpp"
#include "scale/deployment.hpp"

namespace postrider::testing {
namespace {

TEST(Wakeup, Adaptive_polling_does_not_wait_for_sleep) {
  POSTRIDER_NEEDS_POSTGRES();
  Deployment site;
  site.set("SOURCE", "adaptive");
  site.set("SLEEP", "1h");
  const auto relay = site.start_relay("lease_gained");
  for (int round = 0; round < 3; ++round) {
    site.write(1);
    site.expect_delivered();
  }
}

TEST(Wakeup, A_relay_polls_without_the_trigger_and_listens_once_it_is_there) {
  POSTRIDER_NEEDS_POSTGRES();
  Deployment site;
  site.set("SOURCE", "notify");
  const auto relay = site.start_relay("wakeup_failed");
  EXPECT_THAT(site.shop().run({"doctor"}).out, ::testing::HasSubstr("notify_missing"));
  site.write(1);
  site.expect_delivered();

  site.run({"source", "create", "notify"});

  EXPECT_TRUE(relay->says("wakeup_listening"));
  stop_relay(*relay);
  EXPECT_THAT(site.run({"source", "drop", "notify"}), ::testing::HasSubstr("is dropped"));
}

TEST(Wakeup, Writers_notify_only_while_the_gate_is_open) {
  POSTRIDER_NEEDS_POSTGRES();
  Deployment site;
  site.run({"source", "create", "notify"});
  const auto writer = site.database().open_session();
  // The server refuses to prepare a transaction that has notified.
  const auto prepare = "BEGIN; " + insert_events(1) + "; PREPARE TRANSACTION 'gate'";
  EXPECT_EQ(writer->refusal(prepare), "0A000");
  site.sql("SELECT pg_advisory_lock(1349743995, 'outbox_events'::regclass::integer)");
  EXPECT_EQ(writer->refusal(prepare), "");
  writer->run("COMMIT PREPARED 'gate'");
}

TEST(Wakeup, A_commit_wakes_and_the_gate_is_closed_only_while_writers_are_busy) {
  POSTRIDER_NEEDS_POSTGRES();
  struct : Observer {
    void notice(const Notice&) override {}
  } observer;
  std::atomic<int> wakeups = 0;
  Deployment site;
  site.run({"source", "create", "notify"});
  const auto source = make_postgres_relay_store(site.database().options(), {EventSource::notify});
  source.waker->start([&] { ++wakeups; }, observer);
  ASSERT_TRUE(comes_true([&] { return wakeups == 1; }));
  site.write(1);
  EXPECT_TRUE(comes_true([&] { return wakeups == 2; }));

  const std::string closed =
      "EXISTS (SELECT FROM pg_locks WHERE classid = 1349743995 AND mode = 'ExclusiveLock')";
  EXPECT_TRUE(comes_true([&] {
    site.sql("DO $$ BEGIN FOR i IN 1..50 LOOP " + insert_events(1) + "; COMMIT; END LOOP; END $$");
    return site.sql("SELECT " + closed) == "t";
  }));
  EXPECT_TRUE(site.will_be("NOT " + closed));
}

}  // namespace
}  // namespace postrider::testing
