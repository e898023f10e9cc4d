// `App` and its test kit on each database, and the housekeeping of the library's `Worker`.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <functional>
#include <latch>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <gmock/gmock.h>
#include <sqlite3.h>

#include <postrider/mariadb.hpp>
#include <postrider/runner/thread.hpp>
#include <postrider/saga/local_publisher.hpp>
#include <postrider/store/sqlite.hpp>
#include <postrider/testing/app.hpp>
#include <postrider/worker.hpp>

#include "store/sql/connection.hpp"
#include "support/patience.hpp"
#include "support/servers/loopback.hpp"
#ifdef APP_TEST_POSTGRES
#include <libpq-fe.h>

#include "stores/postgres_database.hpp"
#endif
#ifdef APP_TEST_MARIADB
#include <mysql.h>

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

void place(App& app, int n) {
  app.transact([n](const Transaction& tx) { add(tx, Placed{n}, {.aggregate = {"order", "a"}}); });
}

/// Adds the route "out", which appends each order's number to the digits of `sent`.
App& sending(App& app, std::atomic<int>& sent) {
  Route route;
  route.name = "out";
  route.events = {"placed"};
  return app.route(route, make_local_publisher([&sent](const Event& event, Deadline) {
                     const int n = decode_payload<Placed>(event.payload)->n;
                     if (sent % 10 != n)
                       sent = sent * 10 + n;  // A change of the routes may repeat an event.
                     return Result<void>();
                   }));
}

void execute(const Transaction& tx, std::string_view sql) {
  static_cast<void>(tx.session().run({sql, sql, {}, {}}).value());
}

Saga<Placed> payment() {
  return saga<Placed>("payment", 1)
      .pivot(step<Placed>("pay")
                 .send([](const Placed& placed) { return Pay{placed.n}; })
                 .ask([](const Placed& placed) { return placed; })
                 .timeout(1s)
                 .retry({}))
      .build();
}

class AppOnSqlite : public ::testing::Test {
 public:
  [[nodiscard]] App open(std::map<std::string, std::string> settings = {},
                         bool relay = true) const {
    settings.insert({{"log.level", "error"}, {"worker.heartbeat", "200ms"}});
    App app({.store = url, .settings = settings, .relay = relay});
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
      mariadb = std::make_unique<MariadbDatabase>();
      url = mariadb->options().url;
      end_sessions = [this] { mariadb->end_sessions(); };
    }
#endif
  }

  std::function<void()> end_sessions;  ///< On PostgreSQL, it owns the database.
#ifdef APP_TEST_MARIADB
  std::unique_ptr<MariadbDatabase> mariadb;
#endif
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

std::vector<int> notes_of(App& app, const std::string& store) {
  std::vector<int> numbers;
  for (const auto& each :
       app.transact(store, [](const Transaction& tx) { return emitted<Noted>(tx); }))
    numbers.push_back(each.n);
  return numbers;
}

const std::map<std::string, std::string> two_stores{{"prefix", "{store}_"},
                                                    {"stores.names", "a,b"}};

TEST_P(AppTest, Jobs_messages_and_sagas_of_many_stores_each_stay_in_their_own) {
  const JobType<Placed> plain{"plain"};
  const auto buy =
      saga<Placed>("buy", 1)
          .pivot(step<Placed>("pay").send([](const Placed& placed) { return Pay{placed.n}; }))
          .build();
  auto app = open(two_stores);
  app.job(note_job, note).message(note).saga(buy);
  app.command([](const Transaction& tx, const Pay& pay) { note(tx, {pay.n}); });
  app.job(plain, [&](const Placed& placed, Attempt& attempt) {
    EXPECT_EQ(attempt.store(), placed.n < 20 ? "a" : "b");
    EXPECT_EQ(app.store(), attempt.store());
    app.transact([&](const Transaction& tx) { note(tx, placed); });
  });
  for (const int base : {10, 20}) {
    app.transact(base == 10 ? "a" : "b", [&](const Transaction& tx) {
      add(tx, Placed{base + 1});
      enqueue(tx, note_job, {base + 2});
      enqueue(tx, plain, {base + 3});
      start_saga(tx, buy, {base + 4});
    });
  }
  const auto running = in_background(app);
  ASSERT_TRUE(
      comes_true([&] { return notes_of(app, "a").size() + notes_of(app, "b").size() >= 8; }));
  EXPECT_THAT(notes_of(app, "a"), UnorderedElementsAre(11, 12, 13, 14));
  EXPECT_THAT(notes_of(app, "b"), UnorderedElementsAre(21, 22, 23, 24));
  EXPECT_TRUE(comes_true([&] { return app.health().ready; }));
  EXPECT_THAT(app.metrics(), HasSubstr("postrider_store_ready{store=\"b\"}"));
}

