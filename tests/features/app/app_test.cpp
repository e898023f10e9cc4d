// `App` and its test kit on each database, and the housekeeping of the library's `Worker`.
#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <gmock/gmock.h>

#include <postrider/runner/thread.hpp>
#include <postrider/saga/local_publisher.hpp>
#include <postrider/store/sqlite.hpp>
#include <postrider/testing/app.hpp>
#include <postrider/worker.hpp>

#include "support/patience.hpp"
#include "support/servers/loopback.hpp"
#ifdef APP_TEST_POSTGRES
#include "stores/postgres_database.hpp"
#endif
#ifdef APP_TEST_MARIADB
#include "stores/mariadb_database.hpp"
#endif

namespace postrider::testing {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::ThrowsMessage;
using ::testing::UnorderedElementsAre;

struct Placed {
  int n = 0;
};
POSTRIDER_EVENT(Placed, "placed", n)
struct Noted {
  int n = 0;
};
POSTRIDER_EVENT(Noted, "noted", n)
struct Pay {
  int n = 0;
};
POSTRIDER_EVENT(Pay, "pay", n)

const JobType<Placed> note_job{"note", {.queue = "notes", .retry_delays = {1h}}};

void note(const Transaction& tx, const Placed& placed) {
  add(tx, Noted{placed.n});
}

std::vector<int> notes_of(App& app) {
  std::vector<int> numbers;
  for (const auto& each : emitted<Noted>(app))
    numbers.push_back(each.n);
  return numbers;
}

JobId enqueue_note(App& app, int n) {
  return app.transact([n](const Transaction& tx) { return enqueue(tx, note_job, {n}).id; });
}

void make_schedules_due(App& app) {
  const SqlCall rewind{"rewind",
                       "UPDATE outbox_job_schedules SET next_at = :at, decided_until = :at",
                       {{":at", Timestamp(system_clock().wall() - 2min)}},
                       {}};
  app.transact([&](const Transaction& tx) { return tx.session().run(rewind); });
}

std::jthread in_background(App& app) {
  return std::jthread([&app](const std::stop_token& stop) { app.run(stop); });
}

void expect_thrown(const std::function<void()>& call, const std::string& words) {
  EXPECT_THAT(call, ThrowsMessage<Exception>(HasSubstr(words)));
}

class AppOnSqlite : public ::testing::Test {
 public:
  [[nodiscard]] App open() const {
    App app({.store = url, .settings = {{"log.level", "error"}, {"worker.heartbeat", "200ms"}}});
    app.migrate();
    return app;
  }

  TemporaryFolder folder{"app"};
  std::string url = "sqlite:" + folder.file("app.db");
};

class AppTest : public AppOnSqlite, public ::testing::WithParamInterface<std::string> {
 public:
  void SetUp() override {
#ifdef APP_TEST_POSTGRES
    if (GetParam() == "postgres") {
      POSTRIDER_NEEDS_POSTGRES();
      const auto database = std::make_shared<PostgresDatabase>();
      url = "postgresql://postgres@127.0.0.1:" + std::to_string(database->server().port()) + "/" +
            database->name();
      end_sessions = [database] { database->end_sessions(); };
    }
#endif
#ifdef APP_TEST_MARIADB
    if (GetParam() == "mariadb") {
      POSTRIDER_NEEDS_MARIADB();
      const auto database = std::make_shared<MariadbDatabase>();
      url = database->options().url;
      end_sessions = [database] { database->end_sessions(); };
    }
#endif
  }

