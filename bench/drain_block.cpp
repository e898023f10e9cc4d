// Drains: each run has its own copy of the same database, so that all begin alike.
#include <algorithm>
#include <chrono>
#include <stdexcept>

#include <postrider/store/postgres.hpp>

#include "bench/rewind.hpp"
#include "bench/rounds.hpp"

namespace postrider::bench {
namespace {

constexpr const char* holds_snapshot =
    "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM outbox_partitions";

/// A drain that had to wait for this writer would never end.
constexpr const char* holds_event =
    "BEGIN; INSERT INTO outbox_events (type, payload) VALUES ('late', '{}')";

/// The same events in the table that a poller usually has, without our other indexes.
constexpr const char* poller_table =
    "CREATE TABLE poller_events AS SELECT seq, id, aggregate_type, aggregate_id, type, payload, "
    "content_type, headers, created_at, routed_at FROM outbox_events; "
    "ALTER TABLE poller_events ADD PRIMARY KEY (seq); "
    "CREATE INDEX ON poller_events (seq) WHERE routed_at IS NULL";

}  // namespace

void Run::migrate(const std::string& database, const std::string& prefix) {
  const auto migrated = make_postgres_migrator({postgres_.conninfo(database), {"", prefix}, 64})
                            ->up(std::nullopt, Deadline::after(std::chrono::seconds(60)));
  if (!migrated) throw std::runtime_error(describe(migrated.error()));
}

/// 300-byte payloads of 50,000 aggregates, in transactions of many, and vacuumed.
void Run::fill(const std::string& database, std::int64_t events) {
  constexpr std::int64_t chunk = 50'000;
  migrate(database);
  testing::PostgresSession session(postgres_.conninfo(database));
  session.run("SET postrider.ordering = off");
  for (std::int64_t done = 0; done < events; done += chunk) {
    const auto last = std::min(done + chunk, events);
    session.run(
        "INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload) "
        "SELECT 'account', (n % 50000)::text, 'account.changed', "
        "'{\"text\":\"' || repeat('x', 289) || '\"}' FROM generate_series(" +
        std::to_string(done + 1) + ", " + std::to_string(last) + ") AS n");
  }
  session.run("VACUUM ANALYZE outbox_events");
}

std::string Run::copy_of_backlog() {
  if (backlog_.empty()) {
    const auto database = postgres_.create_database();
    fill(database, sizes_.small);
    backlog_ = database;
  }
  static int copies = 0;
  const auto copy = "bench_copy_" + std::to_string(++copies);
  testing::PostgresSession session(postgres_.conninfo("postgres"));
  session.run("CREATE DATABASE " + copy + " TEMPLATE " + backlog_ + " STRATEGY file_copy");
  session.run("CHECKPOINT");
  return copy;
}

void Run::drop(const std::string& database) {
  postgres_.drop_database(database);
}

Run::Drained Run::drain_in(const std::string& database, std::int64_t events,
                           std::vector<std::string> options) {
  options.insert(options.begin(), {"bench-drain", "--conninfo", postgres_.conninfo(database),
                                   "--events", std::to_string(events)});
  const auto result = run_program(options);
  return {static_cast<double>(events) / result.at("seconds").get<double>(),
          result.value("idle_poll_ms", 0.0)};
}

/// `holder` is what another session says before the drain begins; it stays open until its end.
Run::Drained Run::drain(const std::string& mark, const std::string& holder) {
  const auto copy = copy_of_backlog();
  testing::PostgresSession session(postgres_.conninfo(copy));
  if (!holder.empty()) session.run(holder);
  const auto drained = drain_in(copy, sizes_.small, {"--mark", mark});
  drop(copy);
  return drained;
}

double Run::poller_rate() {
  const auto copy = copy_of_backlog();
  testing::PostgresSession session(postgres_.conninfo(copy));
  for (const auto* sql : {poller_table, "VACUUM ANALYZE poller_events", "CHECKPOINT"})
    session.run(sql);
  const auto drained = drain_in(copy, sizes_.small, {"--poller"});
  drop(copy);
  return drained.rate;
}

void Run::measure_postgres() {
  for (int pair = 0; pair < sizes_.pairs; ++pair) {
    const auto poller = poller_rate();
    for (const std::string mark : {"cursor", "row"}) {
      const auto snapshot = drain(mark, holds_snapshot);
      const auto alone = drain(mark);
      const auto writer = drain(mark, holds_event);
      report({"postgres_drain_" + mark, "events/s", {{poller, alone.rate}}});
      report({"held_snapshot_" + mark, "events/s", {{alone.rate, snapshot.rate}}});
      report({"held_snapshot_idle_" + mark, "ms", {{alone.idle_poll_ms, snapshot.idle_poll_ms}}});
      report({"open_writer_" + mark, "events/s", {{alone.rate, writer.rate}}});
    }
  }
}

/// One round and no copy, because ten million events take 7 GB.
void Run::measure_large_table() {
  const auto database = postgres_.create_database();
  fill(database, sizes_.large);
  testing::PostgresSession session(postgres_.conninfo(database));
  for (const std::string mark : {"cursor", "row"}) {
    session.run(rewind_cursor);
    const auto small = drain(mark);
    const auto large = drain_in(database, sizes_.large, {"--mark", mark});
    report({"large_table_" + mark, "events/s", {{small.rate, large.rate}}});
    report({"large_table_idle_" + mark, "ms", {{small.idle_poll_ms, large.idle_poll_ms}}});
  }
  session.run("CHECKPOINT");
  measure_start(database);
  drop(database);
}

void Run::measure_sqlite() {
  const auto events = std::max<std::int64_t>(sizes_.small / 3, 1);
  const auto rate = [&](std::vector<std::string> options) {
    const testing::TemporaryFolder folder("bench-sqlite");
    options.insert(options.begin(), {"bench-drain", "--sqlite", folder.file("outbox.db"),
                                     "--events", std::to_string(events)});
    return static_cast<double>(events) / run_program(options).at("seconds").get<double>();
  };
  for (int pair = 0; pair < sizes_.pairs; ++pair) {
    const auto poller = rate({"--poller"});
    report({"sqlite_drain", "events/s", {{poller, rate({})}}});
  }
}

}  // namespace postrider::bench
