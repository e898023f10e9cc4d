// PostgreSQL as a store of jobs: against the suite that defines one, and what several sessions, a
// lost connection and the planner can do to it.

#include <algorithm>
#include <atomic>
#include <map>
#include <mutex>
#include <regex>
#include <thread>

#include <postrider/testing/job_store_conformance.hpp>

#include "conformance/job_store_builders.hpp"
#include "store/sql/jobs/fetch_session.hpp"
#include "store_postgres_sql.hpp"
#include "stores/postgres_job_harness.hpp"
#include "support/servers/chaos_proxy.hpp"

namespace postrider::testing {
namespace {

JobStoreCase with_options(const char* name, const PostgresOptions& options) {
  return {name, [options]() -> std::unique_ptr<JobStoreHarness> {
            if (lacks_postgres()) return nullptr;
            return std::make_unique<PostgresJobStoreHarness>(options);
          }};
}

PostgresOptions named() {
  PostgresOptions options;
  options.names = {"shop", "app_"};
  options.partitions = 4;
  return options;
}

INSTANTIATE_TEST_SUITE_P(Postgres, JobStoreConformance,
                         ::testing::Values(with_options("defaults", {}),
                                           with_options("schema_and_prefix", named())),
                         job_case_name);

using std::chrono::seconds;
using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;

/// The suite's short words, on a PostgreSQL whose sessions can be reached into.
class PostgresJobs : public JobStoreConformance {
 protected:
  void SetUp() override {
    JobStoreConformance::SetUp();
    if (harness_ == nullptr) return;
    postgres_ = dynamic_cast<PostgresJobStoreHarness*>(harness_.get());
    ASSERT_NE(postgres_, nullptr);
    postgres_->spoil();
  }

  [[nodiscard]] PostgresSession& session() { return postgres_->session(); }
  void wait_until(const std::string& condition) {
    while (session().run("SELECT (" + condition + ")::text") != "true")
      std::this_thread::yield();
  }
  /// Until a session of ours waits for a lock.
  void wait_for_a_waiter() {
    wait_until(
        "SELECT count(*) > 0 FROM pg_stat_activity WHERE datname = current_database() AND "
        "application_name = 'postrider' AND wait_event_type = 'Lock'");
  }

