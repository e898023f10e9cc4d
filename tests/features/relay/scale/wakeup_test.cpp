// Wake-ups by NOTIFY and by SQLite's log, and adaptive polling.
#include <atomic>

#include <gmock/gmock.h>

#include "features/relay/scale/deployment.hpp"
#include "store/sql/postgres_scaling.hpp"
#include "store/sql/sqlite_scaling.hpp"
#include "support/patience.hpp"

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
  EXPECT_THAT(site.run({"source", "drop", "notify"}), ::testing::HasSubstr("was dropped"));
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
    site.sql("DO $$ BEGIN FOR i IN 1..200 LOOP " + insert_events(1) + "; COMMIT; END LOOP; END $$");
    return site.sql("SELECT " + closed) == "t";
  }));
  EXPECT_TRUE(site.will_be("NOT " + closed));
}

TEST(Wakeup, By_default_writers_notify_only_while_a_relay_asks_and_they_are_not_busy) {
  POSTRIDER_NEEDS_POSTGRES();
  struct : Observer {
    void notice(const Notice& /*told*/) override {}
  } observer;
  std::atomic<int> wakeups = 0;
  const auto server = start_logical_server("max_prepared_transactions=0");
  Deployment site(*server);
  const auto source =
      make_postgres_relay_store(site.database().options(), {EventSource::automatic});
  source.waker->start([&] { ++wakeups; }, observer);
  ASSERT_TRUE(comes_true([&] { return wakeups == 1; }));
  site.write(1);
  EXPECT_TRUE(comes_true([&] { return wakeups == 2; }));
  site.run({"insert-mode", "direct"});
  site.write(1);
  EXPECT_TRUE(comes_true([&] { return wakeups == 3; }));

  const std::string asks =
      "EXISTS (SELECT FROM pg_locks WHERE classid = 1349743998 AND mode = 'ExclusiveLock')";
  EXPECT_TRUE(comes_true([&] {
    site.sql("DO $$ BEGIN FOR i IN 1..200 LOOP " + insert_events(1) + "; COMMIT; END LOOP; END $$");
    return site.sql("SELECT " + asks) == "f";
  }));
  EXPECT_TRUE(site.will_be(asks));
}

TEST(Wakeup, The_relay_is_woken_again_after_silent_writers_were_announced) {
  POSTRIDER_NEEDS_POSTGRES();
  struct : Observer {
    void notice(const Notice& /*told*/) override {}
  } observer;
  std::atomic<int> wakeups = 0;
  Deployment site;
  site.run({"source", "create", "notify"});
  const auto source = make_postgres_relay_store(site.database().options(), {EventSource::notify});
  source.waker->start([&] { ++wakeups; }, observer);
  ASSERT_TRUE(comes_true([&] { return wakeups == 1; }));

  site.sql("SELECT pg_notify('postrider_events_' || 'outbox_events'::regclass::oid, '*')");

  EXPECT_TRUE(comes_true([&] { return wakeups > 2; })) << "the notification itself wakes only once";
}

TEST(Wakeup, The_relay_is_still_woken_while_writers_do_not_notify) {
  POSTRIDER_NEEDS_POSTGRES();
  struct : Observer {
    void notice(const Notice& /*told*/) override {}
  } observer;
  std::atomic<int> wakeups = 0;
  Deployment site;
  site.run({"source", "create", "notify"});
  const auto source = make_postgres_relay_store(site.database().options(), {EventSource::notify});
  source.waker->start([&] { ++wakeups; }, observer);
  ASSERT_TRUE(comes_true([&] { return wakeups == 1; }));

  // Each call writes enough to keep the gate closed, or to close it.
  const auto writer = site.database().open_session();
  const auto closed_after_writing = [&] {
    writer->run("DO $$ BEGIN FOR i IN 1..50 LOOP " + insert_events(1) +
                "; COMMIT; END LOOP; END $$");
    return writer->run(
               "SELECT EXISTS (SELECT FROM pg_locks WHERE classid = 1349743995 AND "
               "mode = 'ExclusiveLock' AND granted)") == "t";
  };
  // Notifications that were under way when it closed cannot account for two rounds in a row.
  int rounds_with_wakeups = 0;
  EXPECT_TRUE(comes_true([&] {
    const bool was_closed = closed_after_writing();
    const int before = wakeups;
    const bool is_closed = closed_after_writing();
    rounds_with_wakeups = was_closed && is_closed && wakeups > before ? rounds_with_wakeups + 1 : 0;
    return rounds_with_wakeups == 2;
  }));
}

TEST(Wakeup, By_default_a_transaction_can_be_prepared_where_the_server_allows_it) {
  POSTRIDER_NEEDS_POSTGRES();
  Deployment site;
  site.set("SOURCE", "auto");
  site.set("SLEEP", "1h");
  const auto relay = site.start_relay("lease_gained");
  site.write(1);
  site.expect_delivered();

  site.sql("BEGIN; " + insert_events(1) + "; PREPARE TRANSACTION 'auto'");
  site.sql("COMMIT PREPARED 'auto'");

  site.expect_delivered();
}

TEST(Wakeup, On_SQLite_a_commit_wakes_once_it_can_be_read_and_a_missing_file_is_waited_for) {
  struct : Observer {
    void notice(const Notice& told) override { last = told.kind; }
    std::atomic<NoticeKind> last = NoticeKind::store_failed;
  } observer;
  Workshop shop;
  const SqliteOptions options{shop.path("app.db"), {}};
  const auto deadline = Deadline::after(std::chrono::minutes(5));
  const auto reader = make_sqlite_store(options);
  std::atomic<std::size_t> readable = 0;
  const auto count = [&] {
    const auto batch = reader->claim({{ReadMark()}, {Partition(0)}, 100, 1000, {}}, deadline);
    if (batch) readable = batch->events.size();
  };
  const auto waker = make_sqlite_waker(options);
  waker->start(count, observer);
  ASSERT_TRUE(comes_true([&] { return observer.last == NoticeKind::wakeup_failed; }));
  ASSERT_EQ(shop.run({"migrate", "--store", "sqlite:app.db"}).code, 0);
  ASSERT_TRUE(comes_true([&] { return observer.last == NoticeKind::wakeup_listening; }));

  NewEvent event;
  event.type = "order.placed";
  const auto writer = make_sqlite_store(options);
  for (std::size_t written = 1; written <= 20; ++written) {
    ASSERT_TRUE(writer->add({&event, 1}, deadline).ok());
    ASSERT_TRUE(comes_true([&] { return readable == written; }));
  }
}

TEST(Wakeup, The_program_listens_on_SQLite_without_any_setup) {
  Workshop shop;
  shop.write("postrider.toml",
             "store = 'sqlite:app.db'\nadmin.listen = 'off'\nrelay.source = 'notify'\n"
             "[[routes]]\nname = 'all'\nto = 'file:events.jsonl'\n");
  ASSERT_EQ(shop.run({"migrate"}).code, 0);
  const auto relay = shop.start({"relay", "--loop"});
  EXPECT_TRUE(relay->says("wakeup_listening"));
  stop_relay(*relay);
}

}  // namespace
}  // namespace postrider::testing
