#pragma once
/// \file
/// One run of `make bench`: its sizes, its servers, and the programs that it starts.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include <postrider/event_source.hpp>

#include "bench/figures.hpp"
#include "servers/postgres_server.hpp"
#include "servers/rabbitmq_server.hpp"

namespace postrider::bench {

/// How much is measured.
struct Sizes {
  std::int64_t small = 200'000;
  std::int64_t large = 1'000'000;
  int pairs = 5;
  int large_broker_pairs = 5;  ///< they take longest
  int writer_ms = 3000;
  std::int64_t jobs = 20'000;
  std::int64_t latency_jobs = 250;  ///< at 50 a second
  std::int64_t backlog = 1'000'000;
  std::int64_t steady_seconds = 30;
  std::vector<std::string> only;  ///< blocks; empty: all
};

/// What `Sizes::only` may name, in the order in which they run.
[[nodiscard]] inline std::vector<std::string> block_names() {
  return {"writer",      "jobs",           "global_limit", "sagas",          "publishers",
          "held_writer", "rabbitmq_small", "memory",       "rabbitmq_large", "delete_mark",
          "cursor_mark", "sources",        "steady_state", "takeover",       "outage",
          "replay",      "backlog",        "mysql"};
}

inline constexpr const char* holds_snapshot =
    "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM outbox_partitions";

/// Polls until `holds`, and returns how long that took. Throws after a minute.
[[nodiscard]] double ms_until(const std::function<bool()>& holds);

class Run {
 public:
  /// `programs` is the folder of bench-drain and the others.
  Run(Sizes sizes, std::string programs);
  ~Run();

  /// What is given the result file's content.
  using Keep = std::function<void(const nlohmann::ordered_json&)>;

  /// Measures everything and returns the result file's content. `keep` gets it after each block,
  /// too: a run is long, and one that is cut off has still measured something.
  [[nodiscard]] nlohmann::ordered_json measure(const Keep& keep);

 private:
  struct Drained {
    double rate = 0;
    double wal_bytes = 0;  ///< per event
    double cpu_us = 0;     ///< per event; from here on only of a relay
    double tail_rate = 0;
    double idle_look_ms = 0;
  };
  struct Trickle {
    std::string source;
    std::int64_t rate = 0;
    std::int64_t writing_ms = 0;
    std::int64_t idle_ms = 0;
    std::string holder = {};  ///< SQL of a session that stays open meanwhile
  };

  void block(const std::string& name, const std::function<void()>& measure);
  /// Starts a program and reads the JSON line that it prints. Throws when it fails.
  nlohmann::json run_program(const std::vector<std::string>& arguments);
  void report(const Figure& figure);
  void report_pairs(const std::string& unit, const nlohmann::json& pairs_by_name);
  void say(const std::string& line) const;

  // drain_block.cpp
  void migrate(const std::string& database);
  void fill(const std::string& database, std::int64_t events);
  const std::string& backlog_of(std::int64_t events);
  [[nodiscard]] std::string copy_of(const std::string& database);
  void drop(const std::string& database);
  Drained drain_in(const std::string& database, std::int64_t events,
                   std::vector<std::string> program);
  Drained drain(std::int64_t events, std::vector<std::string> program,
                const std::string& holder = {});
  double bare_publish(std::int64_t events);
  double drain_to_queue(std::int64_t events);
  void measure_memory();
  void measure_delete_mark();
  void measure_cursor_mark();
  void measure_held_writer();
  void measure_rabbitmq(const std::string& figure, std::int64_t events, int pairs);
  // sources_block.cpp
  void create_source(const std::string& database, EventSource source);
  void with_logical_wal(const std::function<void()>& measure);
  void await_free_slots();
  nlohmann::json trickle(const Trickle& plan);
  void measure_wal(const std::string& name, const std::string& mark);
  void measure_latency();
  void measure_steady_state();
  // daemon_block.cpp
  [[nodiscard]] std::string url_of(const std::string& database) const;
  void measure_takeover(const std::string& name, int signal);
  void measure_start(const std::string& database, const std::string& state);
  void measure_outage();
  void measure_replay();
  void measure_backlog();
  // mysql_block.cpp
  void measure_mysql();
  // publishers_block.cpp
  void measure_publishers();
  // writer_block.cpp
  void measure_writer();
  // sagas_block.cpp
  void measure_sagas();
  // jobs_block.cpp
  void plant_jobs(const std::string& database, std::int64_t jobs);
  double complete_jobs(const std::string& source, std::vector<std::string> program);
  void measure_job_rate(const std::string& source, const std::string& workers);
  void measure_job_limit(const std::string& source, const std::string& figure,
                         const std::vector<std::string>& changes);
  void measure_job_latency();
  void measure_jobs();
  // global_limit_block.cpp
  double complete_lasting_jobs(const std::string& conninfo);
  void measure_global_limit();

  const Sizes sizes_;
  const std::string programs_;
  testing::TemporaryFolder folder_;
  testing::PostgresServer postgres_;
  std::unique_ptr<testing::Rabbitmq> rabbitmq_;
  std::map<std::int64_t, std::string> backlogs_;  ///< by size; copied for each run
  double most_resident_mib_ = 0;
  nlohmann::ordered_json results_;
  Keep keep_;
};

}  // namespace postrider::bench
