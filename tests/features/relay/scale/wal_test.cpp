// WAL mode. Sweeps are an hour apart here: once a relay has said `wal_streaming`, an event can
// reach it by the stream only.
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <filesystem>

#include <gmock/gmock.h>

#include "features/relay/scale/deployment.hpp"
#include "store/sql/postgres_scaling.hpp"
#include "support/patience.hpp"
#include "support/servers/chaos_proxy.hpp"

namespace postrider::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class WalDeployment : public Deployment {
 public:
  explicit WalDeployment(Postgres& server = logical_server()) : Deployment(server) {
    set("SOURCE", "wal");
    set("WAL_SWEEP", "1h");
    set("WAL_TIMEOUT", "5m");
    run({"source", "create", "wal"});
    slot = sql("SELECT slot_name FROM outbox_wal");
  }

  [[nodiscard]] std::unique_ptr<Running> start_streaming() { return start_relay("wal_streaming"); }
  [[nodiscard]] bool slot_is(const std::string& condition) {
    return will_be(condition + " FROM pg_replication_slots");
  }
  [[nodiscard]] bool slot_catches_up() {
    return slot_is("confirmed_flush_lsn >= '" + sql("SELECT pg_current_wal_lsn()") + "'");
  }
  /// At each of them a relay confirms what it may.
  void await_renewals() { EXPECT_TRUE(keeps_changing("max(leased_until) FROM outbox_partitions")); }

  void end_reader() {
    sql("SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots");
    EXPECT_TRUE(slot_is("NOT active"));
  }
  void drop_slot() {
    end_reader();
    sql("SELECT pg_drop_replication_slot('" + slot + "')");
  }
  /// How many inserts the slot would send to its next reader.
  [[nodiscard]] std::string unconfirmed() {
    end_reader();
    return sql("SELECT count(*) FROM pg_logical_slot_peek_binary_changes('" + slot +
               "', NULL, NULL, 'proto_version', '1', 'publication_names', '" + slot +
               "') WHERE chr(get_byte(data, 0)) = 'I'");
  }

  /// The loss is named, the gap is delivered, and only an operator ends the state.
  void expect_recovery(const Running& relay, const std::string& code) {
    ASSERT_TRUE(relay.says(code)) << relay.err();
    EXPECT_THAT(relay.err(), HasSubstr(R"("level":"error","kind":"slot_lost")"));
    expect_delivered();
    await_renewals();
    EXPECT_THAT(shop().run({"doctor"}).out, HasSubstr(code));
    run({"source", "create", "wal"});
    write(10);
    EXPECT_TRUE(slot_catches_up());
    expect_delivered();
  }

  std::string slot;
};

TEST(WalMode, A_commit_wakes_the_relay_and_arrives_as_it_would_from_the_table) {
  POSTRIDER_NEEDS_POSTGRES();
  const std::string insert = R"(
    INSERT INTO outbox_events (id, created_at, aggregate_type, aggregate_id, type, payload,
      payload_bytes, headers)
    SELECT md5(type)::uuid, '2026-01-02 03:04:05.678901Z', 'order', 'é', type, text, bytes, headers
    FROM (VALUES ('text', '\"', NULL::bytea, '{"a":"b"}'), ('bytes', NULL, '\x00ff', NULL),
      ('empty', NULL, NULL, NULL), ('toasted', repeat('large', 100000), NULL, NULL))
      AS v (type, text, bytes, headers))";
  Deployment polled;
  polled.sql(insert);
  polled.run({"relay"});
  WalDeployment wal;
  wal.set("SLEEP", "1h");
  const auto relay = wal.start_streaming();

  wal.sql(insert);

  wal.expect_delivered();
  EXPECT_TRUE(wal.shop().read("events.jsonl") == polled.shop().read("events.jsonl"));
  stop_relay(*relay);
}

