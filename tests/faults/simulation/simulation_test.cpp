// The guarantees under random schedules, by `postrider-simulate`.
#include <filesystem>
#include <fstream>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "simulator/simulator.hpp"
#include "support/program.hpp"

namespace postrider::testing {
namespace {

using ::testing::HasSubstr;

constexpr const char* simulate = POSTRIDER_TEST_BIN_DIR "/postrider-simulate";
constexpr int seeds = 20'000;
constexpr int seeds_per_test = 2000;
// A process has only a minute, also on a busy machine.
constexpr int seeds_per_sweep = 100;
constexpr int seeds_per_run = 250;  // of one world

nlohmann::json sweep(int first, int count) {
  const auto result =
      Workshop().run_program({simulate, "--first-seed", std::to_string(first), "--seeds",
                              std::to_string(count), "--format", "json"});
  EXPECT_EQ(result.code, 0) << result.err << result.out;
  return nlohmann::json::parse(result.out);
}

using Simulation = ::testing::TestWithParam<int>;

TEST_P(Simulation, No_guarantee_is_broken_and_every_rare_situation_is_reached) {
  std::map<std::string_view, int> reached;
  for (int first = GetParam(); first < GetParam() + seeds_per_test; first += seeds_per_sweep) {
    const auto report = sweep(first, seeds_per_sweep);
    for (const auto situation : simulation::situation_names)
      reached[situation] += report.at("situations").at(std::string(situation)).get<int>();
  }
  for (const auto situation : simulation::situation_names)
    EXPECT_GT(reached[situation], 0) << situation;
}

INSTANTIATE_TEST_SUITE_P(FromSeed, Simulation, ::testing::Range(1, seeds, seeds_per_test));

// A sweep of all worlds plays this one only for every 250th seed.
using Deployments = ::testing::TestWithParam<int>;

TEST_P(Deployments, Each_destination_gets_what_it_asks_for_and_nothing_else) {
  const auto result = Workshop().run_program({simulate, "--world=deployments", "--first-seed",
                                              std::to_string(GetParam()), "--seeds",
                                              std::to_string(seeds_per_run), "--format=json"});
  ASSERT_EQ(result.code, 0) << result.err << result.out;
  const auto counts = nlohmann::json::parse(result.out).at("counts");
  const auto count = [&](const char* what) { return counts.value(what, 0); };
  EXPECT_GT(count("deliveries_due"), 20 * seeds_per_run);
  EXPECT_LT(count("exempt_loss_of_a_retired_route"), count("deliveries_due") / 20);
  EXPECT_GT(count("has_got_yes"), 0);
  EXPECT_GT(count("has_got_no"), 0);
}

constexpr int deployments_in_a_minute = 3000;
INSTANTIATE_TEST_SUITE_P(FirstMinute, Deployments,
                         ::testing::Range(1, deployments_in_a_minute, seeds_per_run));
INSTANTIATE_TEST_SUITE_P(FromSeed, Deployments,
                         ::testing::Range(deployments_in_a_minute + 1, 24'000, seeds_per_run));

// More seeds than nearly every mutant needs to be caught.
TEST(Simulate, The_first_500_seeds_break_no_guarantee) {
  for (int first = 1; first <= 500; first += seeds_per_sweep)
    sweep(first, seeds_per_sweep);
}

TEST(Simulate, The_digest_is_the_same_in_another_process_and_differs_for_other_seeds) {
  EXPECT_EQ(sweep(1, 50).at("digest"), sweep(1, 50).at("digest"));
  EXPECT_NE(sweep(1, 50).at("digest"), sweep(2, 50).at("digest"));
}

TEST(Simulate, One_sound_seed_is_printed_whole) {
  const auto result = Workshop().run_program({simulate, "--seed", "42"});
  EXPECT_EQ(result.code, 0);
  for (const std::string world :
       {"relay", "routes", "filters", "worker", "inbox", "saga", "sql", "bystander", "turns",
        "stores", "subscribers", "reservations", "deployments"})
    EXPECT_THAT(result.out, HasSubstr("World: " + world));
  EXPECT_THAT(result.out, HasSubstr("faults end"));
  EXPECT_THAT(result.out, ::testing::EndsWith("Seed 42 breaks no guarantee.\n"));
}

simulation::Explanation replay(const nlohmann::json& report, std::string_view mutant = {}) {
  const auto& run = report.at("runs").at(0);
  return simulation::replay(run.at("world").get<std::string>(),
                            run.at("tape").get<simulation::Tape>(), mutant);
}

TEST(Simulate, The_report_of_a_failure_holds_a_tape_that_plays_it_again) {
  const auto report = nlohmann::json::parse(
      Workshop().run_program({simulate, "--mutant", "bare_cursor", "--format", "json"}).out);
  EXPECT_EQ(replay(report, "bare_cursor").violation.value().message,
            report.at("violation").at("message").get<std::string>());
  EXPECT_FALSE(replay(report).violation);
}

TEST(Simulate, The_seeds_and_tapes_of_mended_defects_break_no_guarantee) {
  const std::filesystem::path corpus = POSTRIDER_TEST_SOURCE_DIR "/tests/faults/simulation/corpus";
  ASSERT_FALSE(std::filesystem::is_empty(corpus));
  for (const auto& file : std::filesystem::directory_iterator(corpus)) {
    const auto report = nlohmann::json::parse(std::ifstream(file.path()));
    EXPECT_FALSE(replay(report).violation) << file;
    const auto world = report.at("runs").at(0).at("world").get<std::string>();
    const auto seed = report.at("seed").get<std::uint64_t>();
    EXPECT_FALSE(simulation::sweep(seed, 1, {}, {}, world).violation) << file;
  }
}

TEST(Simulate, Wrong_options_are_refused) {
  Workshop shop;
  EXPECT_EQ(shop.run_program({simulate, "--seeds", "0"}).code, 64);
  EXPECT_EQ(shop.run_program({simulate, "--seed", "-1"}).code, 64);
  EXPECT_EQ(shop.run_program({simulate, "--seed", "1", "--seeds", "2"}).code, 64);
  EXPECT_EQ(shop.run_program({simulate, "--world", "sql", "--mutant", "no_fence"}).code, 64);
  EXPECT_THAT(shop.run_program({simulate, "--world", "deploy"}).err, HasSubstr("deployments"));
  EXPECT_THAT(shop.run_program({simulate, "--mutant", "nofence"}).err, HasSubstr("no_fence"));
}

}  // namespace
}  // namespace postrider::testing
