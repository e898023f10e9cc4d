// postrider simulate: a sweep over seeds, or the time line of one.
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstring>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "cli/json_text.hpp"
#include "cli/table.hpp"
#include "features/verify/commands.hpp"
#include "testkit/simulation/simulator.hpp"

namespace postrider::cli {
namespace {

using Json = nlohmann::ordered_json;
using simulation::situation_names;

constexpr std::uint64_t seeds_per_progress = 200;

// A failed assertion of the core ends the process, and would take the seed with it.
std::array<char, 64> last_words;  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)

void say_last_words(int /*signal*/) {
  std::ignore = ::write(STDERR_FILENO, last_words.data(), std::strlen(last_words.data()));
}

ExitCode show_seed(std::uint64_t seed, const SimulateOptions& options, Console& console) {
  const auto runs = simulation::explain(seed, options.mutant, options.world);
  const auto& violation = runs.front().violation;
  auto replay = fmt::format("postrider simulate --seed {}", seed);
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
                          runs.front().steps(), console.styled(Style::red, violation->guarantee),
                          violation->message, replay);
  }
  console.print(options.json ? printed(json) : text + verdict + "\n");
  return violation ? ExitCode::software : ExitCode::ok;
}

std::int64_t schedules_per_second(const simulation::WorldEffort& effort) {
  constexpr double clock_resolution = 1e-6;
  return static_cast<std::int64_t>(static_cast<double>(effort.schedules) /
                                   std::max(effort.processor_seconds, clock_resolution));
}

void show_sweep(const simulation::Sweep& sweep, bool as_json, Console& console) {
  const auto digest = fmt::format("{:016x}", sweep.digest);
  Json json{{"seeds", sweep.seeds},

            {"digest", digest},
            {"violation", nullptr}};
  Table table({{"SITUATION"}, {"SEEDS", true}});
  for (std::size_t i = 0; i < situation_names.size(); ++i) {
    const std::string name(situation_names[i]);
    json["situations"][name] = sweep.reached[i];
    if (sweep.worlds.size() > 1 || sweep.reached[i] > 0)
      table.add({{name}, {std::to_string(sweep.reached[i])}});
  }
  Table judged({{"JUDGED"}, {"TIMES", true}});
  for (const auto& [what, times] : sweep.counts) {
    json["counts"][std::string(what)] = times;
    judged.add({{std::string(what)}, {std::to_string(times)}});
  }
  Table speeds({{"WORLD"}, {"SCHEDULES/S", true}});
  simulation::WorldEffort total;
  for (const auto& effort : sweep.worlds) {
    const std::string name(effort.world);
    json["worlds"][name]["schedules_per_second"] = schedules_per_second(effort);
    speeds.add({{name}, {std::to_string(schedules_per_second(effort))}});
    total.schedules += effort.schedules;
    total.processor_seconds += effort.processor_seconds;
  }
  const auto rate = schedules_per_second(total);
  json["schedules_per_second"] = rate;
  if (as_json) return console.print(printed(json));
  if (std::ranges::any_of(sweep.reached, [](auto seeds) { return seeds > 0; }))
    console.print(table.text(console) + "\n");
  if (!sweep.counts.empty()) console.print(judged.text(console) + "\n");
  console.print(
      fmt::format("{}\nNo guarantee is broken in {}{}.\n"
                  "{} schedules per second of one core, digest {}\n",
                  speeds.text(console), counted(static_cast<std::int64_t>(sweep.seeds), "seed"),
                  total.schedules == sweep.seeds * 2 || sweep.worlds.size() > 1
                      ? ", each played twice in each world"
                      : "",
                  rate, digest));
}

}  // namespace

CommandResult run_simulate(const Call<SimulateOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  if (chosen.seed) return show_seed(*chosen.seed, chosen, console);

  std::ignore = std::signal(SIGABRT, say_last_words);
  const auto on_seed = [&](std::uint64_t seed) {
    *fmt::format_to(last_words.begin(), "postrider: simulate: this was seed {}\n", seed) = '\0';
    const auto done = seed - chosen.first_seed;
    if (done % seeds_per_progress != 0) return;
    console.progress(fmt::format("{} of {} seeds", done, chosen.seeds));
  };
  const auto sweep =
      simulation::sweep(chosen.first_seed, chosen.seeds, chosen.mutant, on_seed, chosen.world);
  console.end_progress();
  if (!sweep.violation) {
    show_sweep(sweep, chosen.json, console);
    return ExitCode::ok;
  }
  const auto seed = chosen.first_seed + sweep.seeds - 1;
  if (show_seed(seed, chosen, console) == ExitCode::ok) {  // it does not replay
    console.complain("simulate", sweep.violation->message + ". Please report this seed.");
  }
  return ExitCode::software;
}

}  // namespace postrider::cli
