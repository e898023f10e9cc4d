#include "simulation/simulator.hpp"

#include <utility>

#include "simulation/relay_world.hpp"

namespace postrider::simulation {
namespace {

/// Enough for a few takeovers and for a delivery to use up its retries.
constexpr std::size_t hostile_steps = 400;

History play(Choices& choices, const Mutant& mutant, History::Keep keep = History::Keep::digest) {
  History history(keep);
  RelayWorld(choices, mutant, history).play();
  return history;
}

History replay(Tape tape, const Mutant& mutant, History::Keep keep = History::Keep::digest) {
  Choices choices(std::move(tape));
  return play(choices, mutant, keep);
}

void add_seed(Sweep& result, std::uint64_t seed, const Mutant& mutant) {
  Choices choices(seed, hostile_steps);
  const auto history = play(choices, mutant);
  const auto again = replay(std::move(choices).played(), mutant);
  result.seeds += 1;
  result.schedules += 2;
  result.digest = mixed(result.digest, history.digest());
  for (std::size_t situation = 0; situation < result.reached.size(); ++situation)
    result.reached[situation] += history.reached()[situation] ? 1 : 0;
  result.violation = history.violation();
  if (again.digest() != history.digest()) {
    result.violation = Violation{"determinism", "the same choices gave two different histories"};
  }
}

}  // namespace

std::vector<std::string_view> mutant_names() {
  std::vector<std::string_view> names;
  for (const auto& mutant : all_mutants())
    names.push_back(mutant.name);
  return names;
}

Sweep sweep(std::uint64_t first, std::uint64_t seeds, std::string_view mutant,
            const std::function<void(std::uint64_t)>& on_seed) {
  Sweep result;
  while (result.seeds < seeds && !result.violation) {
    const auto seed = first + result.seeds;
    if (on_seed) on_seed(seed);
    add_seed(result, seed, mutant_named(mutant));
  }
  return result;
}

Explanation explain(std::uint64_t seed, std::string_view mutant) {
  const auto& planted = mutant_named(mutant);
  Choices choices(seed, hostile_steps);
  const auto original = play(choices, planted).violation();
  auto tape = std::move(choices).played();
  if (original) {
    tape = shrink(std::move(tape), [&](const Tape& candidate) {
      const auto violation = replay(candidate, planted).violation();
      return violation && violation->guarantee == original->guarantee;
    });
  }
  const auto history = replay(tape, planted, History::Keep::text);
  return {tape.size() - 1, history.lines(), history.violation()};
}

}  // namespace postrider::simulation
