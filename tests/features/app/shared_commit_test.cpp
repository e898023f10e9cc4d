// On SQLite, the handlers of waiting jobs share a commit, and none of them harms another.

#include <sqlite3.h>

#include <atomic>
#include <chrono>
#include <memory>
#include <set>
#include <stdexcept>
#include <string>
#include <thread>

#include <gmock/gmock.h>

#include <postrider/app.hpp>

#include "support/patience.hpp"
#include "support/servers/loopback.hpp"

namespace postrider::testing::shared_commit {
namespace {

using namespace std::chrono_literals;

struct Numbered {
  int n = 0;
};
POSTRIDER_STRUCT(Numbered, n)

const JobType<Numbered> quick_job{"quick", {.retry_delays = {1h}}};

void execute(sqlite3* db, const std::string& sql) {
  if (sqlite3_exec(db, sql.c_str(), nullptr, nullptr, nullptr) != SQLITE_OK)
    throw std::runtime_error(sqlite3_errmsg(db));
}

void write_effect(sqlite3* tx, int n) {
  execute(tx, "INSERT INTO effects VALUES (" + std::to_string(n) + ")");
}

int count(sqlite3* db, const std::string& rows) {
  sqlite3_stmt* query = nullptr;
  sqlite3_prepare_v2(db, ("SELECT count(*) FROM " + rows).c_str(), -1, &query, nullptr);
  const int found = sqlite3_step(query) == SQLITE_ROW ? sqlite3_column_int(query, 0) : -1;
  sqlite3_finalize(query);
  return found;
}

class SharedCommit : public ::testing::Test {
 public:
  SharedCommit() {
    app.migrate();
    app.transact([](sqlite3* tx) {
      execute(tx,
              "CREATE TABLE effects (n); CREATE TABLE parents (id INTEGER PRIMARY KEY); "
              "CREATE TABLE children (parent REFERENCES parents DEFERRABLE INITIALLY DEFERRED)");
    });
    sqlite3* raw = nullptr;
    sqlite3_open(folder.file("app.db").c_str(), &raw);
    sqlite3_busy_timeout(raw, 60'000);
    reader.reset(raw, sqlite3_close);
  }

  void enqueue_all(const JobType<Numbered>& job, int jobs) {
    app.transact([&](const Transaction& tx) {
      for (int n = 0; n < jobs; ++n)
        static_cast<void>(enqueue(tx, job, {n}));
    });
  }
  void run_first_attempts() {
    const std::jthread running([this](const std::stop_token& stop) { app.run(stop); });
    ASSERT_TRUE(comes_true([this] {
      return committed(
                 "outbox_deliveries WHERE status = 'dispatched' OR "
                 "(status = 'pending' AND attempts = 0)") == 0;
    }));
  }
  [[nodiscard]] int committed(const std::string& rows) const { return count(reader.get(), rows); }

  TemporaryFolder folder{"postrider-shared-"};
  App app{{.store = "sqlite:" + folder.file("app.db"), .settings = {{"log.level", "error"}}}};
  std::shared_ptr<sqlite3> reader;
};

TEST_F(SharedCommit, Waiting_handlers_share_commits_and_each_has_its_own_outcome) {
  std::set<unsigned> transactions;
  int calls = 0;
  app.job(quick_job, [&](sqlite3* tx, Numbered job) {
    unsigned version = 0;
    sqlite3_file_control(tx, "main", SQLITE_FCNTL_DATA_VERSION, &version);
    transactions.insert(version);
    ++calls;
    write_effect(tx, job.n);
    const int kind = job.n % 25;
    if (kind == 3) throw std::runtime_error("the printer is jammed");
    if (kind == 7) return JobOutcome::fail("no_paper");
    if (kind == 11) execute(tx, "INSERT INTO children VALUES (1)");
    if (kind == 15) execute(tx, "ROLLBACK");
    if (kind == 19) execute(tx, "ROLLBACK; BEGIN; INSERT INTO effects VALUES (-1)");
    if (kind == 23) execute(tx, "COMMIT");
    return JobOutcome::done();
  });
  enqueue_all(quick_job, 100);

  run_first_attempts();

  EXPECT_LT(std::ssize(transactions), calls - 20);
  EXPECT_EQ(committed("outbox_deliveries WHERE status = 'completed'"), 76);
  EXPECT_EQ(committed("outbox_deliveries WHERE status = 'pending' AND attempts = 1"), 16);
  EXPECT_EQ(committed("outbox_deliveries WHERE failure_detail LIKE '%FOREIGN KEY%'"), 4);
  EXPECT_EQ(committed("outbox_deliveries WHERE failure_code = 'no_paper'"), 4);
  EXPECT_EQ(committed("outbox_deliveries WHERE failure_code = 'partly_committed'"), 4);
  EXPECT_EQ(committed("effects"), 80);
  EXPECT_EQ(
      committed("(SELECT DISTINCT n FROM effects WHERE n % 25 NOT IN (-1, 3, 7, 11, 15, 19))"), 80);
  EXPECT_EQ(committed("inbox_receipts"), 80);
}

TEST_F(SharedCommit, A_slow_handler_keeps_no_finished_work_from_its_commit) {
  const JobType<Numbered> slow_job{"slow"};
  std::atomic<int> uncommitted = 0;
  app.job(quick_job, [](sqlite3* tx, Numbered job) { write_effect(tx, job.n); });
  app.job(slow_job, [&](sqlite3* tx, Numbered) {
    uncommitted += count(tx, "effects") - committed("effects");
    std::this_thread::sleep_for(30ms);
  });
  for (int round = 0; round < 5; ++round) {
    enqueue_all(quick_job, 4);
    enqueue_all(slow_job, 1);
  }

  const std::jthread running([this](const std::stop_token& stop) { app.run(stop); });
  const auto is_done = [](sqlite3* tx) { return count(tx, "inbox_receipts") == 25; };
  ASSERT_TRUE(comes_true([&] { return app.transact(is_done); }));

  EXPECT_EQ(uncommitted, 0);
}

TEST_F(SharedCommit, Only_the_handler_that_hangs_times_out) {
  const JobType<Numbered> timed_job{"timed", {.retry_delays = {1h}, .timeout = 2s}};
  app.job(timed_job, [](sqlite3* tx, Numbered job, const std::stop_token& stop) {
    write_effect(tx, job.n);
    if (job.n != 17) return;
    // By then the app has rolled the transaction back.
    ASSERT_TRUE(comes_true([&] { return stop.stop_requested() && sqlite3_get_autocommit(tx); }));
  });
  enqueue_all(timed_job, 25);

  run_first_attempts();

  EXPECT_EQ(committed("outbox_deliveries WHERE status = 'completed'"), 24);
  EXPECT_EQ(committed("effects"), 24);
  EXPECT_EQ(committed("effects WHERE n = 17"), 0);
}

}  // namespace
}  // namespace postrider::testing::shared_commit
