// A short sweep without the program, so that sanitizers can afford it.
#include <gtest/gtest.h>

#include "simulator/simulator.hpp"

namespace postrider::simulation {
namespace {

TEST(Sweep, A_hundred_seeds_break_no_guarantee_in_any_world) {
  const auto violation = sweep(1, 100).violation;
  EXPECT_FALSE(violation) << "run: postrider-simulate --seeds 100";
}

}  // namespace
}  // namespace postrider::simulation
