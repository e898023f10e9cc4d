// The relay's guarantees under random schedules, by `postrider simulate`.
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "cli/program.hpp"
#include "simulation/simulator.hpp"

namespace postrider::testing {
namespace {

using ::testing::HasSubstr;

constexpr int seeds = 20'000;
constexpr int seeds_per_test = 2000;

nlohmann::json sweep(int first, int count) {
  const auto result = Workshop().run({"simulate", "--first-seed", std::to_string(first), "--seeds",
                                      std::to_string(count), "--format", "json"});
  EXPECT_EQ(result.code, 0) << result.err << result.out;
  return nlohmann::json::parse(result.out);
}

using RelaySimulation = ::testing::TestWithParam<int>;

TEST_P(RelaySimulation, No_guarantee_is_broken_and_every_rare_situation_is_reached) {
  const auto report = sweep(GetParam(), seeds_per_test);
  for (const auto situation : simulation::situation_names)
    EXPECT_GT(report.at("situations").at(std::string(situation)), 0) << situation;
}

INSTANTIATE_TEST_SUITE_P(FromSeed, RelaySimulation, ::testing::Range(1, seeds, seeds_per_test));

TEST(Simulate, The_digest_is_the_same_in_another_process_and_differs_for_other_seeds) {
  EXPECT_EQ(sweep(1, 50).at("digest"), sweep(1, 50).at("digest"));
  EXPECT_NE(sweep(1, 50).at("digest"), sweep(2, 50).at("digest"));
}

TEST(Simulate, One_sound_seed_is_printed_whole) {
  const auto result = Workshop().run({"simulate", "--seed", "42"});
  EXPECT_EQ(result.code, 0);
  EXPECT_THAT(result.out, HasSubstr("faults end"));
  EXPECT_THAT(result.out, ::testing::EndsWith("Seed 42 breaks no guarantee.\n"));
}

TEST(Simulate, Wrong_options_are_refused) {
  Workshop shop;
  EXPECT_EQ(shop.run({"simulate", "--seeds", "0"}).code, 64);
  EXPECT_EQ(shop.run({"simulate", "--seed", "-1"}).code, 64);
  EXPECT_EQ(shop.run({"simulate", "--seed", "1", "--seeds", "2"}).code, 64);
  EXPECT_THAT(shop.run({"simulate", "--mutant", "nofence"}).err, HasSubstr("no_fence"));
}

}  // namespace
}  // namespace postrider::testing