TEST(WalMode, Held_and_delayed_events_become_rows_that_keep_the_order_and_free_the_slot) {
  POSTRIDER_NEEDS_POSTGRES();
  WalDeployment wal;
  wal.set_routes("[[routes]]\nname = 'all'\nevents = ['order.*']\nto = 'file:events.jsonl'\n");
  const auto relay = wal.start_streaming();
  wal.sql(
      "INSERT INTO outbox_events (aggregate_type, aggregate_id, aggregate_version, type, "
      "available_at) VALUES ('order', '0', 1, 'order.later', now() + '1 day'), "
      "('user', '1', NULL, 'user.unrouted', NULL)");
  ASSERT_TRUE(wal.slot_catches_up());

  wal.write(2, 2);

  ASSERT_TRUE(wal.slot_catches_up());
  EXPECT_EQ(wal.sql("SELECT string_agg(status, ' ' ORDER BY event_seq) FROM outbox_deliveries"),
            "pending held pending");
  EXPECT_EQ(wal.arrived().size(), 1U);
}

TEST(WalMode, A_commit_that_waits_for_a_standby_is_sent_only_when_it_is_visible) {
  POSTRIDER_NEEDS_POSTGRES();
  WalDeployment wal;
  const auto relay = wal.start_streaming();
  const auto writer = wal.database().open_session();
  writer->run("SET synchronous_commit = on");
  writer->send(insert_events(3));
  ASSERT_TRUE(wal.will_be("true FROM pg_stat_activity WHERE wait_event = 'SyncRep'"));
  wal.await_renewals();
  EXPECT_TRUE(wal.arrived().empty());

  wal.sql("SELECT pg_cancel_backend(" + std::to_string(writer->backend_pid()) + ")");
  writer->finish();

  wal.expect_delivered();
}

TEST(WalMode, Table_and_stream_take_turns_without_a_repeat) {
  POSTRIDER_NEEDS_POSTGRES();
  WalDeployment wal;
  wal.set("WAL_SWEEP", "10ms");
  wal.set("BATCH", "7");
  const auto relay = wal.start_streaming();
  const auto late = wal.database().open_session();
  late->run(
      "BEGIN; INSERT INTO outbox_events "
      "(aggregate_type, aggregate_id, type) VALUES ('order', 'late', 'order.late')");
  for (int round = 0; round < 200; ++round)
    wal.sql(insert_events(5) + "; SELECT pg_sleep(0.003)");
  late->run("COMMIT");
  EXPECT_TRUE(wal.slot_catches_up());
  wal.expect_delivered();
}

TEST(WalMode, Streamed_events_whose_settle_failed_for_good_are_read_again) {
  POSTRIDER_NEEDS_POSTGRES();
  WalDeployment wal;
  // The error blames no row. After a violated constraint, the relay would make a dead letter of the
  // first event that is refused alone.
  wal.sql(
      "CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql "
      "AS 'BEGIN RAISE insufficient_privilege; END'; "
      "CREATE TRIGGER planted BEFORE UPDATE ON outbox_events "
      "FOR EACH ROW EXECUTE FUNCTION refuse()");
  const auto relay = wal.start_streaming();
  wal.write(10);
  ASSERT_TRUE(relay->says("store_failed"));
  wal.sql("DROP TRIGGER planted ON outbox_events");
  EXPECT_TRUE(wal.slot_catches_up());
  wal.expect_delivered(100);
}

TEST(WalMode, Kill_9_at_50_points_loses_nothing) {
  POSTRIDER_NEEDS_POSTGRES();
  WalDeployment wal;
  wal.set("BATCH", "4");
  wal.set("LEASE_TIME", "20s");  // After a kill during a slow call, the successor waits that long.
  auto relay = wal.start_streaming();
  const auto file_size = [&] {
    return std::filesystem::file_size(wal.shop().path("events.jsonl"));
  };
  for (std::size_t point = 0; point < 50 && !HasFailure(); ++point) {
    wal.set("MARK", point % 4 < 2 ? "cursor" : "row");  // of the successor
    const auto aim = file_size() + 200 * point;         // a line has more bytes than that
    wal.write(100, 20);
    ASSERT_TRUE(comes_true([&] { return file_size() >= aim; }));
    kill_relay(*relay);
    relay = wal.start_streaming();
    ASSERT_TRUE(wal.all_settle());
    ASSERT_TRUE(wal.will_be("max(crashes) = 0 FROM outbox_partitions"));
  }
  wal.expect_delivered(50 * 20);
  EXPECT_TRUE(wal.slot_catches_up());
}

