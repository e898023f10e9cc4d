// How much the stores read while an old snapshot keeps dead rows, and on tables that were analysed
// while they were empty. The tests count rows and index entries, not time.

#include <libpq-fe.h>

#include <chrono>
#include <thread>

#include <postrider/job_store.hpp>
#include <postrider/store/inbox.hpp>

#include "conformance/store_builders.hpp"
#include "stores/postgres_database.hpp"

namespace postrider::testing {

GTEST_ALLOW_UNINSTANTIATED_PARAMETERIZED_TEST(StoreConformance);

namespace {

using std::chrono::seconds;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

constexpr int dead_rows = 3000;
constexpr int calls = 40;
constexpr milliseconds poll{1000};

class PostgresReads : public ::testing::Test {
 protected:
  void SetUp() override {
    if (lacks_postgres()) return;
    database_.emplace();
    // Autovacuum would replace the statistics that a test has chosen.
    for (const std::string table : {"outbox_events", "outbox_deliveries", "inbox_messages"})
      sql("ALTER TABLE " + table + " SET (autovacuum_enabled = off)");
  }

  /// Each statement has a session of its own, whose counts reach the statistics when it ends.
  std::string sql(const std::string& text) { return database_->open_session()->run(text); }

  void hold_snapshot() {
    holder_ = database_->open_session();
    holder_->run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
  }

  /// Rows and index entries that were read in `table`. Requires: every store is closed.
  std::int64_t reads_of(const std::string& table) {
    const auto others =
        "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND "
        "backend_type = 'client backend' AND pid NOT IN (pg_backend_pid(), " +
        std::to_string(holder_ ? holder_->backend_pid() : 0) + ")";
    const auto session = database_->open_session();
    while (session->run(others) != "0")
      std::this_thread::sleep_for(milliseconds(10));
    return std::stoll(
        session->run("SELECT sum(pg_stat_get_tuples_returned(indexrelid)) + "
                     "pg_stat_get_tuples_returned(indrelid) FROM pg_index WHERE indrelid = '" +
                     table + "'::regclass GROUP BY indrelid"));
  }

  /// The clock's time plus an interval, in SQL.
  [[nodiscard]] std::string at(const std::string& interval) const {
    const auto micros = std::to_string(clock_.wall().time_since_epoch().count());
    return "timestamptz 'epoch' + interval '" + micros + " us' + interval '" + interval + "'";
  }

  struct Jobs {
    int count = 1;
    std::string due_in = "-1 hour";
    int priority = 0;
    std::string transport = "database";
    std::string serial_key = "NULL";  ///< an expression of `seq`
  };

  /// Returns the id of the first.
  std::string write(const Jobs& jobs) {
    return sql(
        "WITH e AS (INSERT INTO outbox_events (type, routed_at) SELECT 'x', now() FROM "
        "generate_series(1, " +
        std::to_string(jobs.count) +
        ") RETURNING seq, id, slot) INSERT INTO outbox_deliveries (id, event_seq, event_id, slot, "
        "route, status, retry_delays, timeout_ms, on_failed, kind, job, queue, on_worker_death, "
        "max_deaths, timeout_limit_ms, available_at, priority, transport, serial_key, "
        "serial_limit) SELECT lpad(to_hex(seq), 32, '0')::uuid, seq, id, slot, 'r', 'pending', "
        "'[]', 1000, 'skip', 'job', 'send', 'mail', 'fail', 2, 1000, " +
        at(jobs.due_in) + ", " + std::to_string(jobs.priority) + ", '" + jobs.transport + "', " +
        jobs.serial_key + ", nullif(num_nonnulls(" + jobs.serial_key + "), 0) FROM e RETURNING id");
  }

  /// Pending deliveries of the route "out", with a key each.
  void write_deliveries(int count) {
    sql("WITH e AS (INSERT INTO outbox_events (type, routed_at) SELECT 'x', now() FROM "
        "generate_series(1, " +
        std::to_string(count) +
        ") RETURNING seq, id, slot) INSERT INTO outbox_deliveries (id, event_seq, event_id, slot, "
        "route, ordering_key, status, retry_delays, timeout_ms, on_failed, available_at) SELECT "
        "id, seq, id, slot, 'out', seq, 'pending', '[1]', 1000, 'halt', " +
        at("-1 hour") + " FROM e");
  }

  void write_messages(int count) {
    sql("INSERT INTO inbox_messages (consumer, source, message_id, content_hash, ordering_key, "
        "version, type, partition_key, headers, body, status, attempts, failure_code, "
        "available_at, received_at) SELECT 'c', 's', n, sha256(''), '', -1, 't', '', '', '', "
        "'pending', 1, '', clock_timestamp() - interval '1 hour', now() FROM generate_series(1, " +
        std::to_string(count) + ") AS n");
  }

