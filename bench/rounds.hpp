#pragma once
/// \file
/// One run of `make bench`: its sizes, its PostgreSQL server, and the programs that it starts.

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "support/servers/postgres_server.hpp"
#include "values/event_source.hpp"

namespace postrider::bench {

/// How much is measured.
struct Sizes {
  std::int64_t small = 150'000;
  std::int64_t large = 1'000'000;
  std::int64_t sagas = 500;
  int sample_ms = 1250;  ///< per pair, for each way of writing and each latency
  int kills = 10;        ///< per pair; the slowest takeover counts
  int pairs = 3;
  std::vector<std::string> only;          ///< blocks; empty: all
  std::vector<std::string> destinations;  ///< empty: all
};

/// Two measurements that were made one after the other.
struct Pair {
  double baseline = 0;  ///< zero for a figure that has none
  double product = 0;
};

/// One row of the results. scripts/bench-report has its description and its goal.
struct Figure {
  std::string name;
  std::string unit;
  std::vector<Pair> pairs;
};

/// Polls until `holds`, and returns how long that took. Throws after a minute.
[[nodiscard]] double ms_until(const std::function<bool()>& holds);

class Run {
 public:
  /// `programs` is the folder of bench-drain and the others.
  Run(Sizes sizes, std::string programs);

  /// What `Sizes::only` may name, in the order in which they run.
  [[nodiscard]] static std::vector<std::string> block_names();

  /// Measures the selected blocks, and calls `keep` with the results so far after each of them.
  /// Returns false if anything failed; a failure does not stop the other measurements.
  [[nodiscard]] bool measure(const std::function<void(const nlohmann::ordered_json&)>& keep);

 private:
  struct Block {
    std::string name;
    void (Run::*measure)();
  };
  struct Drained {
    double rate = 0;
    double idle_poll_ms = 0;
  };

  static std::vector<Block> blocks();
  /// Records what `measurement` throws as a failure of `name`.
  void attempt(const std::string& name, const std::function<void()>& measurement);
  /// Starts a program and reads the JSON line that it prints. Throws when it fails. `slowness`
  /// multiplies its timeout.
  nlohmann::json run_program(const std::vector<std::string>& arguments, int slowness = 1);
  /// Adds the pairs to those that were already reported under this name.
  void report(const Figure& figure);
  void report_pairs(const std::string& unit, const nlohmann::json& pairs_by_name);
  void say(const std::string& line) const;

  // drain_block.cpp
  void migrate(const std::string& database, const std::string& prefix = {});
  void fill(const std::string& database, std::int64_t events);
  [[nodiscard]] std::string copy_of_backlog();
  void drop(const std::string& database);
  Drained drain_in(const std::string& database, std::int64_t events,
                   std::vector<std::string> options);
  Drained drain(const std::string& mark, const std::string& holder = {});
  double poller_rate();
  void measure_postgres();
  void measure_large_table();
  void measure_sqlite();
  // daemon_block.cpp
  [[nodiscard]] std::string url_of(const std::string& database) const;
  [[nodiscard]] double ms_until_takeover(int signal, milliseconds after_renewal);
  void measure_takeovers();
  void measure_start(const std::string& database);
  void measure_replay();
  // mysql_block.cpp
  void measure_mysql();
  void measure_quiet();
  // Each of these has a file of its own.
  void measure_bystander();
  void measure_publishers();
  void measure_receive();
  void measure_sagas();
  void measure_writer();

  const Sizes sizes_;
  const std::string programs_;
  testing::TemporaryFolder folder_;
  testing::PostgresServer postgres_;
  std::string backlog_;  ///< a database with `Sizes::small` events, which each drain copies
  nlohmann::ordered_json results_;
};

}  // namespace postrider::bench
