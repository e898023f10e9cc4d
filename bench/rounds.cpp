#include "bench/rounds.hpp"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <stdexcept>
#include <thread>
#include <utility>

#include "bench/machine.hpp"
#include "servers/child_process.hpp"

namespace postrider::bench {
namespace {

constexpr std::chrono::minutes patience{15};

/// Sized as a small production server, so that no checkpoint falls into a run; fsync stays on. Old
/// segments of the log are kept for reuse, as those of a server that has run for an hour are.
std::vector<std::string> server_settings() {
  return {"shared_buffers=1GB", "max_wal_size=16GB", "min_wal_size=4GB", "checkpoint_timeout=30min",
          "fsync=on"};
}

nlohmann::json read_result(const std::string& file, const std::string& program) {
  std::ifstream output(file);
  std::string line;
  std::string last;
  while (std::getline(output, line)) {
    if (!line.empty()) last = line;
  }
  auto result = nlohmann::json::parse(last, nullptr, false);
  if (!result.is_object()) throw std::runtime_error(program + " printed no result: " + last);
  return result;
}

}  // namespace

double ms_until(const std::function<bool()>& holds) {
  const auto begun = std::chrono::steady_clock::now();
  for (const auto deadline = Deadline::after(std::chrono::minutes(1)); !holds();) {
    if (deadline.passed()) throw std::runtime_error("waited for a minute in vain");
    std::this_thread::sleep_for(milliseconds(1));
  }
  return std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - begun)
      .count();
}

Run::Run(Sizes sizes, std::string programs)
    : sizes_(std::move(sizes)),
      programs_(std::move(programs)),
      folder_("bench"),
      postgres_(server_settings()) {
  std::filesystem::create_directory(folder_.file("rabbitmq"));
  rabbitmq_ = testing::start_rabbitmq(folder_.file("rabbitmq"));
}

Run::~Run() = default;

void Run::say(const std::string& line) const {
  std::cerr << line << std::endl;
}

nlohmann::json Run::run_program(const std::vector<std::string>& arguments) {
  auto all = arguments;
  all.front() = programs_ + "/" + all.front();
  const auto output = folder_.file("output");
  std::ofstream(output, std::ios::trunc).close();
  testing::ChildProcess program(all, {{"PATH", "/usr/bin:/bin"}}, output);
  const int code = program.wait(patience + std::chrono::seconds(sizes_.steady_seconds));
  if (code != 0) {
    std::ifstream file(output);
    const std::string said((std::istreambuf_iterator<char>(file)), {});
    throw std::runtime_error(arguments.front() + " failed: " + said);
  }
  return read_result(output, arguments.front());
}

void Run::report(const Figure& figure) {
  auto json = to_json(figure);
  if (isatty(STDERR_FILENO) != 0) std::cerr << table_line(json) << std::flush;
  results_["figures"].push_back(std::move(json));
}

void Run::report_pairs(const std::string& unit, const nlohmann::json& pairs_by_name) {
  for (const auto& [name, pairs] : pairs_by_name.items()) {
    Figure figure{name, unit, {}};
    for (const auto& pair : pairs)
      figure.pairs.push_back({pair.at(0), pair.at(1)});
    report(figure);
  }
}

void Run::block(const std::string& name, const std::function<void()>& measure) {
  const auto& only = sizes_.only;
  if (!only.empty() && std::find(only.begin(), only.end(), name) == only.end()) return;
  say("block " + name);
  nlohmann::ordered_json block = {{"name", name}};
  const auto probe = [&] { return probe_machine(folder_.path(), postgres_.conninfo("postgres")); };
  block["start"] = probe();
  const auto begun = std::chrono::steady_clock::now();
  measure();
  block["seconds"] =
      std::chrono::duration<double>(std::chrono::steady_clock::now() - begun).count();
  block["end"] = probe();
  results_["blocks"].push_back(std::move(block));
  keep_(results_);
}

nlohmann::ordered_json Run::measure(const Keep& keep) {
  keep_ = keep;
  results_ = {{"cores", sysconf(_SC_NPROCESSORS_ONLN)},
              {"events_small", sizes_.small},
              {"events_large", sizes_.large},
              {"events_backlog", sizes_.backlog},
              {"steady_seconds", sizes_.steady_seconds},
              {"jobs", sizes_.jobs},
              {"pairs", sizes_.pairs},
              {"blocks", nlohmann::ordered_json::array()},
              {"figures", nlohmann::ordered_json::array()}};
  block("writer", [this] { measure_writer(); });
  block("jobs", [this] { measure_jobs(); });
  block("global_limit", [this] { measure_global_limit(); });
  block("sagas", [this] { measure_sagas(); });
  block("publishers", [this] { measure_publishers(); });
  block("held_writer", [this] { measure_held_writer(); });
  block("rabbitmq_small",
        [this] { measure_rabbitmq("rabbitmq_small", sizes_.small, sizes_.pairs); });
  block("memory", [this] { measure_memory(); });
  block("rabbitmq_large",
        [this] { measure_rabbitmq("rabbitmq_large", sizes_.large, sizes_.large_broker_pairs); });
  block("delete_mark", [this] { measure_delete_mark(); });
  block("cursor_mark", [this] { measure_cursor_mark(); });
  block("sources", [this] {
    with_logical_wal([this] {
      measure_latency();
      measure_wal("wal", "row");
      measure_wal("wal_cursor", "cursor");
    });
  });
  block("steady_state", [this] { measure_steady_state(); });
  block("takeover", [this] {
    measure_takeover("takeover_killed", SIGKILL);
    measure_takeover("takeover_silent", SIGSTOP);
  });
  block("outage", [this] { measure_outage(); });
  block("replay", [this] { measure_replay(); });
  block("backlog", [this] { measure_backlog(); });
  block("mysql", [this] { measure_mysql(); });
  if (most_resident_mib_ > 0) report({"resident_mib", "MiB", {{0, most_resident_mib_}}});
  keep_(results_);
  return std::move(results_);
}

}  // namespace postrider::bench