  void finish_all() {
    sql("UPDATE outbox_deliveries SET status = 'completed', finished_at = now() WHERE status = "
        "'pending'");
  }

  /// Leaves the dead entries of `dead_rows` such jobs behind.
  void bury(Jobs jobs) {
    if (!holder_) hold_snapshot();
    jobs.count = dead_rows;
    write(jobs);
    finish_all();
  }

  void start_worker() {
    jobs_ = make_postgres_job_store(database_->options());
    HeartbeatRequest beat;
    beat.worker = {worker_, "w", "h", 1, "1", {"mail"}};
    ASSERT_TRUE(jobs_->heartbeat(beat, soon()).ok());
  }

  TaskBatch take(std::size_t limit = 1) {
    return value_of(
        jobs_->take({worker_, {{"mail", limit}}, limit, {}, clock_.wall(), 0, poll}, soon()));
  }

  TaskBatch hand_out(std::size_t limit = 1) {
    return value_of(jobs_->hand_out({{"r"}, limit, clock_.wall(), 0, poll}, soon()));
  }

  /// Records the jobs as completed, and returns their ids.
  std::vector<std::string> complete(const TaskBatch& batch) {
    RecordRequest request;
    std::vector<std::string> ids;
    for (const auto& task : batch.tasks) {
      auto& update = request.updates.emplace_back();
      update.delivery_id = task.job.delivery_id;
      update.dispatch_id = task.dispatch_id;
      update.attempts = 1;
      ids.push_back(task.job.delivery_id.value().to_string());
    }
    EXPECT_THAT(value_of(jobs_->record(request, soon())), ::testing::Each(RecordAnswer::recorded));
    return ids;
  }

  /// The first fetch is measured, and the second finds the positions.
  void find_positions() {
    start_worker();
    EXPECT_THAT(take().tasks, IsEmpty());
    EXPECT_THAT(take().tasks, IsEmpty());
  }

  /// Runs `calls` jobs one at a time, in order, and then polls the empty queue as often.
  void expect_cheap_fetches(const Jobs& jobs) {
    bury(jobs);
    write({calls, "-1 minute", jobs.priority, jobs.transport, jobs.serial_key});
    const auto before = reads_of("outbox_deliveries");
    start_worker();
    std::vector<std::string> ids;
    for (int call = 0; call < 2 * calls; ++call) {
      for (const auto& id : complete(jobs.transport == "broker" ? hand_out() : take()))
        ids.push_back(id);
    }
    jobs_.reset();
    EXPECT_THAT(ids, SizeIs(calls));
    EXPECT_TRUE(std::ranges::is_sorted(ids));
    // From the front, each of the 80 fetches would read every dead row at least once.
    EXPECT_LT(reads_of("outbox_deliveries") - before, 15 * dead_rows);
  }

  /// With each poll, one statement looks for jobs behind the position, and no other repeats that.
  void expect_one_walk_per_poll(const std::string& transport) {
    constexpr int polls = 20;
    bury({.transport = transport});
    write({.count = 2 * calls, .due_in = "-1 minute", .transport = transport});
    const auto before = reads_of("outbox_deliveries");
    start_worker();
    for (int call = 0; call < polls; ++call) {
      EXPECT_THAT(complete(transport == "broker" ? hand_out() : take()), SizeIs(1));
      clock_.advance(poll);
    }
    jobs_.reset();
    // The first fetch knows no position, and each of its statements reads from the front.
    EXPECT_LT(reads_of("outbox_deliveries") - before, (polls + 10) * dead_rows);
  }

  std::unique_ptr<InboxStore> open_inbox() {
    const auto connect = [conninfo = database_->conninfo()] {
      return std::shared_ptr<pg_conn>(PQconnectdb(conninfo.c_str()), &PQfinish);
    };
    const auto handle = [](pg_conn*, const ReceivedEvent&) { return Result<void>(); };
    return value_of(postgres_inbox_store(connect, handle)());
  }

  /// Relays and receivers return to the front once a second by the real clock.
  [[nodiscard]] std::int64_t seconds_passed() const {
    return std::chrono::ceil<seconds>(system_clock().steady() - begun_).count();
  }