  PostgresJobStoreHarness* postgres_ = nullptr;
};

#define NEEDS_HARNESS() \
  if (harness_ == nullptr) return

/// Options that no other case has give these tests new tables, as the planner's tests need.
PostgresOptions unshared() {
  PostgresOptions options;
  options.partitions = 32;
  return options;
}

INSTANTIATE_TEST_SUITE_P(Postgres, PostgresJobs,
                         ::testing::Values(with_options("defaults", unshared())), job_case_name);

TEST_P(PostgresJobs, Under_eight_takers_every_job_is_taken_and_recorded_exactly_once) {
  NEEDS_HARNESS();
  constexpr std::size_t jobs = 600;
  for (std::size_t i = 0; i < jobs; ++i) {
    const auto number = static_cast<int>(i);
    plant(i % 3 == 0 ? serial("customer-" + std::to_string(number % 7), 1 + number % 2)
                     : with_priority(number % 5));
  }
  std::vector<WorkerId> workers;
  for (int i = 0; i < 8; ++i)
    workers.push_back(start_worker());
  const auto request = take_request(5);
  std::mutex mutex;
  std::map<DeliveryId, int> taken;
  std::vector<std::string> failures;
  std::atomic<std::size_t> recorded{0};
  const auto deadline = Deadline::after(seconds(60));
  const auto failed = [&](const Error& error) {
    const std::lock_guard lock(mutex);
    failures.push_back(describe(error));
  };

  std::vector<std::thread> threads;
  for (const auto& worker : workers) {
    threads.emplace_back([&, worker] {
      const auto store = harness_->open_job_store();
      auto own = request;
      own.worker = worker;
      while (recorded < jobs && !deadline.passed()) {
        const auto batch = store->take(own, soon());
        if (!batch.ok()) {
          failed(batch.error());
          continue;
        }
        RecordRequest ends;
        ends.now = request.now;
        for (const auto& task : batch->tasks) {
          const std::lock_guard lock(mutex);
          ++taken[task.job.delivery_id];
          ends.updates.push_back(completed(task));
        }
        const auto answers = store->record(ends, soon());
        if (!answers.ok()) {
          failed(answers.error());
          continue;
        }
        for (const auto answer : *answers)
          recorded += answer == RecordAnswer::recorded ? 1 : 0;
      }
    });
  }
  for (auto& thread : threads)
    thread.join();

  EXPECT_EQ(recorded.load(), jobs);
  EXPECT_THAT(failures, IsEmpty());
  EXPECT_THAT(taken, SizeIs(jobs));
  for (const auto& [id, times] : taken)
    EXPECT_EQ(times, 1) << id.value().to_string();
}

TEST_P(PostgresJobs, A_taker_does_not_wait_for_a_row_that_somebody_has_locked) {
  NEEDS_HARNESS();
  const auto ids = plant_many(2);
  session().run("BEGIN");
  session().run("SELECT 1 FROM outbox_deliveries WHERE id = $1::uuid FOR UPDATE",
                {ids[0].value().to_string()});

  EXPECT_THAT(ids_of(take()), ElementsAre(ids[1]));
  session().run("ROLLBACK");
  EXPECT_THAT(ids_of(take()), ElementsAre(ids[0]));
}

TEST_P(PostgresJobs, F133_a_reaper_that_waited_for_the_worker_changes_nothing) {
  NEEDS_HARNESS();
  const auto id = plant();
  const auto task = take_one();
  clock_.advance(seconds(10));
  ASSERT_THAT(lost().attempts, SizeIs(1));
  auto reaped = retried(task, milliseconds(0));
  reaped.result = "timed_out";
  session().run("BEGIN");
  session().run(
      "UPDATE outbox_deliveries SET status = 'completed', finished_at = now(), "
      "delivery_timeout_at = NULL, result = 'done' WHERE id = $1::uuid",
      {id.value().to_string()});

  RecordAnswer answer = RecordAnswer::recorded;
  std::thread reaper([&] { answer = record(reaped); });
  {
    const auto other = postgres_->database().open_session();
    while (other->run("SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() "
                      "AND application_name = 'postrider' AND wait_event_type = 'Lock'") == "0") {
    }
  }
  session().run("COMMIT");
  reaper.join();

  EXPECT_EQ(answer, RecordAnswer::conflict);
  EXPECT_EQ(row(id).status, DeliveryStatus::completed);
}

TEST_P(PostgresJobs, F134_after_a_lost_answer_to_commit_the_same_end_is_a_repetition) {
  NEEDS_HARNESS();
  const auto id = plant();
  const auto task = take_one();
  const auto& database = postgres_->database();
  ChaosProxy proxy(database.server().port());
  auto options = database.options();
  options.conninfo = database.server().tcp_conninfo(database.name(), "postgres", proxy.port());
  const auto through_proxy = make_postgres_job_store(options);
  expect_ok(through_proxy->check_schema(soon()));

  proxy.tell("down drop");
  const auto refused =
      through_proxy->record({{completed(task)}, now()}, Deadline::after(seconds(1)));
  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error().code, ErrorCode::commit_unknown) << describe(refused.error());
  EXPECT_EQ(refused.error().disposition, Disposition::in_doubt);
  proxy.tell("both reset");
  proxy.tell("down pass");
  wait_until("SELECT status = 'completed' FROM outbox_deliveries");

