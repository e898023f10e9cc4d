#include "bench/rounds.hpp"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <iostream>
#include <stdexcept>
#include <thread>
#include <utility>

#include "bench/machine.hpp"
#include "support/servers/child_process.hpp"

namespace postrider::bench {
namespace {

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
      postgres_(server_settings()) {}

void Run::say(const std::string& line) const {
  std::cerr << line << std::endl;
}

nlohmann::json Run::run_program(const std::vector<std::string>& arguments, int slowness) {
  auto all = arguments;
  all.front() = programs_ + "/" + all.front();
  const auto output = folder_.file("output");
  std::ofstream(output, std::ios::trunc).close();
  testing::ChildProcess program(all, {{"PATH", "/usr/bin:/bin"}}, output);
  const std::chrono::seconds timeout(60 + sizes_.large / 15'000 +
                                     sizes_.pairs * (10 + sizes_.small / 10'000));
  const int code = program.wait(timeout * slowness);
  if (code != 0) {
    std::ifstream file(output);
    const std::string said((std::istreambuf_iterator<char>(file)), {});
    throw std::runtime_error(arguments.front() + (code < 0 ? " hung or crashed: " : " failed: ") +
                             said);
  }
  return read_result(output, arguments.front());
}

void Run::report(const Figure& figure) {
  auto& json = results_["figures"][figure.name];
  json["unit"] = figure.unit;
  for (const auto& pair : figure.pairs)
    json["pairs"].push_back({pair.baseline, pair.product});
}

void Run::report_pairs(const std::string& unit, const nlohmann::json& pairs_by_name) {
  for (const auto& [name, pairs] : pairs_by_name.items()) {
    Figure figure{name, unit, {}};
    for (const auto& pair : pairs)
      figure.pairs.push_back({pair.at(0), pair.at(1)});
    report(figure);
  }
}

void Run::attempt(const std::string& name, const std::function<void()>& measurement) {
  try {
    measurement();
  } catch (const std::exception& failure) {
    say(name + " FAILED: " + failure.what());
    results_["failed"].push_back(name);
  }
}

std::vector<Run::Block> Run::blocks() {
  // The large table is last, because the disk is still busy for a while after it.
  return {{"writer", &Run::measure_writer},       {"postgres", &Run::measure_postgres},
          {"replay", &Run::measure_replay},       {"takeover", &Run::measure_takeovers},
          {"sagas", &Run::measure_sagas},         {"receive", &Run::measure_receive},
          {"sqlite", &Run::measure_sqlite},       {"mysql", &Run::measure_mysql},
          {"quiet", &Run::measure_quiet},         {"destinations", &Run::measure_publishers},
          {"bystander", &Run::measure_bystander}, {"large_table", &Run::measure_large_table}};
}

std::vector<std::string> Run::block_names() {
  std::vector<std::string> names;
  for (const auto& block : blocks())
    names.push_back(block.name);
  return names;
}

bool Run::measure(const std::function<void(const nlohmann::ordered_json&)>& keep) {
  results_ = {{"version", POSTRIDER_VERSION},
              {"cpu", cpu_model()},
              {"cores", sysconf(_SC_NPROCESSORS_ONLN)},
              {"events_small", sizes_.small},
              {"events_large", sizes_.large},
              {"pairs", sizes_.pairs},
              {"failed", nlohmann::ordered_json::array()},
              {"blocks", nlohmann::ordered_json::array()},
              {"figures", nlohmann::ordered_json::object()}};
  const auto& only = sizes_.only;
  for (const auto& block : blocks()) {
    if (!only.empty() && std::ranges::count(only, block.name) == 0) continue;
    say("block " + block.name);
    attempt(block.name, [&] {
      auto facts = probe_machine(folder_.path(), postgres_.conninfo("postgres"));
      facts["name"] = block.name;
      const auto begun = std::chrono::steady_clock::now();
      (this->*block.measure)();
      facts["seconds"] =
          std::chrono::duration<double>(std::chrono::steady_clock::now() - begun).count();
      say("  " + facts.dump());
      results_["blocks"].push_back(std::move(facts));
    });
    keep(results_);
  }
  return results_["failed"].empty();
}

}  // namespace postrider::bench
