// When a fetch is held, and when its hold is committed. The simulator runs this inside the worker.
#include "core/held_fetches.hpp"

#include <gtest/gtest.h>

#include "worker_script.hpp"

namespace postrider::core {
namespace {

constexpr std::size_t held_slots = 100;
constexpr Instant held_at{std::chrono::hours(1)};

std::vector<Task> tasks_from(std::uint64_t first, std::size_t count) {
  std::vector<Task> tasks;
  while (tasks.size() < count)
    tasks.push_back(task_numbered(first + tasks.size()));
  return tasks;
}

HeldFetches ready_fetches() {
  HeldFetches fetches({"shipping"}, held_slots, 0);
  fetches.on_ordinary_fetch({});
  return fetches;
}

std::size_t open_hold(HeldFetches& fetches, std::uint64_t first, std::size_t count) {
  const auto connection = fetches.begin();
  fetches.on_held(tasks_from(first, count), held_at);
  return connection;
}

/// A hold of which so many jobs succeed in time.
void play_hold(HeldFetches& fetches, std::size_t count, std::size_t successes) {
  const auto connection = open_hold(fetches, 0, count);
  for (std::size_t job = 0; job < successes; ++job)
    EXPECT_EQ(fetches.on_result(dispatch_numbered(job)), connection);
  EXPECT_EQ(fetches.take_due(held_at + HeldFetches::max_hold), connection);
  fetches.on_committed(connection, successes);
}

std::size_t ordinary_fetches_until_wanted(HeldFetches& fetches) {
  std::size_t count = 0;
  for (; !fetches.is_wanted() && count < 1000; ++count)
    fetches.on_ordinary_fetch({tasks_from(0, 10), true, std::nullopt});
  return count;
}

TEST(HeldFetches, A_queue_is_held_only_after_a_run_of_quick_successes) {
  HeldFetches fetches({"shipping"}, held_slots, 2);
  fetches.on_ordinary_fetch({});
  for (const bool is_quick_success : {true, false, true}) {
    fetches.on_ended("shipping", is_quick_success);
    fetches.on_ended("mail", true);
    EXPECT_FALSE(fetches.is_wanted());
  }
  fetches.on_ended("shipping", true);
  EXPECT_TRUE(fetches.is_wanted());
  EXPECT_EQ(fetches.ready_among({{"mail", 1}, {"shipping", 1}}),
            std::vector<std::string>{"shipping"});
}

TEST(HeldFetches, G14_a_new_worker_first_dispatches_all_that_its_predecessor_can_have_held) {
  HeldFetches fetches({"shipping"}, held_slots, 0);
  EXPECT_EQ(ordinary_fetches_until_wanted(fetches), 2 * held_slots / 10);
}

TEST(HeldFetches, A_hold_is_due_with_its_last_result_or_a_touch_or_after_its_time) {
  auto fetches = ready_fetches();
  const auto first = open_hold(fetches, 1, 2);
  const auto second = open_hold(fetches, 3, 2);
  EXPECT_EQ(fetches.on_result(dispatch_numbered(1)), first);
  EXPECT_EQ(fetches.on_result(dispatch_numbered(9)), std::nullopt);
  EXPECT_EQ(fetches.take_due(held_at), std::nullopt);
  EXPECT_EQ(fetches.next_due(), held_at + HeldFetches::max_hold);

  EXPECT_EQ(fetches.on_result(dispatch_numbered(2)), first);
  EXPECT_EQ(fetches.take_due(held_at), first);
  fetches.on_touched(dispatch_numbered(4));
  EXPECT_EQ(fetches.take_due(held_at), second);

  EXPECT_EQ(fetches.next_due(), std::nullopt);
  fetches.on_committed(first, 2);
  EXPECT_FALSE(fetches.contains(dispatch_numbered(1)));
  EXPECT_TRUE(fetches.contains(dispatch_numbered(3)));
}

TEST(HeldFetches, A_fetch_waits_for_a_connection_and_beside_a_hold_for_half_of_the_slots) {
  auto fetches = ready_fetches();
  EXPECT_FALSE(fetches.must_wait(1, held_slots));
  open_hold(fetches, 1, 1);
  EXPECT_TRUE(fetches.must_wait(49, held_slots));
  EXPECT_FALSE(fetches.must_wait(50, held_slots));
  open_hold(fetches, 2, 1);
  EXPECT_TRUE(fetches.must_wait(98, held_slots));
}

TEST(HeldFetches, Ordinary_fetches_double_while_holds_are_declined_or_useless) {
  auto fetches = ready_fetches();
  for (const std::size_t expected : {1U, 2U, 4U, 8U, 16U, 32U, 64U, 64U}) {
    (void)fetches.begin();
    fetches.on_declined();
    EXPECT_EQ(ordinary_fetches_until_wanted(fetches), expected);
  }
  play_hold(fetches, 10, 5);
  EXPECT_TRUE(fetches.is_wanted());
  play_hold(fetches, 10, 4);
  EXPECT_EQ(ordinary_fetches_until_wanted(fetches), 1U);
}

TEST(HeldFetches, The_size_of_a_batch_follows_what_the_handlers_finish_in_time) {
  auto fetches = ready_fetches();
  play_hold(fetches, 100, 60);
  EXPECT_EQ(fetches.batch_limit(), 60U);
  play_hold(fetches, 60, 60);
  EXPECT_EQ(fetches.batch_limit(), 75U);
  play_hold(fetches, 75, 0);
  EXPECT_EQ(fetches.batch_limit(), 37U);
}

}  // namespace
}  // namespace postrider::core