  EXPECT_THAT(value_of(through_proxy->record({{completed(task)}, now()}, soon())),
              ElementsAre(RecordAnswer::repeated));
  EXPECT_EQ(row(id).status, DeliveryStatus::completed);
}

TEST_P(PostgresJobs, J_22_an_application_that_writes_of_the_aggregate_holds_up_no_end) {
  NEEDS_HARNESS();
  const auto id = plant();
  const auto task = take_one();
  session().run("BEGIN");
  session().run(
      "INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload) VALUES ('order', "
      "'17', 'order.paid', '{}')");
  auto update = failed(task);
  update.keeps_failure = true;
  update.events.emplace_back();
  update.events[0].type = "ship.failed";
  update.events[0].aggregate = Aggregate{"order", "17"};

  EXPECT_EQ(record(update), RecordAnswer::recorded);

  EXPECT_EQ(row(id).status, DeliveryStatus::failed);
  session().run("COMMIT");
  EXPECT_EQ(session().run("SELECT count(*)::text FROM outbox_events WHERE aggregate_id = '17'"),
            "2");
}

TEST_P(PostgresJobs, F134_after_a_lost_answer_to_commit_a_worker_gets_what_it_has_taken) {
  NEEDS_HARNESS();
  const auto ids = plant_many(3);
  const auto request = take_request(2);
  const auto& database = postgres_->database();
  ChaosProxy proxy(database.server().port());
  auto options = database.options();
  options.conninfo = database.server().tcp_conninfo(database.name(), "postgres", proxy.port());
  const auto through_proxy = make_postgres_job_store(options);
  expect_ok(through_proxy->check_schema(soon()));

  proxy.tell("down drop");
  const auto refused = through_proxy->take(request, Deadline::after(seconds(1)));
  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error().disposition, Disposition::in_doubt) << describe(refused.error());
  proxy.tell("both reset");
  proxy.tell("down pass");
  wait_until("SELECT count(*) = 2 FROM outbox_deliveries WHERE status = 'dispatched'");

  const auto again = value_of(through_proxy->take(request, soon()));
  EXPECT_THAT(ids_of(again), ElementsAre(ids[0], ids[1]));
  EXPECT_TRUE(again.more);
  EXPECT_EQ(row(ids[0]).deaths, 1) << "it is one dispatch";
  EXPECT_THAT(value_of(through_proxy->record({{completed(again.tasks[0])}, now()}, soon())),
              ElementsAre(RecordAnswer::recorded));
  EXPECT_THAT(ids_of(value_of(through_proxy->take(request, soon()))), ElementsAre(ids[2]));
}

TEST_P(PostgresJobs, Two_takers_that_want_one_slot_of_a_key_get_it_one_after_the_other) {
  NEEDS_HARNESS();
  NewEvent early;
  early.id = EventId(fresh_uuid());
  early.type = "order.placed";
  value_of(store_->add(std::vector{early}, soon()));
  const auto first = plant(serial("customer-1"));
  const auto late =
      plant(with({serial("customer-1"), [&](NewDelivery& job) { job.event_id = *early.id; }}));
  const auto other = plant();
  const auto request = take_request();
  // Another taker, which began before `late` was there.
  session().run("BEGIN");
  session().run(
      "UPDATE outbox_deliveries SET status = 'dispatched', serial_slot = 0, dispatch_id = "
      "gen_random_uuid(), dispatched_at = now(), delivery_timeout_at = now() WHERE id = $1::uuid",
      {first.value().to_string()});

  std::vector<DeliveryId> taken;
  std::thread taker([&] { taken = ids_of(take(request)); });
  {
    const auto watcher = postgres_->database().open_session();
    while (watcher->run("SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() "
                        "AND application_name = 'postrider' AND wait_event_type = 'Lock'") == "0") {
    }
  }
  session().run("COMMIT");
  taker.join();

  EXPECT_THAT(taken, ElementsAre(other));
  EXPECT_EQ(row(late).status, DeliveryStatus::pending);
}

TEST_P(PostgresJobs,
       A_record_that_loses_a_deadlock_is_repeated_and_its_caller_hears_nothing_of_it) {
  NEEDS_HARNESS();
  plant();
  plant();
  const auto request = take_request();
  const auto batch = take(request);
  ASSERT_THAT(batch.tasks, SizeIs(2));
  const auto [low, high] =
      std::minmax(batch.tasks[0].job.delivery_id, batch.tasks[1].job.delivery_id);
  // As a taker that passed over both rows with an old snapshot; the record finds the ring first.
  session().run("BEGIN");
  session().run("SET LOCAL deadlock_timeout = '60s'");
  const std::string lock = "SELECT id FROM outbox_deliveries WHERE id = $1::uuid FOR UPDATE";
  session().run(lock, {high.value().to_string()});
  RecordRequest ends;
  ends.now = request.now;
  for (const auto& task : batch.tasks)
    ends.updates.push_back(completed(task));
  Result<std::vector<RecordAnswer>> answers = std::vector<RecordAnswer>();
  std::thread recorder([&] { answers = jobs_->record(ends, soon()); });
  {
    const auto watcher = postgres_->database().open_session();
    while (watcher->run("SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() "
                        "AND application_name = 'postrider' AND wait_event_type = 'Lock'") == "0") {
    }
  }
  session().run(lock, {low.value().to_string()});
  session().run("COMMIT");
  recorder.join();

  ASSERT_TRUE(answers.ok()) << describe(answers.error());
  EXPECT_THAT(*answers, Each(RecordAnswer::recorded));
}