  std::function<void()> end_sessions;  ///< It owns the database.
};

class AppOnServer : public AppTest {};

TEST_P(AppTest, A_handler_takes_effect_once_through_an_exception_and_a_lost_result) {
  auto app = open();
  Event seen;
  app.job(note_job,
          [&](const Transaction& tx, Placed placed, const Event& event, Attempt& attempt) {
            seen = event;
            note(tx, placed);
            if (attempt.number() == 1) throw std::runtime_error("the printer is jammed");
          });
  enqueue_note(app, 7);
  expect_thrown([&] { run_jobs(app); }, "the printer is jammed");
  EXPECT_THAT(notes_of(app), IsEmpty());
  EXPECT_THAT(run_jobs(app, {.advance = 30min}), IsEmpty());
  EXPECT_EQ(run_jobs(app, {.advance = 30min}).at(0).status, DeliveryStatus::completed);

  const auto write_receipt = [&](const Transaction& tx) { return claim(tx, "note", seen); };
  EXPECT_FALSE(app.transact(write_receipt));

  // A crash between the commit and the result leaves a job that has its receipt.
  enqueue_note(app, 8);
  run_jobs(app, {.throw_failures = false});
  EXPECT_TRUE(app.transact(write_receipt));
  EXPECT_EQ(run_jobs(app, {.advance = 1h}).at(0).status, DeliveryStatus::completed);
  EXPECT_THAT(notes_of(app), ElementsAre(7));
  EXPECT_EQ(enqueued(app, note_job).at(0).n, 7);
}

TEST_P(AppTest, One_call_runs_jobs_messages_sagas_and_routes) {
  const auto noting = [](int sign) {
    return [sign](const SagaTransaction& tx, const Placed& placed) {
      note(tx, {sign * 100 * placed.n});
      return StepAnswer<>(Succeeded{});
    };
  };
  const auto buy =
      saga<Placed>("buy", 1)
          .then(step<Placed>("hold").local(noting(1)).local_undo(noting(-1)))
          .pivot(step<Placed>("pay").send([](const Placed& placed) { return Pay{placed.n}; }))
          .build();
  std::atomic<int> sent = 0;
  Route route;
  route.name = "out";
  route.events = {"noted"};
  auto app = open();
  app.job(note_job, note).message(note).saga(buy);
  app.command([](const Transaction&, const Pay&) { return StepAnswer<>(Refused{"declined"}); });
  app.route(route, make_local_publisher([&](const Event&, Deadline) {
              ++sent;
              return Result<void>();
            }));
  EXPECT_FALSE(app.health().ready);
  auto running = in_background(app);
  app.transact([&](const Transaction& tx) {
    add(tx, Placed{1});
    enqueue(tx, note_job, {2});
    start_saga(tx, buy, {3});
  });
  ASSERT_TRUE(comes_true([&] { return sent >= 4 && app.health().ready; }));
  EXPECT_THAT(notes_of(app), UnorderedElementsAre(1, 2, 300, -300));
  EXPECT_THAT(app.metrics(), HasSubstr("route=\"out\""));
  running = {};
  EXPECT_FALSE(app.health().ready);
  expect_thrown([&] { app.run(); }, "has been started");
}

TEST_P(AppOnServer, A_lost_connection_uses_no_attempt) {
  auto app = open();
  std::vector<int> attempts;
  app.job(note_job, [&](const Transaction& tx, const Placed& placed, Attempt& attempt) {
    attempts.push_back(attempt.number());
    if (attempts.size() > 1) return note(tx, placed);
    end_sessions();
    throw std::runtime_error("a driver's own exception");
  });
  enqueue_note(app, 1);
  end_sessions();  // The idle connection is replaced before the handler begins.
  EXPECT_EQ(run_jobs(app, {.advance = 1min}).size(), 2U);
  EXPECT_THAT(attempts, ElementsAre(1, 1));
  EXPECT_THAT(notes_of(app), ElementsAre(1));
}

const auto by_database = [](const auto& each) { return each.param; };
INSTANTIATE_TEST_SUITE_P(Sqlite, AppTest, ::testing::Values("sqlite"), by_database);
GTEST_ALLOW_UNINSTANTIATED_PARAMETERIZED_TEST(AppOnServer);
#ifdef APP_TEST_POSTGRES
INSTANTIATE_TEST_SUITE_P(Postgres, AppTest, ::testing::Values("postgres"), by_database);
INSTANTIATE_TEST_SUITE_P(Postgres, AppOnServer, ::testing::Values("postgres"), by_database);
#endif
#ifdef APP_TEST_MARIADB
INSTANTIATE_TEST_SUITE_P(Mariadb, AppTest, ::testing::Values("mariadb"), by_database);
INSTANTIATE_TEST_SUITE_P(Mariadb, AppOnServer, ::testing::Values("mariadb"), by_database);
#endif

TEST_F(AppOnSqlite, A_message_that_waits_for_its_retry_delays_only_its_aggregate) {
  auto app = open();
  bool is_busy = true;
  app.message([&](const Transaction& tx, const Placed& placed, const Event& event) {
    note(tx, placed);
    return is_busy && event.aggregate_version == 1 ? JobOutcome::retry_in(1h, "busy")
                                                   : JobOutcome::done();
  });
  app.transact([](sqlite3* db) {
    add(db, Placed{1}, {.aggregate = {"order", "a"}, .version = 1});
    add(db, Placed{2}, {.aggregate = {"order", "a"}});
    add(db, Placed{3}, {.aggregate = {"order", "b"}});
  });
  run_jobs(app);
  is_busy = false;
  run_jobs(app, {.advance = 1h});
  EXPECT_THAT(notes_of(app), ElementsAre(3, 1, 2));
}

TEST_F(AppOnSqlite, Two_apps_in_one_process_share_nothing) {
  auto first = open();
  std::string log;
  App second({.store = "sqlite:" + folder.file("other.db"),
              .log = [&](Severity, std::string_view line) { log += line; }});
  second.migrate();
  auto first_runs = in_background(first.job(note_job, note));
  auto second_runs = in_background(second.job(note_job, note));
  enqueue_note(first, 1);
  ASSERT_TRUE(comes_true([&] { return notes_of(first) == std::vector{1}; }));
  first_runs = {};
  EXPECT_THAT(first.metrics(), HasSubstr("job_name=\"note\""));
  EXPECT_THAT(second.metrics(), ::testing::Not(HasSubstr("job_name=\"note\"")));
  enqueue_note(second, 2);
  ASSERT_TRUE(comes_true([&] { return notes_of(second) == std::vector{2}; }));
  second_runs = {};
  EXPECT_THAT(log, HasSubstr("other.db"));
  EXPECT_THAT(log, ::testing::Not(HasSubstr("app.db")));
}

TEST_F(AppOnSqlite, A_declared_schedule_fires_and_its_queue_is_served) {
  auto app = open();
  const auto running = in_background(
      app.job(note_job, note)
          .schedule(scheduled_job("often", {"* * * * *"}, note_job, {5}, {.queue = "other"})));
  ASSERT_TRUE(comes_true([&] { return app.health().ready; }));
  make_schedules_due(app);
  ASSERT_TRUE(comes_true([&] { return !notes_of(app).empty(); }));
  EXPECT_EQ(notes_of(app).at(0), 5);
}

TEST_F(AppOnSqlite, What_a_stopped_app_without_a_relay_has_left_is_done_by_the_next) {
  auto next = open();
  App first({.store = url,
             .settings = {{"worker.grace", "1ms"}, {"log.level", "error"}},
             .relay = false});
  std::stop_source stop;
  first.message(note).job(note_job, [&](Attempt& attempt) {
    stop.request_stop();
    EXPECT_TRUE(comes_true([&] { return attempt.stop_requested(); }));
    return JobOutcome::cancelled();
  });
  first.transact([](sqlite3* db) { add(db, Placed{1}); });
  enqueue_note(first, 2);
  first.run(stop.get_token());
  EXPECT_THAT(first.routes().at(0).events, ElementsAre("placed"));
  EXPECT_THAT(notes_of(first), IsEmpty());
  run_jobs(next.message(note).job(note_job, note));
  EXPECT_THAT(notes_of(next), UnorderedElementsAre(1, 2));
}

TEST_F(AppOnSqlite, Each_mistake_says_what_to_do) {
  const auto file = folder.write("wrong.toml", "[worker]\nconcurrency = 0\n");
  expect_thrown([&] { App(load_config(file)).run(); }, "wrong.toml:2");
  expect_thrown([] { App(AppOptions()).run(); }, "Set AppOptions::store");
  expect_thrown(
      [&] {
        App({url, {{"worker.concurency", "2"}}}).run();
      },
      "Did you mean worker.concurrency?");
  expect_thrown([&] { App({.store = url}).run(); }, "migrate");
  expect_thrown([&] { open().message([](pg_conn*, const Placed&) {}); }, "another database");
  expect_thrown([&] { open().message(note).message(note); }, "two handlers");
  expect_thrown([&] { open().job(note_job, note).job(note_job, note).run(); }, "two handlers");
  expect_thrown([&] { open().route({}).run(); }, "name");
}

TEST_F(AppOnSqlite, Run_jobs_reports_a_missing_handler_and_an_endless_loop) {
  auto app = open();
  app.job(note_job, [](sqlite3* db, const Placed& placed) { enqueue(db, note_job, placed); });
  app.transact([](sqlite3* db) { enqueue(db, JobType<>("unknown", {.queue = "notes"})); });
  expect_thrown([&] { run_jobs(app); }, "'unknown' has no handler");
  enqueue_note(app, 1);
  expect_thrown([&] { run_jobs(app, {.max_runs = 3}); }, "do not end");
}

TEST_F(AppOnSqlite, A_bare_worker_recovers_a_crashed_job_and_fires_schedules) {
  auto app = open();
  app.transact([](sqlite3* db) {
    enqueue(db, note_job, {1}, {.retry_delays = {1ms}});
    set_schedule(db, "often", {"* * * * *"}, note_job, {2});
  });
  make_schedules_due(app);
  const auto stores = [&] { return make_sqlite_job_store({folder.file("app.db"), {}}); };
  const WorkerId crashed(IdGenerator(system_clock(), *system_random()).next());
  const auto deadline = Deadline::after(1min);
  ASSERT_TRUE(stores()->heartbeat({{crashed, "crashed", "elsewhere", 1, "0", {"notes"}}, {}, {}},
                                  deadline));
  ASSERT_EQ(stores()->take({crashed, {{"notes", 1}}, 1, {}, {}}, deadline)->tasks.size(), 1U);

  std::atomic<int> seen = 0;
  Handlers handlers;
  handlers.bind(note_job, [&](const Placed& placed) { seen |= placed.n; });
  Worker worker(stores, std::bind_front(make_thread_runner, handlers, 2U),
                {.queues = {{"notes"}}, .heartbeat = 100ms, .dead_after = 2s});
  const std::jthread running([&] { EXPECT_TRUE(worker.run()); });
  EXPECT_TRUE(comes_true([&] { return seen == 3; })) << seen;
  worker.request_stop();
}

}  // namespace
}  // namespace postrider::testing