TEST_F(AppOnSqlite, With_many_stores_a_transaction_names_one_and_the_test_kit_runs_all) {
  auto app = open(two_stores);
  app.job(note_job, note);
  const auto write = [](const Transaction& tx) { enqueue(tx, note_job, {1}); };
  expect_thrown([&] { app.transact(write); }, "Pass the store's name");
  expect_thrown([&] { app.transact("c", write); }, "no store 'c'");
  expect_thrown([&] { app.transact("../a", write); }, "cannot be the name");
  expect_thrown([&] { open().transact("a", write); }, "serves one store");
  app.transact("b", write);
  EXPECT_EQ(run_jobs(app).size(), 1U);
  EXPECT_THAT(notes_of(app, "a"), IsEmpty());
  EXPECT_THAT(notes_of(app, "b"), ElementsAre(1));
  std::atomic<int> sent = 0;
  expect_thrown([&] { sending(app, sent).run(); }, "has a publisher object");
}

TEST_P(AppTest, A_command_that_commits_halfway_does_not_repeat_that_half) {
  auto app = open();
  app.command([](const Transaction& tx, const Pay& pay) {
    note(tx, {pay.n});
    execute(tx, "COMMIT");
    throw std::runtime_error("the second half fails");
  });
  app.transact([](const Transaction& tx) { start_saga(tx, payment(), {1}); });
  EXPECT_EQ(run_jobs(app, {.advance = 1h, .throw_failures = false}).back().status,
            DeliveryStatus::failed);
  EXPECT_EQ(notes_of(app).size(), GetParam() == "postgres" ? 0U : 1U);
}

TEST_P(AppTest, A_handle_that_the_app_lends_writes_to_its_tables) {
  auto app = open({{"prefix", "own_"}});
  const auto use = [&]<class Handle>(Handle* /*type*/) {
    app.message([](Handle* db, const Placed& placed) { note(db, placed); });
    app.transact([](Handle* db) { add(db, Placed{1}); });
  };
  if (GetParam() == "sqlite") use(static_cast<sqlite3*>(nullptr));
#ifdef APP_TEST_POSTGRES
  if (GetParam() == "postgres") use(static_cast<pg_conn*>(nullptr));
#endif
#ifdef APP_TEST_MARIADB
  if (GetParam() == "mariadb") use(static_cast<MYSQL*>(nullptr));
#endif
  run_jobs(app);
  EXPECT_THAT(notes_of(app), ElementsAre(1));
}

TEST_P(AppTest, A_running_relay_feeds_a_new_handler_from_its_first_event) {
  std::atomic<int> sent = 0;
  auto relay = open({{"relay.lease_time", "10m"}, {"relay.lease_renewal", "3m"}});
  const auto relaying = in_background(sending(relay, sent));
  place(relay, 1);
  ASSERT_TRUE(comes_true([&] { return sent == 1; }));
  auto app = open({}, false);
  app.message(note).subscribe();
  place(relay, 2);
  const auto running = in_background(app);
  EXPECT_TRUE(comes_true([&] { return std::ranges::count(notes_of(app), 2) == 1; }));
}

TEST_P(AppTest, An_app_keeps_the_events_of_a_stopped_relay_and_gives_way_to_it) {
  std::atomic<int> sent = 0;
  auto first = open({{"receive.consumer", "sender"}});
  auto relaying = in_background(sending(first, sent));
  place(first, 1);
  ASSERT_TRUE(comes_true([&] { return sent == 1; }));
  relaying = {};

  auto app = open();
  const auto running = in_background(app.message(note));
  place(app, 2);
  place(app, 3);
  ASSERT_TRUE(comes_true([&] { return notes_of(app).size() == 2; }));
  auto second = open({{"receive.consumer", "sender"}});
  const auto relaying_again = in_background(sending(second, sent));
  place(app, 4);
  EXPECT_TRUE(comes_true([&] { return sent == 1234 && notes_of(app).size() == 3; })) << sent;
}

TEST_P(AppTest, An_app_on_an_older_schema_says_what_to_run) {
  std::atomic<int> sent = 0;
  auto sender = open();
  auto app = open();
  app.transact([](const Transaction& tx) {
    execute(tx, "DELETE FROM postrider_schema WHERE abs(number) >= 28");
  });
  expect_thrown([&] { sending(sender, sent).run(); }, "Run `postrider migrate`");
  expect_thrown([&] { app.message(note).subscribe(); }, "Run `postrider migrate`");
  app.migrate();
  place(app, 1);
  EXPECT_EQ(run_jobs(app).size(), 1U);
}