TEST_P(PostgresJobs, JT_21_takers_of_a_key_with_a_great_limit_take_turns_and_refuse_nobody) {
  NEEDS_HARNESS();
  constexpr std::size_t jobs = 160;
  constexpr int takers = 4;
  plant_many(jobs, serial("all", 40));
  const auto request = take_request(10);
  const auto until = soon();
  std::atomic<std::size_t> done{0};
  std::atomic<int> refused{0};

  std::vector<std::thread> threads;
  for (int i = 0; i < takers; ++i) {
    threads.emplace_back([&] {
      const auto store = harness_->open_job_store();
      while (done < jobs && !until.passed()) {
        const auto batch = store->take(request, soon());
        if (!batch.ok()) ++refused;
        if (!batch.ok() || batch->tasks.empty()) continue;
        RecordRequest ends;
        ends.now = request.now;
        for (const auto& task : batch->tasks)
          ends.updates.push_back(completed(task));
        if (store->record(ends, soon()).ok()) done += ends.updates.size();
      }
    });
  }
  for (auto& thread : threads)
    thread.join();

  EXPECT_EQ(done.load(), jobs);
  EXPECT_EQ(refused.load(), 0);
}

TEST_P(PostgresJobs, JT_28_no_transaction_is_left_open_by_a_call_that_failed) {
  NEEDS_HARNESS();
  plant();
  const auto request = take_request();
  const auto lock = harness_->lock_database();

  EXPECT_FALSE(jobs_->take(request, Deadline::after(milliseconds(300))).ok());

  EXPECT_EQ(session().run("SELECT count(*) FROM pg_stat_activity WHERE datname = "
                          "current_database() AND application_name = 'postrider' AND state LIKE "
                          "'idle in transaction%'"),
            "0");
}

// Waiting

TEST_P(PostgresJobs, A_job_that_is_written_by_hand_wakes_who_listens_for_its_queue) {
  NEEDS_HARNESS();
  expect_ok(jobs_->await_work({"mail"}, soon()));  // begins to listen
  plant(in_queue("print"));
  plant(with({delayed(std::chrono::hours(24 * 365 * 10))}));
  plant(over_broker());
  const auto begun = std::chrono::steady_clock::now();
  expect_ok(jobs_->await_work({"mail"}, Deadline::after(milliseconds(200))));
  EXPECT_GE(std::chrono::steady_clock::now() - begun, milliseconds(190))
      << "another queue, a delayed job and one for a broker concern nobody here";

  plant();
  expect_ok(jobs_->await_work({"mail"}, soon()));

  EXPECT_LT(std::chrono::steady_clock::now() - begun, seconds(5));
}

TEST_P(PostgresJobs, A_job_that_is_due_again_and_a_queue_that_is_resumed_wake) {
  NEEDS_HARNESS();
  plant();
  const auto task = take_one();
  expect_ok(jobs_->await_work({"mail"}, soon()));
  const auto begun = std::chrono::steady_clock::now();

  record(retried(task, milliseconds(0)));
  expect_ok(jobs_->await_work({"mail"}, soon()));
  pause("mail");
  session().run("UPDATE outbox_queues SET paused_at = NULL, paused_by = NULL");
  expect_ok(jobs_->await_work({"mail"}, soon()));
  pause("mail");
  session().run("DELETE FROM outbox_queues");
  expect_ok(jobs_->await_work({"mail"}, soon()));

  EXPECT_LT(std::chrono::steady_clock::now() - begun, seconds(5));
}

