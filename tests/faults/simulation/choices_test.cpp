#include "simulator/choices.hpp"

#include <algorithm>
#include <array>

#include <gtest/gtest.h>

#include "simulator/scheduler.hpp"

namespace postrider::simulation {
namespace {

TEST(Choices, What_a_tape_lacks_or_has_out_of_range_is_benign) {
  Choices choices(Tape{{2, 9}, {1}});
  EXPECT_EQ(choices.below(3), 2U);
  EXPECT_EQ(choices.below(3), 0U);
  EXPECT_FALSE(choices.chance(100));
  ASSERT_TRUE(choices.next_step());
  EXPECT_TRUE(choices.chance(0));
  ASSERT_FALSE(choices.next_step());
  EXPECT_FALSE(choices.chance(100));
}

TEST(Choices, The_tape_holds_what_was_drawn_up_to_the_last_step_played) {
  Choices choices(1, 10);
  const auto first = choices.below(1000);
  ASSERT_TRUE(choices.next_step());
  EXPECT_EQ(choices.weighted(std::array{0U, 0U, 5U, 0U}), 2U);
  EXPECT_EQ(choices.played(), (Tape{{first}, {2}}));
}

TEST(Choices, Shrinking_leaves_the_setup_row_and_what_the_failure_needs) {
  const auto has_two_sevens = [](const Tape& tape) {
    return std::count_if(tape.begin(), tape.end(), [](auto& row) { return row[0] == 7; }) >= 2;
  };
  EXPECT_EQ(shrink({{3}, {1}, {7, 4}, {2}, {5}, {7}, {6}}, has_two_sevens),
            (Tape{{0}, {7, 0}, {7}}));
}

TEST(Scheduler, Pct_keeps_to_one_ready_actor_between_its_change_points) {
  int most_changes = 0;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    Choices choices(seed, 0);
    Scheduler scheduler(choices);
    if (scheduler.policy() != Scheduler::Policy::pct) continue;
    std::array actors{0, 1, 2};
    std::array<int, 300> turns{};
    for (auto& turn : turns)
      turn = scheduler.choose(actors, [](int actor) { return actor != 1; });
    EXPECT_EQ(std::ranges::count(turns, 1), 0);
    const auto runs = std::unique(turns.begin(), turns.end()) - turns.begin();
    most_changes = std::max(most_changes, static_cast<int>(runs) - 1);
  }
  EXPECT_EQ(most_changes, 3);
}

}  // namespace
}  // namespace postrider::simulation