TEST(WalMode, F95_a_slot_dropped_under_a_relay_is_loud_and_the_gap_is_delivered) {
  POSTRIDER_NEEDS_POSTGRES();
  WalDeployment wal;
  const auto relay = wal.start_streaming();
  relay->signal(SIGSTOP);  // or it would attach again before the slot is dropped
  wal.drop_slot();
  wal.write(20);
  relay->signal(SIGCONT);
  wal.expect_recovery(*relay, "slot_missing");
}

TEST(WalMode, F95_the_first_poll_after_the_stream_has_ended_reports_the_dropped_slot) {
  POSTRIDER_NEEDS_POSTGRES();
  struct : Observer {
    void notice(const Notice& notice) override { last = notice.kind; }
    std::optional<NoticeKind> last;
  } observer;
  std::atomic<int> wakeups = 0;
  WalDeployment wal;
  const auto [store, waker] =
      make_postgres_relay_store(wal.database().options(), {EventSource::wal});
  waker->start([&] { ++wakeups; }, observer);
  const auto deadline = Deadline::after(process_patience);
  ClaimRequest poll{{ReadMark()}, {}, 100, 1U << 20U, {}};
  const auto grant = store->lease({"relay", process_patience, 64, {}}, deadline).value();
  for (const auto& granted : grant.leases)
    poll.partitions.push_back(granted.lease.partition);
  ASSERT_TRUE(comes_true([&] { return wakeups == 1; }));
  poll.after = {store->claim(poll, deadline)->mark};
  ASSERT_EQ(observer.last, NoticeKind::wal_streaming);

  wal.drop_slot();
  wal.write(20);
  ASSERT_TRUE(comes_true([&] { return wakeups == 2; }));

  EXPECT_EQ(store->claim(poll, deadline)->events.size(), 20U);
  EXPECT_EQ(observer.last, NoticeKind::slot_lost);
}

TEST(WalMode, F95_a_slot_that_was_created_anew_or_advanced_is_not_read) {
  POSTRIDER_NEEDS_POSTGRES();
  WalDeployment wal;
  wal.write(20);
  wal.sql("SELECT pg_replication_slot_advance('" + wal.slot + "', pg_current_wal_lsn())");
  wal.expect_recovery(*wal.start_relay("slot_lost"), "slot_moved");

  wal.drop_slot();
  wal.write(20);
  wal.sql("SELECT pg_create_logical_replication_slot('" + wal.slot + "', 'pgoutput')");
  wal.expect_recovery(*wal.start_relay("slot_lost"), "slot_moved");
}

TEST(WalMode, F95_a_slot_that_the_server_invalidated_or_a_failover_left_behind_is_loud) {
  POSTRIDER_NEEDS_POSTGRES();
  const auto primary = start_logical_server("max_slot_wal_keep_size=16MB");
  WalDeployment wal(*primary);
  for (int segment = 0; segment < 3; ++segment) {
    wal.write(5);
    wal.sql("SELECT pg_switch_wal(); CHECKPOINT");
  }
  wal.expect_recovery(*wal.start_relay("slot_lost"), "slot_invalidated");

  wal.write(1);
  wal.sql("ALTER SYSTEM SET wal_level = logical");
  PostgresServer standby(PostgresServer::StandbyOf{*primary});
  standby.promote();
  wal.connect_through(standby.port());
  const auto relay = wal.start_relay("slot_missing");
  EXPECT_TRUE(wal.shop().will_hold("events.jsonl", R"("seq":"26")"));
}

TEST(WalMode, F96_what_was_settled_and_not_confirmed_is_replayed_and_skipped) {
  POSTRIDER_NEEDS_POSTGRES();
  WalDeployment wal;
  wal.set("LEASE_RENEWAL", "200s");  // so it does not come to a confirmation
  auto relay = wal.start_streaming();
  wal.write(10);
  wal.expect_delivered();
  kill_relay(*relay);
  ASSERT_EQ(wal.unconfirmed(), "10");

  wal.set("LEASE_RENEWAL", "100ms");
  relay = wal.start_streaming();

  EXPECT_TRUE(wal.slot_catches_up());
  wal.expect_delivered();
}