TEST_P(PostgresJobs, A_worker_looks_again_after_silent_writers_were_announced_in_any_queue) {
  NEEDS_HARNESS();
  for (const std::string queue : {"print", "mail"}) {
    const auto listener = harness_->open_job_store();
    const auto deadline = soon();
    expect_ok(listener->await_work({"mail"}, deadline));  // begins to listen
    session().run(
        "SELECT pg_notify('postrider_jobs_' || md5(current_schema() || '.outbox_deliveries'), "
        "unnest(ARRAY['" +
        queue + "', '*']))");

    if (queue == "mail") expect_ok(listener->await_work({"mail"}, deadline));
    expect_ok(listener->await_work({"mail"}, deadline));

    EXPECT_FALSE(deadline.passed()) << queue;
  }
}

TEST_P(PostgresJobs, Deliveries_of_publish_routes_tell_nobody) {
  NEEDS_HARNESS();
  expect_ok(jobs_->await_work({"mail"}, soon()));
  session().run(
      "INSERT INTO outbox_events (type) VALUES ('x'); INSERT INTO outbox_deliveries (id, "
      "event_seq, event_id, slot, route, status, retry_delays, timeout_ms, on_failed, "
      "available_at) SELECT outbox_uuidv7(), seq, id, slot, 'r', 'pending', '[]', 0, 'halt', "
      "now() FROM outbox_events");

  const auto begun = std::chrono::steady_clock::now();
  expect_ok(jobs_->await_work({"mail"}, Deadline::after(milliseconds(200))));

  EXPECT_GE(std::chrono::steady_clock::now() - begun, milliseconds(190));
}

TEST_P(PostgresJobs, Whoever_lost_the_connection_that_listens_looks_again_and_goes_on) {
  NEEDS_HARNESS();
  expect_ok(jobs_->await_work({"mail"}, soon()));
  harness_->lose_connections();
  const auto begun = std::chrono::steady_clock::now();

  expect_ok(jobs_->await_work({"mail"}, soon()));
  plant();
  expect_ok(jobs_->await_work({"mail"}, soon()));

  EXPECT_LT(std::chrono::steady_clock::now() - begun, seconds(5));
}

// Plans

/// Parameters by their names, each with its type and its value.
using NamedArguments = std::map<std::string, std::pair<std::string, std::string>>;

/// Gives the parameters in `text` numbers, and returns the list of their values.
std::string number_parameters(std::string& text, const NamedArguments& named) {
  std::string values;
  int number = 0;
  for (const auto& [name, argument] : named) {
    if (text.find(name) == std::string::npos) continue;
    const auto numbered = "$" + std::to_string(++number) + "::" + argument.first;
    for (auto at = text.find(name); at != std::string::npos; at = text.find(name))
      text.replace(at, name.size(), numbered);
    values.append(values.empty() ? "('" : ", '").append(argument.second).append("'");
  }
  return values.empty() ? values : values + ")";
}

/// The plan of `statement` for these arguments, or for nulls, as a worker's session has it.
std::string plan_of(PostgresSession& session, const std::string& statement,
                    const NamedArguments& by_name = {}, const std::string& how = "EXPLAIN") {
  std::string text;
  for (const auto& row : sql::store_postgres::statements) {
    if (row.name == statement) text = row.text;
  }
  text = store::fill_words(text, store::Dialect::postgres, store::jobs::fetch_words(false));
  auto arguments = number_parameters(text, by_name);
  for (const auto* placeholder : {"{schema}", "{prefix}"}) {
    for (auto at = text.find(placeholder); at != std::string::npos; at = text.find(placeholder))
      text.erase(at, 8);
  }
  session.run("SET plan_cache_mode = force_generic_plan; SET enable_seqscan = off; SET jit = off");
  session.run("PREPARE planned AS " + text);
  if (arguments.empty()) {
    arguments = session.run(
        "SELECT '(' || array_to_string(array_fill('null'::text, "
        "ARRAY[cardinality(parameter_types)]), ', ') || ')' FROM pg_prepared_statements WHERE "
        "name = 'planned'");
  }
  std::string plan;
  for (const auto& line : session.rows(how + " EXECUTE planned " + arguments))
    plan += line + "\n";
  session.run("DEALLOCATE planned");
  return plan;
}

const std::string some_id = "00000000-0000-0000-0000-000000000001";

