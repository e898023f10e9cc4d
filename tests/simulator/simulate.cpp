// postrider-simulate: a sweep over seeds, or the time line of one.
#include <sysexits.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>

#include "base/allocator.hpp"
#include "simulator/simulator.hpp"

namespace postrider::simulation {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::uint64_t seeds_per_progress = 200;

struct SimulateOptions {
  std::uint64_t seeds = 2000;
  std::uint64_t first_seed = 1;
  std::optional<std::uint64_t> seed;  ///< this one only, with its time line
  std::string world;
  std::string mutant;
  bool json = false;
};

// A failed assertion of the core ends the process, and would take the seed with it.
std::array<char, 64> last_words;  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)

void say_last_words(int /*signal*/) {
  std::ignore = ::write(STDERR_FILENO, last_words.data(), std::strlen(last_words.data()));
}

int show_seed(std::uint64_t seed, const SimulateOptions& options) {
  const auto runs = explain(seed, options.mutant, options.world);
  const auto& violation = runs.front().violation;
  auto replay = fmt::format("postrider-simulate --seed {}", seed);
  if (!options.world.empty()) replay += " --world " + options.world;
  if (!options.mutant.empty()) replay += " --mutant " + options.mutant;
  Json json{{"seed", seed}, {"violation", nullptr}};
  std::string text;
  for (const auto& run : runs) {
    json["runs"].push_back(
        {{"world", run.world}, {"time_line", run.time_line}, {"tape", run.tape}});
    text += fmt::format("World: {}\n{}\n\n", run.world, fmt::join(run.time_line, "\n"));
  }
  auto verdict = fmt::format("Seed {} breaks no guarantee.", seed);
  if (violation) {
    json["violation"] = {{"guarantee", violation->guarantee}, {"message", violation->message}};
    json["replay"] = replay;
    verdict = fmt::format("Seed {}, shrunk to {} steps, breaks {}: {}.\nReplay: {}", seed,
                          runs.front().steps(), violation->guarantee, violation->message, replay);
  }
  fmt::print("{}\n", options.json ? json.dump(2) : text + verdict);
  return violation ? EX_SOFTWARE : EX_OK;
}

std::int64_t schedules_per_second(const WorldEffort& effort) {
  constexpr double clock_resolution = 1e-6;
  return static_cast<std::int64_t>(static_cast<double>(effort.schedules) /
                                   std::max(effort.processor_seconds, clock_resolution));
}

/// Prints an object's numbers as a table of two columns, unless it has none.
void print_table(std::string_view name_title, std::string_view number_title, const Json& numbers) {
  if (numbers.empty()) return;
  fmt::print("{:<48}{:>12}\n", name_title, number_title);
  for (const auto& [name, number] : numbers.items())
    fmt::print("{:<48}{:>12}\n", name, number.dump());
  fmt::print("\n");
}

void show_sweep(const Sweep& swept, bool as_json) {
  const auto digest = fmt::format("{:016x}", swept.digest);
  Json json{{"seeds", swept.seeds}, {"digest", digest}, {"violation", nullptr}};
  Json situations;
  for (std::size_t i = 0; i < situation_names.size(); ++i) {
    const std::string name(situation_names[i]);
    json["situations"][name] = swept.reached[i];
    if (swept.worlds.size() > 1 || swept.reached[i] > 0) situations[name] = swept.reached[i];
  }
  for (const auto& [what, times] : swept.counts)
    json["counts"][std::string(what)] = times;
  Json speeds;
  WorldEffort total;
  for (const auto& effort : swept.worlds) {
    const std::string name(effort.world);
    json["worlds"][name]["schedules_per_second"] = speeds[name] = schedules_per_second(effort);
    total.schedules += effort.schedules;
    total.processor_seconds += effort.processor_seconds;
  }
  const auto rate = schedules_per_second(total);
  json["schedules_per_second"] = rate;
  if (as_json) return fmt::print("{}\n", json.dump(2));
  print_table("SITUATION", "SEEDS", situations);
  print_table("JUDGED", "TIMES", json["counts"]);
  print_table("WORLD", "SCHEDULES/S", speeds);
  const bool is_played_twice = total.schedules == swept.seeds * 2 || swept.worlds.size() > 1;
  fmt::print("No guarantee is broken in {} seed{}{}.\n", swept.seeds, swept.seeds == 1 ? "" : "s",
             is_played_twice ? ", each played twice in each world" : "");
  fmt::print("{} schedules per second of one core, digest {}\n", rate, digest);
}

int run_simulate(const SimulateOptions& chosen) {
  if (chosen.seed) return show_seed(*chosen.seed, chosen);

  std::ignore = std::signal(SIGABRT, say_last_words);
  const bool shows_progress = ::isatty(STDERR_FILENO) != 0;
  const auto on_seed = [&](std::uint64_t seed) {
    *fmt::format_to(last_words.begin(), "postrider-simulate: this was seed {}\n", seed) = '\0';
    const auto done = seed - chosen.first_seed;
    if (shows_progress && done % seeds_per_progress == 0)
      fmt::print(stderr, "\r{} of {} seeds", done, chosen.seeds);
  };
  const auto swept = sweep(chosen.first_seed, chosen.seeds, chosen.mutant, on_seed, chosen.world);
  if (shows_progress) fmt::print(stderr, "\r\x1b[K");
  if (!swept.violation) {
    show_sweep(swept, chosen.json);
    return EX_OK;
  }
  const auto seed = chosen.first_seed + swept.seeds - 1;
  if (show_seed(seed, chosen) == EX_OK) {
    fmt::print(stderr, "{}, but seed {} does not replay it.\n", swept.violation->message, seed);
  }
  return EX_SOFTWARE;
}

CLI::Validator one_of(const std::vector<std::string_view>& names) {
  return CLI::IsMember(std::vector<std::string>(names.begin(), names.end()));
}

void declare_options(CLI::App& app, SimulateOptions& chosen) {
  const auto range = CLI::Range(std::int64_t{1}, std::int64_t{1'000'000'000'000'000});
  auto* const seed =
      app.add_option("--seed", chosen.seed, "Run one seed and print its timeline")->check(range);
  app.add_option("--seeds", chosen.seeds, "Number of seeds to run [default: 2000]")
      ->check(range)
      ->excludes(seed);
  app.add_option("--first-seed", chosen.first_seed, "First seed to run [default: 1]")
      ->check(range)
      ->excludes(seed);
  auto* const world = app.add_option("--world", chosen.world, "Run the seeds only in this world")
                          ->check(one_of(world_names()));
  app.add_option("--mutant", chosen.mutant, "Inject a known bug, which must be detected")
      ->check(one_of(mutant_names()))
      ->excludes(world);
  app.add_option_function<std::string>(
         "--format", [&chosen](const std::string& format) { chosen.json = format == "json"; },
         "Output format [default: table]")
      ->check(one_of({"table", "json"}));
}

int run_program(int count, char** arguments) {
  CLI::App app(
      "Test the relay, workers, inbox and sagas under simulated faults. "
      "The exit code is 70 if a guarantee is violated.");
  SimulateOptions chosen;
  declare_options(app, chosen);
  try {
    app.parse(count, arguments);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? EX_OK : EX_USAGE;
  }
  return run_simulate(chosen);
}

}  // namespace
}  // namespace postrider::simulation

int main(int count, char** arguments) {
  postrider::keep_freed_memory();
  return postrider::simulation::run_program(count, arguments);
}