TEST(WalMode, F97_a_kill_after_3_of_10_rows_that_share_positions_leaves_all_10_unconfirmed) {
  POSTRIDER_NEEDS_POSTGRES();
  WalDeployment wal;
  const auto path = wal.shop().path("events.jsonl");
  std::filesystem::remove(path);
  ASSERT_EQ(::mkfifo(path.c_str(), 0600), 0);
  const int pipe = ::open(path.c_str(), O_RDWR | O_CLOEXEC);
  auto relay = wal.start_streaming();
  // Without a trigger COPY logs several rows in one record. The fourth overfills the pipe.
  std::vector<std::string> rows;
  for (int row = 0; row < 10; ++row) {
    rows.push_back("1\t0\t2026-01-01\torder\t1\torder.changed\t" + std::string(31, '0') +
                   std::to_string(row) + '\t' + std::to_string(row + 1) + '\t' +
                   std::string(row == 3 ? 1U << 21U : 1, 'x'));
  }
  wal.sql("DROP TRIGGER outbox_events_before_insert ON outbox_events");
  wal.database().open_session()->copy(
      "COPY outbox_events (xid, slot, created_at, aggregate_type, aggregate_id, type, id, seq, "
      "payload) FROM STDIN",
      rows);
  ASSERT_TRUE(wal.will_be("count(routed_at) = 3 FROM outbox_events"));
  wal.await_renewals();

  kill_relay(*relay);

  EXPECT_EQ(wal.unconfirmed(), "10");
  std::string written(4096, '\0');
  EXPECT_GT(::read(pipe, written.data(), written.size()), 0);
  ::close(pipe);
  std::filesystem::remove(path);
  wal.shop().write("events.jsonl", written.substr(0, written.rfind('\n') + 1));
  relay = wal.start_streaming();
  wal.expect_delivered();
  EXPECT_TRUE(wal.slot_catches_up());
}

TEST(WalMode, F98_a_transaction_of_a_million_rows_holds_the_server_back_and_memory_stays_bounded) {
  POSTRIDER_NEEDS_POSTGRES();
  WalDeployment wal;
  wal.set_routes("[[routes]]\nname = 'all'\nto = 'file:/dev/null'\n");
  const auto relay = wal.start_streaming();
  wal.run({"route", "pause", "all"});
  ASSERT_TRUE(relay->says("route_paused"));
  [[maybe_unused]] const auto idle_memory = relay->peak_memory_bytes();
  // To save time the trigger is bypassed, and nine of ten rows are only streamed, not sent.
  wal.sql(
      "SET session_replication_role = replica; "
      "INSERT INTO outbox_events (seq, xid, id, slot, type, routed_at) SELECT n, "
      "pg_current_xact_id(), "
      "lpad(n::text, 32, '0')::uuid, n % 64, 'bulk', CASE WHEN n % 10 > 0 THEN now() END "
      "FROM generate_series(1, 1000000) AS n");
  ASSERT_TRUE(wal.will_be("true FROM pg_stat_activity WHERE wait_event = 'WalSenderWriteData'"));
  EXPECT_TRUE(wal.keeps_changing("reply_time FROM pg_stat_replication"));

  wal.run({"route", "resume", "all"});

  for (int seq = 50'000; seq <= 1'000'000; seq += 50'000) {
    ASSERT_TRUE(
        wal.will_be("routed_at IS NOT NULL FROM outbox_events WHERE seq = " + std::to_string(seq)));
  }
  EXPECT_TRUE(wal.all_settle());
  EXPECT_TRUE(wal.slot_catches_up());
  EXPECT_THAT(relay->err(), Not(HasSubstr("wal_polling")));
#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
  EXPECT_LT(relay->peak_memory_bytes() - idle_memory, 48 << 20);
#endif
}