void expect_rows_are_found_by_id(PostgresSession& session) {
  for (const auto* name : {"jobs_record", "jobs_touch", "jobs_attempt", "jobs_start", "jobs_get"}) {
    const auto plan = plan_of(session, name);
    EXPECT_THAT(plan, HasSubstr("outbox_deliveries_pkey")) << name << "\n" << plan;
    EXPECT_THAT(plan, Not(HasSubstr("outbox_deliveries_running_idx"))) << name << "\n" << plan;
  }
  EXPECT_THAT(plan_of(session, "jobs_running"), HasSubstr("outbox_deliveries_running_idx"));
  EXPECT_THAT(plan_of(session, "jobs_lost"), HasSubstr("outbox_deliveries_running_idx"));
}

/// Jobs by SQL: `count` rows with this status, due time and priority.
void write_jobs(PostgresSession& session, int count, const std::string& status,
                const std::string& available_at, int priority = 0) {
  const bool dispatched = status == "dispatched";
  session.run(
      "WITH e AS (INSERT INTO outbox_events (type) SELECT 'x' FROM generate_series(1, " +
      std::to_string(count) +
      ") RETURNING seq, id, slot) INSERT INTO outbox_deliveries (id, event_seq, event_id, slot, "
      "route, status, retry_delays, timeout_ms, on_failed, available_at, kind, job, queue, "
      "transport, priority, on_worker_death, max_deaths, timeout_limit_ms, finished_at, "
      "dispatch_id, dispatched_at, delivery_timeout_at) SELECT outbox_uuidv7(), seq, id, slot, "
      "'r', '" +
      status + "', '[]', 1000, 'skip', " + available_at + ", 'job', 'send', 'mail', 'database', " +
      std::to_string(priority) + ", 'fail', 2, 1000, " +
      (status == "completed" ? "now()" : "NULL") + ", gen_random_uuid(), now(), " +
      (dispatched ? "now() + interval '1 hour'" : "NULL") + " FROM e");
}

// A plan from a partial index of running rows, which look empty, reads all of them for each row:
// measured, a batch of 100 ends took five times as long.
TEST_P(PostgresJobs, Rows_are_found_by_their_ids_whatever_the_statistics_say) {
  NEEDS_HARNESS();
  const auto own = postgres_->database().open_session();
  expect_rows_are_found_by_id(*own);
  own->run("ANALYZE");
  expect_rows_are_found_by_id(*own);
  write_jobs(*own, 5000, "pending", "now()");
  own->run("ANALYZE");
  expect_rows_are_found_by_id(*own);
  write_jobs(*own, 5000, "dispatched", "now()");
  own->run("ANALYZE");
  expect_rows_are_found_by_id(*own);
}

/// Pages that the statement looked at, from EXPLAIN (ANALYZE, BUFFERS).
int pages_of(const std::string& plan) {
  const auto at = plan.find("shared hit=");
  return at == std::string::npos ? 0 : std::stoi(plan.substr(at + 11));
}