TEST_P(AppTest, An_app_refuses_a_copy_of_a_store) {
  // Only the app that creates the tables records its name, and a server's database comes migrated.
  auto original = open({{"store_name", "acme"}, {"prefix", "own_"}});
  expect_thrown(
      [&] {
        open({{"store_name", "sandbox"}, {"prefix", "own_"}}).message(note).run();
      },
      "same identity as the store acme");
  original.transact([](const Transaction& tx) {
    execute(tx, "UPDATE own_postrider_schema SET awaits_answer = 1 WHERE number = 0");
  });
  expect_thrown([&] { original.message(note).run(); }, "--open-work");
}

TEST_P(AppTest, A_raw_rollback_is_not_taken_for_a_commit) {
  auto app = open();
  const auto start_over = [](const Transaction& tx) {
    note(tx, {1});
    execute(tx, "ROLLBACK");
  };
  expect_thrown([&] { app.transact(start_over); }, "leave COMMIT and ROLLBACK to the app");
}

constexpr const char* book_sql = "INSERT INTO ledger VALUES ('paid')";

/// Registers a handler that sends these statements in its first attempt, and ignores their errors.
template <class Handle, class Send>
void send_carelessly(App& app, const std::vector<const char*>& statements, Send send) {
  app.job(note_job, [&statements, send](Handle* db, Attempt& attempt) {
    if (attempt.number() > 1) return send(db, book_sql);
    for (const std::string_view each : statements) {
      if (each == "throw") throw std::runtime_error("on purpose");
      send(db, each.data());
    }
  });
}

TEST_P(AppTest, A_write_after_a_rollback_does_not_take_effect_twice) {
  auto app = open();
  std::vector<const char*> statements;
  if (GetParam() == "sqlite") {
    send_carelessly<sqlite3>(app, statements, [](sqlite3* db, const char* sql) {
      sqlite3_exec(db, sql, nullptr, nullptr, nullptr);
    });
  }
#ifdef APP_TEST_POSTGRES
  if (GetParam() == "postgres")
    send_carelessly<PGconn>(app, statements,
                            [](PGconn* db, const char* sql) { PQclear(PQexec(db, sql)); });
#endif
#ifdef APP_TEST_MARIADB
  if (GetParam() == "mariadb")
    send_carelessly<MYSQL>(app, statements,
                           [](MYSQL* db, const char* sql) { mysql_query(db, sql); });
#endif
  const auto* const create = "CREATE TABLE ledger (entry varchar(9))";
#ifdef APP_TEST_MARIADB
  if (GetParam() == "mariadb") mariadb->open_session()->run(create);
#endif
  if (GetParam() != "mariadb") app.transact([&](const Transaction& tx) { execute(tx, create); });
  const auto* const write = book_sql;
  // Each has the databases on which its write is committed. The others retry the job.
  const std::vector<std::pair<std::vector<const char*>, std::string_view>> cases{
      {{write, "ROLLBACK"}, ""},
      {{write, "ROLLBACK", "throw"}, ""},
      {{"ROLLBACK", "BEGIN", write}, ""},
      {{"SAVEPOINT own", "ROLLBACK TO own", write, "throw"}, ""},
      {{"ROLLBACK", write}, "postgres"},
      {{"ROLLBACK", write, "throw"}, "postgres"},
      {{"ROLLBACK", "BEGIN", write, "COMMIT", "throw"}, "postgres mariadb"},
      {{"COMMIT", write, "COMMIT"}, "postgres mariadb sqlite"}};
  for (const auto& [given, committing] : cases) {
    statements = given;
    SCOPED_TRACE(::testing::PrintToString(statements));
    enqueue_note(app, 0);
    const auto last = run_jobs(app, {.advance = 1h, .throw_failures = false}).back();
    const bool is_final = committing.find(GetParam()) != std::string_view::npos;
    EXPECT_EQ(last.status, is_final ? DeliveryStatus::failed : DeliveryStatus::completed);
    EXPECT_EQ(last.outcome.code == "partly_committed", is_final);
    const auto booked = app.transact([](const Transaction& tx) {
      const SqlCall read{"read", "SELECT entry FROM ledger", {}, {SqlType::text}};
      const auto rows = tx.session().run(read).value().rows.size();
      execute(tx, "DELETE FROM ledger");
      return rows;
    });
    EXPECT_EQ(booked, 1U);
  }
}

