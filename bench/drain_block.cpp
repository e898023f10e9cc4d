// Drains: each run has its own copy of the same database, so that all begin alike.
#include <algorithm>
#include <chrono>
#include <stdexcept>

#include <postrider/store/postgres.hpp>

#include "bench/rounds.hpp"
#include "servers/rabbitmq_session.hpp"

namespace postrider::bench {
namespace {

constexpr const char* queue = "bench";

double rate(double events, double seconds) {
  return events / seconds;
}

}  // namespace

void Run::migrate(const std::string& database) {
  const auto migrated = make_postgres_migrator({postgres_.conninfo(database), {}, 64})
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

const std::string& Run::backlog_of(std::int64_t events) {
  auto& database = backlogs_[events];
  if (database.empty()) {
    database = postgres_.create_database();
    fill(database, events);
  }
  return database;
}

std::string Run::copy_of(const std::string& database) {
  static int copies = 0;
  const auto copy = "bench_copy_" + std::to_string(++copies);
  testing::PostgresSession session(postgres_.conninfo("postgres"));
  session.run("CREATE DATABASE " + copy + " TEMPLATE " + database + " STRATEGY file_copy");
  session.run("CHECKPOINT");
  return copy;
}

void Run::drop(const std::string& database) {
  postgres_.drop_database(database);
}

Run::Drained Run::drain_in(const std::string& database, std::int64_t events,
                           std::vector<std::string> program) {
  const auto conninfo = postgres_.conninfo(database);
  testing::PostgresSession session(conninfo);
  const auto wal_position = [&] {
    return std::stod(session.run("SELECT pg_current_wal_insert_lsn() - '0/0'"));
  };
  const auto wal_before = wal_position();
  program.insert(program.end(), {"--conninfo", conninfo, "--events", std::to_string(events)});
  const auto result = run_program(program);
  const auto all = static_cast<double>(events);
  Drained drained{rate(all, result.at("seconds")), (wal_position() - wal_before) / all};
  if (program.front() == "bench-bare") return drained;
  drained.tail_rate = rate(all / 10, result.at("tail_seconds"));
  drained.idle_look_ms = result.at("idle_look_ms");
  drained.cpu_us = result.at("cpu_seconds").get<double>() * 1e6 / all;
  most_resident_mib_ =
      std::max(most_resident_mib_, result.at("resident_kib").get<double>() / 1024.0);
  return drained;
}

/// `holder` is what another session says before the drain begins; it stays open until its end.
Run::Drained Run::drain(std::int64_t events, std::vector<std::string> program,
                        const std::string& holder) {
  const auto copy = copy_of(backlog_of(events));
  testing::PostgresSession session(postgres_.conninfo(copy));
  if (!holder.empty()) session.run(holder);
  const auto drained = drain_in(copy, events, std::move(program));
  drop(copy);
  return drained;
}

void Run::measure_delete_mark() {
  Figure speed{"memory_delete", "events/s", {}};
  Figure wal{"wal_bytes_delete", "bytes/event", {}};
  for (int pair = 0; pair < sizes_.pairs; ++pair) {
    const auto bare = drain(sizes_.small, {"bench-bare", "read-and-mark", "--mark", "delete"});
    const auto product = drain(sizes_.small, {"bench-drain", "--mark", "delete"});
    speed.pairs.push_back({bare.rate, product.rate});
    wal.pairs.push_back({bare.wal_bytes, product.wal_bytes});
  }
  report(speed);
  report(wal);
}

void Run::measure_cursor_mark() {
  const std::vector<std::string> relay{"bench-drain", "--mark", "cursor"};
  Figure speed{"memory_cursor", "events/s", {}};
  Figure held{"held_snapshot_cursor", "events/s", {}};
  Figure wal{"wal_bytes_cursor", "bytes/event", {}};
  for (int pair = 0; pair < sizes_.pairs; ++pair) {
    const auto bare = drain(sizes_.large, {"bench-bare", "read-and-mark", "--mark", "none"});
    const auto product = drain(sizes_.large, relay);
    speed.pairs.push_back({bare.rate, product.rate});
    held.pairs.push_back({product.rate, drain(sizes_.large, relay, holds_snapshot).rate});
    wal.pairs.push_back({0, product.wal_bytes});
  }
  for (const auto* figure : {&speed, &held, &wal})
    report(*figure);
}

void Run::measure_memory() {
  Figure small{"memory_small", "events/s", {}};
  Figure large{"memory_large", "events/s", {}};
  Figure growth{"growth", "events/s", {}};
  Figure held{"held_snapshot", "events/s", {}};
  Figure held_tail{"held_snapshot_tail", "events/s", {}};
  Figure idle{"held_snapshot_idle_ms", "ms", {}};
  Figure idle_ratio{"held_snapshot_idle", "ms", {}};
  Figure cpu{"relay_cpu", "µs/event", {}};
  Figure wal{"wal_bytes_row", "bytes/event", {}};
  for (int pair = 0; pair < sizes_.pairs; ++pair) {
    const auto bare_small = drain(sizes_.small, {"bench-bare", "read-and-mark"});
    const auto product_small = drain(sizes_.small, {"bench-drain"});
    const auto bare_large = drain(sizes_.large, {"bench-bare", "read-and-mark"});
    const auto product_large = drain(sizes_.large, {"bench-drain"});
    const auto product_held = drain(sizes_.large, {"bench-drain"}, holds_snapshot);
    small.pairs.push_back({bare_small.rate, product_small.rate});
    large.pairs.push_back({bare_large.rate, product_large.rate});
    cpu.pairs.push_back({0, product_large.cpu_us});
    wal.pairs.push_back({bare_small.wal_bytes, product_small.wal_bytes});
    idle_ratio.pairs.push_back({product_large.idle_look_ms, product_held.idle_look_ms});
    growth.pairs.push_back({product_small.rate, product_large.tail_rate});
    held.pairs.push_back({product_large.rate, product_held.rate});
    held_tail.pairs.push_back({product_large.tail_rate, product_held.tail_rate});
    idle.pairs.push_back({0, product_held.idle_look_ms});
  }
  for (const auto* figure :
       {&small, &large, &growth, &held, &held_tail, &idle, &idle_ratio, &cpu, &wal})
    report(*figure);
}

/// A drain that has to wait for the writer would not end at all.
void Run::measure_held_writer() {
  Figure held{"held_writer", "events/s", {}};
  const auto* writer = "BEGIN; INSERT INTO outbox_events (type, payload) VALUES ('late', '{}')";
  for (int pair = 0; pair < sizes_.pairs; ++pair) {
    const auto alone = drain(sizes_.small, {"bench-drain"});
    const auto beside = drain(sizes_.small, {"bench-drain"}, writer);
    held.pairs.push_back({alone.rate, beside.rate});
  }
  report(held);
}

double Run::bare_publish(std::int64_t events) {
  testing::RabbitmqSession session(rabbitmq_->ports().amqp);
  session.declare_queue(queue, {{"x-queue-type", "quorum"}});
  const auto result =
      run_program({"bench-bare", "publish", "--port", std::to_string(rabbitmq_->ports().amqp),
                   "--queue", queue, "--events", std::to_string(events), "--window", "1000"});
  session.delete_queue(queue);
  return rate(static_cast<double>(events), result.at("seconds"));
}

double Run::drain_to_queue(std::int64_t events) {
  const auto port = rabbitmq_->ports().amqp;
  testing::RabbitmqSession session(port);
  session.declare_queue(queue, {{"x-queue-type", "quorum"}});
  const auto drained =
      drain(events, {"bench-drain", "--amqp-port", std::to_string(port), "--queue", queue});
  session.delete_queue(queue);
  return drained.rate;
}

void Run::measure_rabbitmq(const std::string& figure, std::int64_t events, int pairs) {
  backlog_of(events);  // not between the two sides of a pair
  Figure measured{figure, "events/s", {}};
  for (int pair = 0; pair < pairs; ++pair) {
    const double alone = bare_publish(events);
    measured.pairs.push_back({alone, drain_to_queue(events)});
  }
  report(measured);
}

}  // namespace postrider::bench