TEST_P(PostgresJobs, A_take_costs_what_it_returns_and_not_what_waits_or_has_ended) {
  NEEDS_HARNESS();
  const auto own = postgres_->database().open_session();
  own->run("INSERT INTO outbox_workers VALUES ('" + some_id +
           "', 'w', 'h', 1, '1', '[]', 'running', now(), now())");
  std::string ten_ids = some_id;
  for (int i = 1; i < 10; ++i)
    ten_ids += "," + fresh_uuid().to_string();
  const auto pages_of_a_take = [&](bool simple) {
    const NamedArguments arguments{{":now", {"timestamptz", "now"}},
                                   {":worker", {"uuid", some_id}},
                                   {":names", {"text[]", "{mail}"}},
                                   {":shares", {"bigint[]", "{10}"}},
                                   {":max_jobs", {"bigint", "10"}},
                                   {":max_bytes", {"bigint", "0"}},
                                   {":ageing_ms", {"bigint", "0"}},
                                   {":dispatch_ids", {"uuid[]", "{" + ten_ids + "}"}},
                                   {":finds_keys", {"bigint", "1"}},
                                   {":finds_priorities", {"bigint", "1"}},
                                   {":lane_names", {"text[]", "{mail}"}},
                                   {":lane_priorities", {"bigint[]", simple ? "{101}" : "{5}"}},
                                   {":lane_times", {"text[]", "{-infinity}"}},
                                   {":lane_ids", {"uuid[]", "{" + some_id + "}"}},
                                   {":ranges", {"bigint[]", "{144}"}},
                                   {":chosen_ids", {"uuid[]", "{}"}},
                                   {":key_queues", {"text[]", "{}"}},
                                   {":key_names", {"text[]", "{}"}},
                                   {":key_limits", {"bigint[]", "{}"}}};
    own->run("BEGIN");
    const auto plan = plan_of(*own, simple ? "jobs_take_simple_postgres" : "jobs_dispatch_postgres",
                              arguments, "EXPLAIN (ANALYZE, BUFFERS)");
    EXPECT_EQ(own->run("SELECT count(*) FROM outbox_deliveries WHERE worker IS NOT NULL"), "10");
    own->run("ROLLBACK");
    return pages_of(plan);
  };
  write_jobs(*own, 100, "pending", "now() - interval '1 s'", 5);
  own->run("VACUUM ANALYZE");
  const int alone = pages_of_a_take(false);

  write_jobs(*own, 2'000, "pending", "now() + interval '1 day'", 5);
  write_jobs(*own, 10'000, "completed", "now()");
  write_jobs(*own, 5'000, "dispatched", "now()", 5);
  own->run("VACUUM ANALYZE");
  EXPECT_LT(pages_of_a_take(true), 2 * alone + 100);

  write_jobs(*own, 10'000, "pending", "now() + interval '1 day'", -5);
  own->run("VACUUM ANALYZE");
  EXPECT_LT(pages_of_a_take(false), 2 * alone + 100);
  EXPECT_LT(pages_of_a_take(true), 2 * alone + 100);
}

/// The rows that a plan of EXPLAIN ANALYZE has compared and dropped.
long dropped_rows_of(const std::string& plan) {
  static const std::regex figure(R"(loops=(\d+)|Rows Removed by (?:Join )?Filter: (\d+))");
  long loops = 0;
  long dropped = 0;
  for (std::sregex_iterator at(plan.begin(), plan.end(), figure), end; at != end; ++at) {
    if ((*at)[1].matched) loops = std::stol((*at)[1]);
    if ((*at)[2].matched) dropped += loops * std::stol((*at)[2]);
  }
  return dropped;
}

// Autovacuum never analyses the small tables, because they hardly change.
TEST_P(PostgresJobs, A_dispatch_compares_no_job_with_all_others) {
  NEEDS_HARNESS();
  const int jobs = 200;
  const auto own = postgres_->database().open_session();
  own->run("INSERT INTO outbox_workers VALUES ('" + some_id +
           "', 'w', 'h', 1, '1', '[]', 'running', now(), now())");
  write_jobs(*own, jobs, "pending", "now() - interval '1 s'");
  own->run("UPDATE outbox_deliveries SET serial_key = event_seq, serial_limit = 1 + event_seq % 2");
  own->run("ANALYZE outbox_events, outbox_deliveries");
  const auto of_jobs = [&](const std::string& column, const std::string& which) {
    return own->run("SELECT array_agg(" + column + ") FROM outbox_deliveries WHERE " + which);
  };
  const NamedArguments arguments{
      {":now", {"timestamptz", "now"}},
      {":worker", {"uuid", some_id}},
      {":names", {"text[]", "{mail}"}},
      {":shares", {"bigint[]", "{1000}"}},
      {":max_jobs", {"bigint", "1000"}},
      {":max_bytes", {"bigint", "0"}},
      {":dispatch_ids", {"uuid[]", of_jobs("id", "true")}},
      {":lane_names", {"text[]", "{mail}"}},
      {":lane_priorities", {"bigint[]", "{0}"}},
      {":lane_times", {"text[]", "{-infinity}"}},
      {":lane_ids", {"uuid[]", "{" + some_id + "}"}},
      {":ranges", {"bigint[]", "{1000}"}},
      {":chosen_ids", {"uuid[]", "{}"}},
      {":key_queues", {"text[]", of_jobs("queue", "serial_limit = 2")}},
      {":key_names", {"text[]", of_jobs("serial_key", "serial_limit = 2")}},
      {":key_limits", {"bigint[]", of_jobs("serial_limit", "serial_limit = 2")}}};

  const auto plan = plan_of(*own, "jobs_dispatch_postgres", arguments, "EXPLAIN ANALYZE");

  EXPECT_EQ(own->run("SELECT count(*) FROM outbox_deliveries WHERE serial_slot = 0"),
            std::to_string(jobs));
  EXPECT_LT(dropped_rows_of(plan), 5 * jobs) << plan;
}

// The store has just used the simple statement when each of these features appears.
TEST_P(PostgresJobs, A_serial_key_applies_from_the_first_take_after_it_appears) {
  NEEDS_HARNESS();
  plant();
  take_one();
  const auto first = plant(serial("a"));
  plant(serial("a"));
  const auto other = plant();

  EXPECT_THAT(ids_of(take()), ElementsAre(first, other));
}

// After a fetch of keys that have one job each, the store takes such jobs in one statement.
TEST_P(PostgresJobs, A_quiet_key_gets_its_turn_after_backlogs_have_appeared) {
  NEEDS_HARNESS();
  plant(serial("first"));
  record(completed(take_one()));
  for (int round = 0; round < 40; ++round) {
    for (const auto* key : {"a", "b", "c", "d"})
      plant(serial(key));
  }
  const auto quiet = plant(serial("quiet"));
  clock_.advance(seconds(1));

  std::vector<DeliveryId> started;
  for (int fetch = 0; fetch < 5; ++fetch) {
    for (const auto& task : take(2).tasks) {
      started.push_back(task.job.delivery_id);
      record(completed(task));
    }
  }

  EXPECT_THAT(started, ::testing::Contains(quiet));
}

TEST_P(PostgresJobs, A_job_behind_a_new_backlog_of_one_key_is_taken_at_once) {
  NEEDS_HARNESS();
  plant(serial("first"));
  record(completed(take_one()));
  const auto busy = plant_many(100, serial("busy"));
  const auto quiet = plant(serial("quiet"));

  EXPECT_THAT(ids_of(take(2)), ElementsAre(busy[0], quiet));
}

TEST_P(PostgresJobs, A_second_priority_applies_from_the_first_take_after_it_appears) {
  NEEDS_HARNESS();
  plant();
  take_one();
  const auto usual = plant();
  const auto urgent = plant();
  session().run("UPDATE outbox_deliveries SET priority = -5 WHERE id = $1::uuid",
                {urgent.value().to_string()});

  EXPECT_THAT(ids_of(take()), ElementsAre(urgent, usual));
}

TEST_P(PostgresJobs, A_take_does_not_read_a_backlog_of_one_key_again) {
  NEEDS_HARNESS();
  write_jobs(session(), 5000, "pending", "'2020-01-01'");
  session().run("UPDATE outbox_deliveries SET serial_key = 'a', serial_limit = 1");
  for (int scans = 0; scans < 4; ++scans)
    record(completed(take_one()));
  // Only a take that reads the whole backlog could find this row.
  session().run(
      "UPDATE outbox_deliveries SET serial_key = NULL, serial_limit = NULL WHERE event_seq = 2500");

  EXPECT_THAT(take().tasks, SizeIs(1));
}

TEST_P(PostgresJobs, A_locked_job_before_a_long_backlog_hides_nothing_behind_it) {
  NEEDS_HARNESS();
  const auto application = postgres_->database().open_session();
  write_jobs(session(), 1, "pending", "'2020-01-01'");
  write_jobs(session(), 10'500, "pending", "'2020-01-02'");
  session().run(
      "UPDATE outbox_deliveries SET serial_key = 'a', serial_limit = 1 WHERE event_seq > 1");
  const auto behind = plant();
  application->run("BEGIN");
  application->run("SELECT FROM outbox_deliveries WHERE event_seq = 1 FOR UPDATE");

  std::vector<DeliveryId> taken;
  for (int fetches = 0; fetches < 4; ++fetches) {
    clock_.advance(std::chrono::seconds(1));
    std::ranges::copy(ids_of(take()), std::back_inserter(taken));
  }

  EXPECT_THAT(taken, ElementsAre(::testing::_, behind));
}

}  // namespace
}  // namespace postrider::testing
