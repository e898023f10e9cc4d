// The ways to find new events: how soon each does, what that costs, and whether it stays so.
#include <stdexcept>

#include <postrider/store/postgres_scaling.hpp>

#include "bench/rounds.hpp"

namespace postrider::bench {

void Run::create_source(const std::string& database, EventSource source) {
  const auto created =
      make_postgres_source_setup({postgres_.conninfo(database), {}, 64})
          ->create(source, {"bench", ""}, Deadline::after(std::chrono::minutes(1)));
  if (!created) throw std::runtime_error(describe(created.error()));
}

/// Not for the whole run: with it every UPDATE logs its row in full.
void Run::with_logical_wal(const std::function<void()>& measure) {
  const auto restart_after = [this](const std::string& sql) {
    testing::PostgresSession(postgres_.conninfo("postgres")).run(sql);
    postgres_.stop_fast();
    postgres_.start();
  };
  restart_after("ALTER SYSTEM SET wal_level = logical");
  measure();
  restart_after("ALTER SYSTEM RESET wal_level");
}

/// A database cannot be dropped while a walsender has not noticed that its client is gone.
void Run::await_free_slots() {
  testing::PostgresSession session(postgres_.conninfo("postgres"));
  (void)ms_until(
      [&] { return session.rows("SELECT 1 FROM pg_replication_slots WHERE active").empty(); });
}

void Run::measure_wal(const std::string& name, const std::string& mark) {
  Figure wal{name, "events/s", {}};
  for (int pair = 0; pair < sizes_.pairs; ++pair) {
    const auto database = postgres_.create_database();
    const auto conninfo = postgres_.conninfo(database);
    migrate(database);
    create_source(database, EventSource::wal);
    fill(database, sizes_.small);
    const auto slot = testing::PostgresSession(conninfo).run("SELECT pubname FROM pg_publication");
    // It confirms nothing, so the relay finds the slot as it was.
    const auto bare = drain_in(database, sizes_.small, {"bench-bare", "read-slot", "--slot", slot});
    await_free_slots();
    const auto product =
        drain_in(database, sizes_.small, {"bench-drain", "--source", "wal", "--mark", mark});
    wal.pairs.push_back({bare.rate, product.rate});
    await_free_slots();
    drop(database);
  }
  report(wal);
}

nlohmann::json Run::trickle(const Trickle& plan) {
  const auto database = postgres_.create_database();
  migrate(database);
  if (plan.source != "adaptive")
    create_source(database, plan.source == "wal" ? EventSource::wal : EventSource::notify);
  testing::PostgresSession holder(postgres_.conninfo(database));
  if (!plan.holder.empty()) holder.run(plan.holder);
  auto result = run_program({"bench-trickle", "--conninfo", postgres_.conninfo(database),
                             "--source", plan.source, "--rate", std::to_string(plan.rate),
                             "--events", std::to_string(plan.rate * plan.writing_ms / 1000),
                             "--idle-ms", std::to_string(plan.idle_ms)});
  await_free_slots();
  drop(database);
  return result;
}

void Run::measure_latency() {
  // Not 100: commits every 10 ms would keep step with polls every 5 ms.
  constexpr std::int64_t commits_per_second = 103;
  std::map<std::string, std::vector<Pair>> latencies;
  Figure idle{"idle_cpu", "% of a core", {}};
  for (int pair = 0; pair < sizes_.pairs; ++pair) {
    const auto bare = trickle({"bare", commits_per_second, sizes_.writer_ms}).at("all");
    for (const std::string source : {"notify", "wal"}) {
      const auto product = trickle({source, commits_per_second, sizes_.writer_ms}).at("all");
      latencies["latency_" + source].push_back({bare.at("median_ms"), product.at("median_ms")});
      latencies["latency_" + source + "_p99"].push_back({bare.at("p99_ms"), product.at("p99_ms")});
    }
    const auto polled =
        trickle({"adaptive", commits_per_second, sizes_.writer_ms, sizes_.writer_ms});
    latencies["latency_adaptive"].push_back({0, polled.at("all").at("median_ms")});
    idle.pairs.push_back({0, polled.at("idle_percent")});
  }
  for (const auto& [name, pairs] : latencies)
    report({name, "ms", pairs});
  report(idle);
}

void Run::measure_steady_state() {
  const auto result = trickle({"adaptive", 2000, sizes_.steady_seconds * 1000, 0, holds_snapshot});
  const auto& first = result.at("first");
  const auto& last = result.at("last");
  report({"steady_rate", "commits/s", {{0, result.at("all").at("rate")}}});
  report({"steady_cpu", "µs/event", {{first.at("cpu_us"), last.at("cpu_us")}}});
  report({"steady_p99", "ms", {{first.at("p99_ms"), last.at("p99_ms")}}});
}

}  // namespace postrider::bench
