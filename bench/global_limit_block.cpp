// JT-21: what a global limit costs that equals the workers' capacity. The case is that of
// riverqueue/river#1145, four workers of ten slots and a limit of 40, with jobs that are 25 times
// shorter than its 5 s, so that a slow hand-over of a slot weighs more.
#include <filesystem>
#include <memory>
#include <stdexcept>

#include <sqlite3.h>

#include <postrider/store/sqlite.hpp>

#include "bench/job_rows.hpp"
#include "bench/rounds.hpp"

namespace postrider::bench {
namespace {

/// One job in so many is run; the others are the backlog that a take must not step over.
constexpr std::int64_t backlog_factor = 40;

std::string set_limit(bool limited) {
  return limited ? "UPDATE outbox_deliveries SET serial_key = 'all', serial_limit = 40"
                 : "UPDATE outbox_deliveries SET serial_key = NULL";
}

void execute_in_sqlite(const std::string& file, const std::string& sql) {
  sqlite3* opened = nullptr;
  sqlite3_open(file.c_str(), &opened);
  const std::shared_ptr<sqlite3> database(opened, sqlite3_close);
  if (sqlite3_exec(opened, sql.c_str(), nullptr, nullptr, nullptr) != SQLITE_OK) {
    throw std::runtime_error(sqlite3_errmsg(opened));
  }
}

void plant_sqlite_jobs(const std::string& file, std::int64_t jobs) {
  const auto migrated = make_sqlite_migrator({file, {}, true})
                            ->up(std::nullopt, Deadline::after(std::chrono::seconds(60)));
  if (!migrated) throw std::runtime_error(describe(migrated.error()));
  execute_in_sqlite(
      file, "WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers LIMIT " +
                std::to_string(jobs) +
                ") INSERT INTO outbox_events (type, payload) "
                "SELECT 'account.changed', printf('%300d', n) FROM numbers");
  execute_in_sqlite(file, insert_sqlite_jobs);
}

}  // namespace

double Run::complete_lasting_jobs(const std::string& conninfo) {
  const auto jobs = sizes_.jobs / backlog_factor + 1;
  const double seconds = run_program({"bench-jobs", "throughput", "--conninfo", conninfo, "--jobs",
                                      std::to_string(jobs), "--workers", "4", "--concurrency", "10",
                                      "--mean-ms", "200"})
                             .at("seconds");
  return static_cast<double>(jobs) / seconds;
}

void Run::measure_global_limit() {
  const auto database = postgres_.create_database();
  plant_jobs(database, sizes_.jobs);
  const auto on_postgres = [&](bool limited) {
    const auto copy = copy_of(database);
    testing::PostgresSession(postgres_.conninfo(copy)).run(set_limit(limited));
    testing::PostgresSession(postgres_.conninfo(copy)).run("VACUUM ANALYZE outbox_deliveries");
    const auto rate = complete_lasting_jobs(postgres_.conninfo(copy));
    drop(copy);
    return rate;
  };
  const auto file = folder_.file("jobs.db");
  plant_sqlite_jobs(file, sizes_.jobs);
  const auto on_sqlite = [&](bool limited) {
    const testing::TemporaryFolder folder("bench-jobs");
    const auto copy = folder.file("jobs.db");
    std::filesystem::copy_file(file, copy);
    execute_in_sqlite(copy, set_limit(limited));
    return complete_lasting_jobs("sqlite:" + copy);
  };

  Figure postgres{"global_limit_postgres", "jobs/s", {}};
  Figure sqlite{"global_limit_sqlite", "jobs/s", {}};
  for (int pair = 0; pair < sizes_.pairs; ++pair) {
    postgres.pairs.push_back({on_postgres(false), on_postgres(true)});
    sqlite.pairs.push_back({on_sqlite(false), on_sqlite(true)});
  }
  report(postgres);
  report(sqlite);
  drop(database);
}

}  // namespace postrider::bench