  std::optional<PostgresDatabase> database_;
  std::unique_ptr<PostgresSession> holder_;
  std::unique_ptr<JobStore> jobs_;
  ManualClock clock_;
  WorkerId worker_{fresh_uuid()};
  Instant begun_ = system_clock().steady();
};

#define NEEDS_DATABASE() \
  if (!database_) return

TEST_F(PostgresReads, Takes_do_not_read_the_jobs_that_an_old_snapshot_keeps) {
  NEEDS_DATABASE();
  expect_cheap_fetches({});
}

TEST_F(PostgresReads, Takes_skip_dead_jobs_with_serial_keys_and_of_a_priority_that_is_gone) {
  NEEDS_DATABASE();
  bury({.priority = -7});
  expect_cheap_fetches({.priority = 3, .serial_key = "seq::text"});
}

TEST_F(PostgresReads, Hand_outs_do_not_read_the_jobs_that_an_old_snapshot_keeps) {
  NEEDS_DATABASE();
  expect_cheap_fetches({.transport = "broker"});
}

TEST_F(PostgresReads, Takes_read_the_dead_jobs_once_per_poll) {
  NEEDS_DATABASE();
  expect_one_walk_per_poll("database");
}

TEST_F(PostgresReads, Hand_outs_read_the_dead_jobs_once_per_poll) {
  NEEDS_DATABASE();
  expect_one_walk_per_poll("broker");
}

TEST_F(PostgresReads, A_job_that_is_committed_behind_the_position_is_found_within_one_poll) {
  NEEDS_DATABASE();
  bury({});
  find_positions();
  clock_.advance(milliseconds(400));
  const auto late = write({.due_in = "-2 hours"});
  const auto prompt = write({.due_in = "-100 ms"});

  EXPECT_THAT(complete(take(10)), ElementsAre(prompt));
  EXPECT_EQ(take(10).next_in, milliseconds(600));
  clock_.advance(milliseconds(600));
  EXPECT_THAT(complete(take(10)), ElementsAre(late));
}

TEST_F(PostgresReads, Priorities_serial_keys_and_due_times_hold_with_positions) {
  NEEDS_DATABASE();
  bury({});
  find_positions();
  const auto lazy = write({.due_in = "-3 hours", .priority = 5});
  const auto first = write({.due_in = "0", .serial_key = "'a'"});
  const auto second = write({.due_in = "0", .serial_key = "'a'"});
  const auto urgent = write({.priority = -5});
  const auto delayed = write({.due_in = "300 ms", .priority = 9});

  EXPECT_THAT(complete(take(10)), ElementsAre(urgent, first, lazy));
  const auto batch = take(10);
  EXPECT_THAT(complete(batch), ElementsAre(second));
  EXPECT_EQ(batch.next_in, milliseconds(300));
  clock_.advance(milliseconds(300));
  EXPECT_THAT(complete(take(10)), ElementsAre(delayed));
}

TEST_F(PostgresReads, A_position_does_not_pass_a_job_that_another_worker_fails_to_take) {
  NEEDS_DATABASE();
  bury({});
  const auto locked = write({.count = 4, .due_in = "-1 minute"});
  const auto other = database_->open_session();
  other->run("BEGIN; SELECT FROM outbox_deliveries WHERE id = '" + locked + "' FOR UPDATE");
  start_worker();
  for (int job = 0; job < 3; ++job)
    EXPECT_THAT(complete(take()), SizeIs(1));
  other->run("ROLLBACK");

  EXPECT_THAT(complete(take()), ElementsAre(locked));
}

TEST_F(PostgresReads, A_relay_does_not_read_the_deliveries_that_an_old_snapshot_keeps) {
  NEEDS_DATABASE();
  hold_snapshot();
  write_deliveries(dead_rows);
  finish_all();
  const auto before = reads_of("outbox_deliveries");
  begun_ = system_clock().steady();
  {
    const auto store = database_->open_store();
    Claimant relay(*store, clock_);
    relay.lease();
    for (int call = 0; call < calls; ++call) {
      EXPECT_THAT(relay.due().deliveries, IsEmpty());
      EXPECT_THAT(relay.claim().events, IsEmpty());
    }
  }
  const auto front_reads = 3 * seconds_passed();
  EXPECT_LT(reads_of("outbox_deliveries") - before, (front_reads + 1) * dead_rows);
}

TEST_F(PostgresReads, Deliveries_that_appear_behind_the_position_are_read_at_once_and_first) {
  NEEDS_DATABASE();
  const auto store = database_->open_store();
  Claimant relay(*store, clock_);
  relay.lease();
  store_delivery(*store, relay, order_event("1"), dead());
  add(*store, {order_event("2")});
  const auto slow = relay.claim().events.at(0);
  hold_snapshot();
  write_deliveries(dead_rows);
  finish_all();
  EXPECT_THAT(relay.due().deliveries, IsEmpty());

  const auto stored = delivery_of(slow);
  relay.settle(routing(relay.settle_request(), slow, {stored}));
  const auto operations = make_postgres_operations(database_->options());
  EXPECT_THAT(ids_of(relay.due()), ElementsAre(stored.id));
  const auto retried = value_of(operations->dead_retry({}, {"ann", "", ""}, clock_.wall(), soon()));
  ASSERT_THAT(retried, SizeIs(1));
  EXPECT_THAT(ids_of(relay.due()), ElementsAre(retried[0], stored.id));
}

TEST_F(PostgresReads, A_backlog_of_the_inbox_is_read_on_from_a_position) {
  NEEDS_DATABASE();
  hold_snapshot();
  write_messages(dead_rows + calls);
  sql("DELETE FROM inbox_messages WHERE id <= " + std::to_string(dead_rows));
  const auto before = reads_of("inbox_messages");
  begun_ = system_clock().steady();
  {
    const auto inbox = open_inbox();
    InboxScan request{"c", "s", "", true, 1, ""};
    for (int call = 1; call <= calls; ++call) {
      expect_ok(inbox->begin());
      const auto found = value_of(inbox->scan(request));
      ASSERT_THAT(found.due, SizeIs(1));
      EXPECT_EQ(found.due[0].id, dead_rows + call);
      expect_ok(inbox->remove(found.due[0].id));
      expect_ok(inbox->commit());
      request.cursor = found.cursor;
    }
  }
  const auto front_reads = seconds_passed();
  EXPECT_LT(reads_of("inbox_messages") - before, (front_reads + 2) * dead_rows);
}

// The stores prepare their statements on the empty tables, and keep these plans.
TEST_F(PostgresReads, Jobs_cost_their_batch_on_tables_that_were_analysed_empty) {
  NEEDS_DATABASE();
  sql("VACUUM ANALYZE");
  start_worker();
  const auto run_everything = [&](std::size_t limit) {
    const auto batch = take(limit);
    EXPECT_TRUE(jobs_->lost({seconds(30), 10, clock_.wall()}, soon()).ok());
    return complete(batch).size() + complete(hand_out(limit)).size();
  };
  write({});
  EXPECT_EQ(run_everything(1), 1U);
  write({.count = 1000});
  write({.count = 1000, .transport = "broker"});
  EXPECT_EQ(run_everything(100), 200U);
  write({.priority = 1, .serial_key = "'a'"});  // This needs the finder.
  for (int call = 0; call < 4; ++call)
    EXPECT_EQ(run_everything(100), 200U);
  jobs_.reset();

  constexpr int jobs_run = 1001;
  EXPECT_LT(reads_of("outbox_deliveries"), 20 * jobs_run);
  EXPECT_LT(reads_of("outbox_events"), 10 * jobs_run);
}

TEST_F(PostgresReads, Deliveries_cost_their_batch_on_tables_that_were_analysed_empty) {
  NEEDS_DATABASE();
  constexpr std::size_t events = 500;
  sql("VACUUM ANALYZE");
  {
    const auto store = database_->open_store();
    Claimant relay(*store, clock_);
    relay.lease();
    EXPECT_THAT(relay.due().deliveries, IsEmpty());
    store_delivery(*store, relay, lone_event());
    add(*store, order_events("1", events));
    for (auto batch = relay.claim(); !batch.events.empty(); batch = relay.claim()) {
      auto request = relay.settle_request();
      for (const auto& event : batch.events)
        request = routing(std::move(request), event, {delivery_of(event)});
      relay.settle(request);
    }
    std::size_t completed = 0;
    for (auto batch = relay.due(); !batch.deliveries.empty(); batch = relay.due()) {
      auto request = relay.settle_request();
      for (const auto& row : batch.deliveries)
        request.updates.push_back(update_of(row, DeliveryStatus::completed));
      relay.settle(request);
      completed += batch.deliveries.size();
    }
    EXPECT_EQ(completed, events + 1);
  }
  EXPECT_LT(reads_of("outbox_deliveries"), 20 * events);
  EXPECT_LT(reads_of("outbox_events"), 20 * events);
}

TEST_F(PostgresReads, A_stored_message_is_found_by_its_id_in_a_table_that_was_analysed_empty) {
  NEEDS_DATABASE();
  sql("VACUUM ANALYZE");
  write_messages(dead_rows);
  const auto pages = [&] {
    reads_of("inbox_messages");
    return std::stoll(
        sql("SELECT idx_blks_hit + idx_blks_read + heap_blks_hit + heap_blks_read FROM "
            "pg_statio_user_tables WHERE relname = 'inbox_messages'"));
  };
  const auto before = pages();
  {
    const auto inbox = open_inbox();
    expect_ok(inbox->begin());
    for (int call = 0; call < calls; ++call)
      EXPECT_FALSE(value_of(inbox->line({"c", "s", "new", {}}, {"k", -1, "q"}, true)).own_id);
  }
  EXPECT_LT(pages() - before, 20 * calls);
}

}  // namespace
}  // namespace postrider::testing
