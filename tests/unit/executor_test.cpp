#include "service/executor.hpp"

#include <atomic>
#include <chrono>
#include <deque>
#include <filesystem>
#include <latch>
#include <optional>

#include <gtest/gtest.h>

#include "support/patience.hpp"

namespace postrider::service {
namespace {

std::ptrdiff_t threads_of_process() {
  return std::distance(std::filesystem::directory_iterator("/proc/self/task"), {});
}

TEST(Executor, Blocked_strands_delay_no_other_and_their_threads_end_afterwards) {
  constexpr int blocked = 50;
  std::latch all_run(blocked + 1);
  std::latch released(1);
  Strand timer([&] {
    released.count_down();
    return std::nullopt;
  });
  const auto before = threads_of_process();
  const auto block = [&] {
    all_run.count_down();
    released.wait();
    return Strand::until_woken;
  };
  std::deque<Strand> strands;
  for (int each = 0; each < blocked; ++each)
    strands.emplace_back(block).wake();
  all_run.arrive_and_wait();
  timer.wake_after(milliseconds(1));
  timer.join();
  EXPECT_TRUE(testing::comes_true([&] { return threads_of_process() <= before; }));
}

TEST(Executor, A_strand_never_overlaps_itself_and_does_not_run_after_its_stop) {
  std::atomic<int> inside = 0;
  std::atomic<int> runs = 0;
  Strand strand([&] {
    EXPECT_EQ(++inside, 1);
    ++runs;
    --inside;
    return milliseconds(1);
  });
  std::atomic<int> wakes = 0;
  Strand waker([&] {
    strand.wake();
    ++wakes;
    return milliseconds(0);
  });
  waker.wake();
  ASSERT_TRUE(testing::comes_true([&] { return runs > 100; }));
  strand.stop();
  const int at_stop = runs;
  wakes = 0;
  ASSERT_TRUE(testing::comes_true([&] { return wakes > 100; }));
  EXPECT_EQ(runs, at_stop);
}

}  // namespace
}  // namespace postrider::service