TEST(WalMode, F99_the_slot_of_an_idle_outbox_follows_a_busy_neighbour_and_its_lag_is_shown) {
  POSTRIDER_NEEDS_POSTGRES();
  WalDeployment wal;
  const auto relay = wal.start_streaming();
  Deployment neighbour;
  neighbour.write(2000);
  const auto written = wal.sql("SELECT pg_current_wal_lsn()");

  EXPECT_TRUE(comes_true([&] {
    wal.sql("CHECKPOINT");  // logs a point from which decoding can start
    return wal.slot_catches_up() &&
           wal.sql("SELECT restart_lsn >= '" + written + "' FROM pg_replication_slots") == "t";
  }));
  EXPECT_THAT(wal.shop().run({"doctor"}).out, HasSubstr("wal_lag_bytes"));
}

TEST(WalMode, F100_new_columns_rollbacks_prepared_transactions_and_truncate) {
  POSTRIDER_NEEDS_POSTGRES();
  WalDeployment wal;
  const auto relay = wal.start_streaming();
  for (const std::string change : {"ADD note text DEFAULT 'x'", "REPLICA IDENTITY FULL",
                                   "REPLICA IDENTITY NOTHING", "DROP note"}) {
    wal.sql("ALTER TABLE outbox_events " + change + "; " + insert_events(2));
  }
  wal.sql("BEGIN; " + insert_events(3) + "; ROLLBACK");
  wal.sql("BEGIN; " + insert_events(1) + "; SAVEPOINT s; " + insert_events(3) +
          "; ROLLBACK TO s; COMMIT");
  wal.sql("BEGIN; " + insert_events(3) + "; PREPARE TRANSACTION 'later'");
  EXPECT_TRUE(wal.slot_catches_up());
  EXPECT_EQ(wal.arrived().size(), 9U);
  wal.sql("COMMIT PREPARED 'later'");
  wal.expect_delivered();
  EXPECT_THAT(relay->err(), Not(HasSubstr("wal_polling")));

  // It locks several tables, and may deadlock with the relay.
  const auto session = wal.database().open_session();
  EXPECT_TRUE(
      comes_true([&] { return session->refusal("TRUNCATE outbox_events CASCADE").empty(); }));
  EXPECT_TRUE(relay->says(R"("level":"error","kind":"outbox_truncated")"));
}

TEST(WalMode, F101_a_standby_leaves_the_slot_alone_until_its_reader_is_dead) {
  POSTRIDER_NEEDS_POSTGRES();
  WalDeployment wal;
  const auto first = wal.start_streaming();
  const auto standby = wal.start_relay("relay_started");
  wal.write(10);
  ASSERT_TRUE(wal.slot_catches_up());
  EXPECT_THAT(standby->err(), Not(HasSubstr("wal_")));

  // The owner loses its leases, and keeps the slot.
  first->signal(SIGSTOP);
  wal.sql(
      "SELECT pg_terminate_backend(pid) FROM pg_locks "
      "WHERE classid = 1349743990 AND mode = 'ExclusiveLock'");
  ASSERT_TRUE(standby->says("slot_active"));
  wal.write(10);
  wal.expect_delivered();
  kill_relay(*first);

  ASSERT_TRUE(standby->says("wal_streaming"));
  wal.write(10);
  EXPECT_TRUE(wal.slot_catches_up());
  wal.expect_delivered();
}

TEST(WalMode, F102_after_a_black_hole_the_relay_reconnects_and_continues) {
  POSTRIDER_NEEDS_POSTGRES();
  WalDeployment wal;
  ChaosProxy proxy(logical_server().port());
  wal.connect_through(proxy.port());
  wal.set("WAL_TIMEOUT", "2s");
  const auto relay = wal.start_streaming();
  proxy.tell("both black-hole");
  wal.write(10);
  ASSERT_TRUE(wal.slot_is("NOT active"));  // by the server's timeout

  proxy.tell("both pass");

  EXPECT_TRUE(wal.slot_catches_up());
  wal.expect_delivered();
}

TEST(WalMode, F102_a_silent_walsender_makes_the_relay_step_down_to_polling_and_come_back) {
  POSTRIDER_NEEDS_POSTGRES();
  WalDeployment wal;
  wal.set("WAL_TIMEOUT", "3s");
  const auto relay = wal.start_streaming();
  std::string sender;
  ASSERT_TRUE(comes_true([&] {
    sender = wal.sql("SELECT active_pid FROM pg_replication_slots");
    return !sender.empty();
  }));
  ::kill(std::stoi(sender), SIGSTOP);
  wal.write(10);
  wal.expect_delivered();
  EXPECT_TRUE(relay->says("wal_polling"));

  ::kill(std::stoi(sender), SIGCONT);

  EXPECT_TRUE(wal.slot_catches_up());
  wal.expect_delivered();
}