TEST_P(AppTest, A_new_connection_is_set_up_once_and_a_failure_uses_no_attempt) {
  auto app = open();
  app.job(note_job, [](const Transaction& tx, const Placed& placed, Attempt& attempt) {
    execute(tx, "DELETE FROM scratch");
    note(tx, {placed.n * attempt.number()});
  });
  enqueue_note(app, 1);
  enqueue_note(app, 2);
  int calls = 0;
  app.on_connect([&](const Transaction& tx) {
    if (++calls == 1) throw std::runtime_error("not yet");
    execute(tx, "CREATE TEMPORARY TABLE scratch (n integer)");
  });
  run_jobs(app, {.advance = 1min});
  EXPECT_EQ(calls, 2);
  EXPECT_THAT(notes_of(app), UnorderedElementsAre(1, 2));
}

TEST_P(AppTest, A_checkpoint_does_not_outlive_the_rollback_of_its_work) {
  auto app = open();
  app.job(note_job, [&](const Transaction& tx, Attempt& attempt) {
    if (attempt.last_checkpoint().empty()) note(tx, {1});
    EXPECT_TRUE(attempt.checkpoint("1")->current);
    EXPECT_TRUE(attempt.progress(50)->current);
    EXPECT_EQ(attempt.extend(1min).ok(), GetParam() != "sqlite");
    if (attempt.number() == 1) throw RetryableError("later");
    note(tx, {2});
  });
  enqueue_note(app, 0);
  run_jobs(app, {.advance = 1h});
  EXPECT_THAT(notes_of(app), ElementsAre(1, 2));
}

TEST_P(AppOnServer, An_idle_connection_that_cannot_write_is_replaced) {
  auto app = open();
  app.job(note_job, note);
  const auto spoilers =
      GetParam() == "postgres"
          ? std::vector{"SET default_transaction_read_only = on", "SET search_path = nowhere"}
          : std::vector{"SET SESSION TRANSACTION READ ONLY", "USE information_schema"};
  for (const auto* const sql : spoilers) {
    enqueue_note(app, 1);
    app.transact([sql](const Transaction& tx) { execute(tx, sql); });
    EXPECT_EQ(run_jobs(app).at(0).status, DeliveryStatus::completed) << sql;
  }
}

