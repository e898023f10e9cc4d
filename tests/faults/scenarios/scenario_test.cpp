// Every scenario on disk, in each world. The list of files is CMake's, so that a scenario that is
// not registered fails the lint and not silence.
#include <cctype>
#include <cstdlib>
#include <string>
#include <tuple>
#include <vector>

#include <gtest/gtest.h>

#include "faults/scenarios/player.hpp"
#include "faults/scenarios/scenario.hpp"
#include "faults/scenarios/world.hpp"

namespace postrider::scenarios {
namespace {

const std::vector<Scenario>& scenarios() {
  static const std::vector<Scenario> all = [] {
    std::vector<Scenario> found;
    for (const std::string file : {POSTRIDER_SCENARIO_FILES}) {
      for (auto& scenario : load_scenarios(file))
        found.push_back(std::move(scenario));
    }
    return found;
  }();
  return all;
}

/// Stores and destinations know nothing of each other, so a cross covers both: every store with the
/// destination in memory, and SQLite with every destination. `make test-full` plays every pair.
bool is_played(const StoreKind& store) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no thread has started yet
  return std::getenv("POSTRIDER_TEST_FULL") != nullptr || destination_kind().name == "memory" ||
         store.name == "sqlite";
}

const std::vector<World>& worlds() {
  static const auto all = [] {
    std::vector<World> made;
    for (const auto& store : store_kinds()) {
      if (is_played(store)) made.push_back({store, destination_kind()});
    }
    return made;
  }();
  return all;
}

class Scenarios : public ::testing::TestWithParam<std::tuple<std::size_t, std::size_t>> {};

TEST_P(Scenarios, holds) {
  const auto& [world, scenario] = GetParam();
  const auto& [store, destination] = worlds().at(world);
  if (!store.has_its_server() || !destination.has_its_server()) return;
  Player(worlds().at(world)).play(scenarios().at(scenario));
}

std::string identifier(std::string text) {
  for (auto& c : text) {
    if (std::isalnum(static_cast<unsigned char>(c)) == 0) c = '_';
  }
  return text;
}

std::string case_name(const ::testing::TestParamInfo<Scenarios::ParamType>& info) {
  const auto& [store, destination] = worlds()[std::get<0>(info.param)];
  const auto scenario = std::get<1>(info.param);
  return identifier(store.name + "_to_" + destination.name + "__" + scenarios()[scenario].name);
}

INSTANTIATE_TEST_SUITE_P(All, Scenarios,
                         ::testing::Combine(::testing::Range<std::size_t>(0, worlds().size()),
                                            ::testing::Range<std::size_t>(0, scenarios().size())),
                         case_name);

}  // namespace
}  // namespace postrider::scenarios