TEST(WalMode, The_server_shuts_down_cleanly_under_a_relay_and_the_slot_is_sound_afterwards) {
  POSTRIDER_NEEDS_POSTGRES();
  WalDeployment wal;
  const auto relay = wal.start_streaming();
  wal.write(10);
  ASSERT_TRUE(wal.slot_catches_up());
  auto& server = logical_server();
  server.stop_fast();
  EXPECT_FALSE(std::filesystem::exists(server.folder() + "/data/postmaster.pid"));
  server.start();
  wal.reconnect();
  wal.write(10);
  EXPECT_TRUE(wal.slot_catches_up());
  wal.expect_delivered();
}

TEST(WalMode, A_slot_is_created_once_reported_when_unused_and_never_orphaned) {
  POSTRIDER_NEEDS_POSTGRES();
  WalDeployment wal;
  EXPECT_THAT(wal.run({"source", "create", "wal"}), HasSubstr("already exists"));
  EXPECT_THAT(wal.shop().run({"doctor"}).out, HasSubstr("wal_retention_unbounded"));
  wal.sql("DROP PUBLICATION " + wal.slot);
  wal.expect_recovery(*wal.start_relay("slot_lost"), "publication_missing");
  wal.end_reader();
  wal.set("SOURCE", "poll");
  EXPECT_THAT(wal.shop().run({"doctor"}).out, HasSubstr("source_unused"));
  const auto migrator = make_postgres_migrator(wal.database().options());
  EXPECT_FALSE(migrator->down(0, true, Deadline::after(process_patience)).ok());

  wal.run({"source", "drop", "wal"});

  EXPECT_EQ(wal.sql("SELECT count(*) FROM pg_replication_slots"), "0");
  EXPECT_EQ(wal.sql("SELECT string_agg(action, ' ' ORDER BY id) FROM postrider_audit"),
            "source_create source_create source_drop");
  EXPECT_TRUE(migrator->down(0, true, Deadline::after(process_patience)).ok());
}

TEST(WalMode, S38_only_the_outbox_is_published_and_the_relay_cannot_select_other_tables) {
  POSTRIDER_NEEDS_POSTGRES();
  WalDeployment wal;
  const auto& name = wal.database().name();  // of the role, too
  wal.sql("CREATE ROLE " + name + " LOGIN REPLICATION");
  wal.sql("GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO " + name);
  wal.sql("REVOKE INSERT, DELETE ON outbox_wal FROM " + name);
  wal.sql("CREATE TABLE salaries (amount integer)");
  auto& url = wal.shop().variables["POSTRIDER_STORE"];
  url += "?user=" + name;
  const auto relay = wal.start_streaming();
  wal.write(10);

  EXPECT_TRUE(wal.slot_catches_up());
  wal.expect_delivered();
  EXPECT_EQ(wal.sql("SELECT usename FROM pg_stat_replication"), name);
  EXPECT_EQ(wal.sql("SELECT string_agg(tablename, ' ') FROM pg_publication_tables"),
            "outbox_events");
  EXPECT_EQ(PostgresSession(url + "&replication=database").refusal("TABLE salaries"), "42501");
}

TEST(WalMode, Without_wal_level_logical_everybody_says_so_and_the_relay_polls) {
  POSTRIDER_NEEDS_POSTGRES();
  const auto server = start_logical_server("wal_level=replica");
  Deployment plain(*server);
  plain.set("SOURCE", "wal");
  EXPECT_THAT(plain.shop().run({"source", "create", "wal"}).err, HasSubstr("wal_level = logical"));
  EXPECT_THAT(plain.shop().run({"doctor"}).out, HasSubstr("wal_level = logical"));
  const auto relay = plain.start_relay("wal_level = logical");
  plain.write(10);
  plain.expect_delivered();
}

}  // namespace
}  // namespace postrider::testing