TEST_P(AppOnServer, A_database_that_turns_read_only_uses_no_attempt) {
  auto app = open();
  app.job(note_job, [](const Transaction& tx) {
    if (GetParam() != "postgres") execute(tx, "ROLLBACK");
    execute(tx, "SET TRANSACTION READ ONLY");
    note(tx, {1});
  });
  enqueue_note(app, 1);
  EXPECT_EQ(run_jobs(app).at(0).outcome.code, job_code::database_failed);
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

class AppOnPostgres : public AppTest {};
INSTANTIATE_TEST_SUITE_P(Postgres, AppOnPostgres, ::testing::Values("postgres"), by_database);

TEST_P(AppOnPostgres, A_handler_may_leave_a_result_unread_but_not_a_failed_one) {
  auto app = open();
  app.job(note_job, [](pg_conn* db, const Placed& placed) {
    note(db, placed);
    PQsendQuery(db, placed.n == 1 ? "SELECT 1" : "SELECT 1 / 0");
  });
  enqueue_note(app, 1);
  enqueue_note(app, 2);
  expect_thrown([&] { run_jobs(app); }, "Check each statement");
  EXPECT_THAT(notes_of(app), ElementsAre(1));
}

TEST_P(AppOnPostgres, A_handler_is_retried_if_a_deferred_constraint_refuses_its_commit) {
  auto app = open();
  app.job(note_job, [](pg_conn* db, const Placed& placed) {
    note(db, placed);
    execute(db, "INSERT INTO children VALUES (1)");
  });
  app.transact([](const Transaction& tx) {
    execute(tx, "CREATE TABLE parents (id int PRIMARY KEY)");
    execute(tx, "CREATE TABLE children (parent int REFERENCES parents INITIALLY DEFERRED)");
  });
  enqueue_note(app, 1);
  expect_thrown([&] { run_jobs(app); }, "children_parent_fkey");
  app.transact([](const Transaction& tx) { execute(tx, "INSERT INTO parents VALUES (1)"); });
  EXPECT_EQ(run_jobs(app, {.advance = 1h}).size(), 1U);
  EXPECT_THAT(notes_of(app), ElementsAre(1));
}

TEST_P(AppOnPostgres, A_handler_may_drop_the_prepared_statements) {
  auto app = open();
  app.job(note_job, [](pg_conn* db, const Placed& placed) {
    note(db, placed);
    execute(db, "DEALLOCATE ALL");
  });
  for (const int n : {1, 2, 3})
    enqueue_note(app, n);
  EXPECT_EQ(run_jobs(app).size(), 3U);
  EXPECT_THAT(notes_of(app), ElementsAre(1, 2, 3));
}

TEST_P(AppOnPostgres, A_handler_that_was_interrupted_commits_nothing) {
  auto app = open({{"worker.grace", "1ms"}});
  std::stop_source stop;
  app.job(note_job, [&](pg_conn* db, const Placed& placed) {
    note(db, placed);
    execute(db, "SAVEPOINT own");
    stop.request_stop();
    PQclear(PQexec(db, "SELECT pg_sleep(3600)"));
    PQclear(PQexec(db, "ROLLBACK TO own"));
  });
  enqueue_note(app, 1);
  app.run(stop.get_token());
  EXPECT_THAT(notes_of(app), IsEmpty());
}

TEST_P(AppOnPostgres, A_saga_goes_on_after_its_idle_connection_has_closed) {
  auto app = open();
  const SagaType<int> patient{"patient"};
  int turns = 0;
  app.saga(patient, [&](SagaRun<>& run, int) {
    if (++turns == 1) end_sessions();
    run.transaction("note", [](const Transaction& tx) { note(tx, {1}); });
    if (turns == 1) end_sessions();
    run.pivot();
  });
  app.transact([&](const Transaction& tx) { start_saga(tx, patient, "1", 1); });
  run_jobs(app, {.advance = 1min});
  EXPECT_EQ(turns, 1);
  EXPECT_THAT(notes_of(app), ElementsAre(1));
}

TEST_P(AppOnPostgres, A_write_is_refused_if_a_tenants_tables_hide_the_public_ones) {
  auto app = open();
  auto tenant = open({{"schema", "tenant"}});
  const std::vector<std::function<void(pg_conn*)>> calls{
      [](pg_conn* db) { note(db, {1}); }, [](pg_conn* db) { enqueue(db, note_job, {1}); },
      [](pg_conn* db) { start_saga(db, payment(), {1}); },
      [](pg_conn* db) { set_schedule(db, "often", {"* * * * *"}, note_job, {1}); },
      [](pg_conn* db) { EXPECT_TRUE(delete_schedule(db, "often")); }};
  for (const auto& call : calls) {
    const auto write = [&](pg_conn* db) {
      execute(db, "SET LOCAL search_path = tenant, public");
      call(db);
    };
    expect_thrown([&] { app.transact(write); }, "two sets");
    tenant.transact(write);
  }
  EXPECT_THAT(notes_of(tenant), ElementsAre(1));
}
#endif
#ifdef APP_TEST_MARIADB
INSTANTIATE_TEST_SUITE_P(Mariadb, AppTest, ::testing::Values("mariadb"), by_database);
INSTANTIATE_TEST_SUITE_P(Mariadb, AppOnServer, ::testing::Values("mariadb"), by_database);

class AppOnMariadb : public AppTest {};
INSTANTIATE_TEST_SUITE_P(Mariadb, AppOnMariadb, ::testing::Values("mariadb"), by_database);

TEST_P(AppOnMariadb, An_unread_result_is_the_handlers_error) {
  auto app = open();
  mariadb->open_session()->run("CREATE PROCEDURE one() SELECT 1");
  app.job(note_job, [](MYSQL* db, const Placed& placed, Attempt& attempt) {
    note(db, placed);
    if (attempt.number() > 1) return;
    ASSERT_EQ(mysql_query(db, placed.n == 1 ? "SELECT 1" : "CALL one()"), 0);
    if (placed.n == 2) mysql_free_result(mysql_store_result(db));  // The call's status is left.
  });
  for (const int n : {1, 2}) {
    enqueue_note(app, n);
    expect_thrown([&] { run_jobs(app); }, "read all its results");
    run_jobs(app, {.advance = 1h});
  }
  EXPECT_THAT(notes_of(app), ElementsAre(1, 2));
}

TEST_P(AppOnMariadb, A_handlers_sql_means_the_same_as_on_a_plain_connection) {
  open().transact([](MYSQL* db) {
    execute(db, "UPDATE postrider_schema SET name = name");
    EXPECT_EQ(mysql_affected_rows(db), 0U);
    execute(db,
            "SELECT 1 FROM DUAL WHERE @@time_zone = @@global.time_zone AND @@sql_mode = "
            "@@global.sql_mode");
    EXPECT_EQ(mysql_affected_rows(db), 1U);
  });
}

using MysqlWork = std::function<void(MYSQL*)>;

/// Calls `transact` on two threads with work that ignores its deadlock, and counts the successes.
int survivors_of_deadlock(const std::function<void(const MysqlWork&)>& transact) {
  std::latch both_have_locked(2);
  std::atomic<int> survivors = 0;
  const auto cross = [&](const std::string& first, const std::string& second) {
    const std::string lock = "UPDATE postrider_schema SET name = name WHERE number = ";
    try {
      transact([&](MYSQL* db) {
        mysql_query(db, (lock + first).c_str());
        both_have_locked.arrive_and_wait();
        mysql_query(db, (lock + second).c_str());
      });
      ++survivors;
    } catch (const Exception& failure) {
      EXPECT_EQ(failure.code(), ErrorCode::no_transaction);
    }
  };
  std::jthread other(cross, "1", "2");
  cross("2", "1");
  other.join();
  return survivors;
}

TEST_P(AppOnMariadb, An_ignored_deadlock_is_not_taken_for_a_commit) {
  auto app = open();
  const auto through_app = [&](const MysqlWork& work) {
    app.transact([&](MYSQL* db) {
      work(db);
      note(db, {1});
    });
  };
  EXPECT_EQ(survivors_of_deadlock(through_app), 1);
  for (const bool writes_afterwards : {false, true}) {
    const auto by_hand = [&](const MysqlWork& work) {
      const auto session = mariadb->open_session();
      auto* const db = static_cast<MYSQL*>(session->handle());
      auto own = MariadbTransaction::begin(db).value();
      work(db);
      if (writes_afterwards) note(db, {2});
      own.commit().value();
    };
    EXPECT_EQ(survivors_of_deadlock(by_hand), 1);
  }
  EXPECT_THAT(notes_of(app), ElementsAre(1, 2));
}
#endif

TEST_F(AppOnSqlite, An_older_replica_routes_the_events_of_a_newer_one) {
  auto newer = open();
  newer.message(note).message([](const Transaction& tx, const Pay& pay) { note(tx, {pay.n}); });
  newer.transact([](sqlite3* db) {
    add(db, Placed{1});
    add(db, Pay{2});
  });
  auto older = open({{"relay.unrouted", "discard"}});
  expect_thrown([&] { run_jobs(older.message(note)); }, "has no handler");
  run_jobs(newer, {.advance = 1h});
  EXPECT_THAT(notes_of(newer), UnorderedElementsAre(1, 2));
}

TEST_F(AppOnSqlite, The_job_of_a_forgotten_type_becomes_a_dead_letter_that_halts_its_aggregate) {
  open().message(note).message("pay", note).transact([](sqlite3* db) {
    add_all(db, std::vector<Pay>{{1}, {2}}, {.aggregate = {"order", "a"}});
  });
  auto app = open();
  place(app.message(note), 3);
  expect_thrown([&] { run_jobs(app); }, "has no handler");
  app.transact([](sqlite3* db) { execute(db, "DELETE FROM outbox_stored_routes"); });
  open().message(note).subscribe();
  const auto runs = run_jobs(app, {.advance = 1h, .throw_failures = false});
  ASSERT_THAT(runs, ::testing::SizeIs(1));
  EXPECT_EQ(runs.at(0).outcome.code, "handler_retired");
  EXPECT_EQ(runs.at(0).status, DeliveryStatus::failed);
  EXPECT_THAT(notes_of(app), ::testing::SizeIs(0));
}

TEST_F(AppOnSqlite, An_unnamed_app_may_change_its_types) {
  open().message("shipped", note).subscribe();
  auto next = open();
  place(next.message(note), 1);
  run_jobs(next);
  EXPECT_THAT(notes_of(next), ElementsAre(1));
}

TEST_F(AppOnSqlite, A_new_name_takes_over_the_queue_and_the_receipts) {
  {
    auto unnamed = open();
    place(unnamed.message("placed", [](sqlite3*, const Event&) { return JobOutcome::snooze(1h); }),
          1);
    run_jobs(unnamed);
  }
  App named({.store = url}, "billing");
  Event seen;
  named.message([&](const Transaction& tx, const Placed& placed, const Event& event) {
    note(tx, placed);
    seen = event;
  });
  place(named, 2);
  run_jobs(named, {.advance = 1h});
  EXPECT_THAT(notes_of(named), ElementsAre(1, 2));
  EXPECT_FALSE(named.transact([&](sqlite3* db) { return claim(db, "app.message", seen); }));

  App second({.store = url}, "stock");
  second.message(note).subscribe();
  EXPECT_EQ(second.routes().at(0).name, "app.stock.message");
  expect_thrown(
      [&] { App({.store = url, .replaces_unnamed = true}, "mail").message(note).subscribe(); },
      "'billing' has already");
  EXPECT_THAT(run_jobs(open().message(note)), IsEmpty()) << "an old replica repeats nothing";
}

TEST_F(AppOnSqlite, Another_program_says_whether_it_replaces_the_unnamed_app) {
  open().message(note).transact([](sqlite3* db) {
    execute(db, "UPDATE outbox_stored_routes SET routes = replace(routes, 'app_test', 'other')");
  });
  const auto route_of = [](App app) {
    app.message(note).subscribe();
    return app.routes().at(0).name;
  };
  expect_thrown([&] { route_of(open()); }, "Pass a name");
  expect_thrown([&] { route_of(App({.store = url}, "a")); }, "replaces_unnamed");
  EXPECT_EQ(route_of(App({.store = url, .replaces_unnamed = false}, "a")), "app.a.message");
  EXPECT_EQ(route_of(open({{"receive.consumer", "b"}})), "app.b.message");
  EXPECT_EQ(route_of(App({.store = url, .replaces_unnamed = true}, "c")), "app.message");
  EXPECT_EQ(route_of(App({.store = url}, "c")), "app.message");
  expect_thrown(
      [&] {
        App({url, {{"receive.consumer", "e"}}}, "d").run();
      },
      "receive.consumer is 'e'");
}

TEST_F(AppOnSqlite, A_name_from_the_configuration_does_not_say_whose_successor_an_app_is) {
  open().message(note).subscribe();
  const auto route_of = [&](std::map<std::string, std::string> settings) {
    auto app = open(std::move(settings));
    app.message(note).subscribe();
    return app.routes().at(0).name;
  };
  expect_thrown([&] { route_of({{"receive.consumer", "a"}}); }, "receive.replaces_unnamed");
  EXPECT_EQ(route_of({{"receive.consumer", "a"}, {"receive.replaces_unnamed", "false"}}),
            "app.a.message");
  EXPECT_EQ(route_of({{"receive.consumer", "b"}, {"receive.replaces_unnamed", "true"}}),
            "app.message");
  EXPECT_EQ(route_of({{"receive.consumer", "b"}}), "app.message");
}

TEST_F(AppOnSqlite, A_renamed_app_shares_its_work_with_replicas_of_its_first_name) {
  auto old = open({{"receive.consumer", "billing"}});
  place(old.message(note), 1);
  App renamed({url, {{"receive.renamed_from", "billing"}}}, "invoices");
  place(renamed.message(note), 2);
  EXPECT_EQ(run_jobs(renamed).size(), 2U);
  place(renamed, 3);
  EXPECT_EQ(run_jobs(old).size(), 1U);
  EXPECT_THAT(run_jobs(renamed), IsEmpty());
  EXPECT_THAT(notes_of(old), ElementsAre(1, 2, 3));
}

TEST_F(AppOnSqlite, It_warns_of_a_typed_subscriber_that_asks_for_other_types) {
  std::atomic<int> warnings = 0;
  std::stop_source stop;
  App app({.store = url, .log = [&](Severity, std::string_view line) {
             if (line.find("subscriber_types_differ") != std::string_view::npos) ++warnings;
             if (line.find("app_started") != std::string_view::npos) stop.request_stop();
           }});
  app.on<Placed>("plain", note);
  app.on<Placed>("named", note, {.events = {std::string(event_name<Placed>())}});
  app.on<Placed>("wide", note, {.events = {"*"}}).migrate();
  app.run(stop.get_token());
  EXPECT_EQ(warnings, 1);
}

TEST_F(AppOnSqlite, It_warns_if_a_rename_keeps_it_from_registering_a_subscriber) {
  open().on<Placed>("old", note).migrate();
  auto renaming = open();
  const auto running = in_background(renaming.on<Placed>("new", note, {.renamed_from = "old"}));
  place(renaming, 1);
  ASSERT_TRUE(comes_true([&] { return !notes_of(renaming).empty(); }));
  std::vector<std::string> lines;
  App both(
      {.store = url, .log = [&](Severity, std::string_view line) { lines.emplace_back(line); }});
  both.on<Placed>("new", note).on<Placed>("old", note).migrate();
  EXPECT_THAT(lines, ElementsAre(HasSubstr("subscriber_not_registered")));
}

TEST_F(AppOnSqlite, A_job_that_is_enqueued_by_name_gets_the_single_attempt_of_its_definition) {
  auto app = open();
  std::atomic<int> runs = 0;
  const JobType<Placed> once{"note", {.queue = "notes", .max_attempts = 1}};
  const auto running = in_background(app.job(once, [&](const Placed& /*order*/) {
    ++runs;
    throw std::runtime_error("the bank has not answered");
  }));
  const JobType<Placed> by_name{"note", {.queue = "notes"}};
  const auto id = app.transact([&](const Transaction& tx) { return enqueue(tx, by_name, {1}).id; });
  ASSERT_TRUE(comes_true([&] {
    return app.transact([&](const Transaction& tx) { return get_job(tx, id).value().status; }) ==
           DeliveryStatus::failed;
  }));
  EXPECT_EQ(runs, 1);
}

TEST_F(AppOnSqlite, A_named_app_does_not_replace_an_unnamed_one_in_its_own_process) {
  auto unnamed = open();
  unnamed.message(note).subscribe();
  App named({.store = url}, "billing");
  place(named.message(note), 1);
  EXPECT_EQ(run_jobs(named).size() + run_jobs(unnamed).size(), 2U);
}

TEST_F(AppOnSqlite, A_completion_gives_its_first_result_and_is_retried_if_dropped) {
  auto app = open();
  std::jthread elsewhere;
  app.job(note_job, [&](const Placed& placed, const Completion& done) {
    if (placed.n == 1) return;
    if (placed.n == 2) throw RetryableError("thrown");
    elsewhere = std::jthread([&placed, done] {
      if (placed.n == 3) done(std::make_exception_ptr(RetryableError("passed")));
      done(JobOutcome::fail("given"));
    });
  });
  std::vector<std::string> codes;
  for (const int n : {1, 2, 3, 4}) {
    enqueue_note(app, n);
    codes.push_back(run_jobs(app, {.throw_failures = false}).at(0).outcome.code);
  }
  EXPECT_THAT(codes, ElementsAre("completion_dropped", "thrown", "passed", "given"));
}

TEST_F(AppOnSqlite, Destroying_an_app_ends_its_run_and_releases_an_unfinished_completion) {
  std::optional<App> app = open({{"worker.grace", "1ms"}, {"worker.hard_grace", "100ms"}});
  std::optional<Completion> kept;
  std::atomic<Attempt*> attempt = nullptr;
  app->job(note_job, [&](Attempt& given, const Completion& done) {
    kept = done;
    attempt = &given;
  });
  const auto id = enqueue_note(*app, 1);
  const auto running = in_background(*app);
  ASSERT_TRUE(comes_true([&] { return attempt != nullptr; }));
  app.reset();
  EXPECT_FALSE(attempt.load()->is_current().value());
  (*kept)();
  const auto job = open().transact([&](sqlite3* db) { return *get_job(db, id); });
  EXPECT_EQ(job.status, DeliveryStatus::pending);
  EXPECT_EQ(job.attempts, 0);
}

TEST_F(AppOnSqlite, A_payload_may_have_64_MiB) {
  auto app = open();
  const auto write = [&](std::size_t bytes) {
    NewEvent event;
    event.type = "large";
    event.payload.resize(bytes, '1');
    app.transact([&](sqlite3* db) { add(db, event); });
  };
  write(2U << 20U);
  expect_thrown([&] { write((64U << 20U) + 1); }, "the payload");
}

TEST_F(AppOnSqlite, A_destination_that_is_down_delays_no_handler_of_another_app) {
  auto relay = open({{"relay.batch", "1"}});
  auto app = open({}, false);
  app.message(note);
  for (int n = 0; n < 10; ++n)
    place(app, n);
  Route route;
  route.name = "down";
  route.destination = "file:" + folder.file("missing/out.jsonl");
  const auto relaying = in_background(relay.route(route));
  const auto running = in_background(app);
  EXPECT_TRUE(comes_true([&] { return notes_of(app).size() == 10; }));
}

TEST_P(AppTest, Two_consumers_each_get_every_message) {
  auto billing = open({{"receive.consumer", "billing"}});
  auto stock = open({{"receive.consumer", "stock"}}, false);
  stock.message(note).subscribe();
  place(billing.message(note), 1);
  EXPECT_EQ(run_jobs(billing).size(), 1U);
  EXPECT_EQ(run_jobs(stock).size(), 1U);
  EXPECT_THAT(notes_of(stock), ElementsAre(1, 1));
}

TEST_F(AppOnSqlite, A_question_is_answered_for_a_command_that_never_ran) {
  auto app = open();
  Route lossy;
  lossy.name = "lossy";
  lossy.events = {"pay"};
  app.route(lossy, make_local_publisher([](const Event&, Deadline) { return Result<void>(); }));
  const auto running = in_background(app.saga(payment()).answers<Placed>());
  app.transact([](sqlite3* db) { start_saga(db, payment(), {1}); });
  const auto is_barred = [](const Transaction& tx) {
    const SqlCall barred{"barred", "SELECT 1 FROM saga_barrier WHERE code = 'never_ran'", {}, {}};
    return !tx.session().run(barred)->rows.empty();
  };
  EXPECT_TRUE(comes_true([&] { return app.transact(is_barred); }));
}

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
