#include "service/step_limit.hpp"

#include <atomic>
#include <chrono>
#include <deque>
#include <filesystem>
#include <memory>
#include <optional>
#include <utility>

#include <gtest/gtest.h>

#include "service/runner.hpp"
#include "support/patience.hpp"

namespace postrider::service {
namespace {

/// Stores whose services block in their first step until they are released.
class BlockedStores {
 public:
  explicit BlockedStores(std::shared_ptr<StepLimit> limit) : limit_(std::move(limit)) {}
  ~BlockedStores() { release(); }
  BlockedStores(const BlockedStores&) = delete;
  BlockedStores& operator=(const BlockedStores&) = delete;

  Runner& add(int services) {
    auto& runner = runners_.emplace_back(system_clock(), Reporter(), limit_);
    for (int each = 0; each < services; ++each) {
      EXPECT_TRUE(runner.start(make_service("blocked", [this](const Context&) {
        ++begun;
        is_released_.wait(false);
        return Next::when_woken();
      })));
    }
    return runner;
  }

  void release() {
    is_released_ = true;
    is_released_.notify_all();
  }

  std::atomic<int> begun = 0;

 private:
  const std::shared_ptr<StepLimit> limit_;
  std::atomic<bool> is_released_ = false;
  std::deque<Runner> runners_;
};

/// Returns when the shared threads have taken everything that was ready before.
void await_earlier_strands() {
  Strand last([] { return std::nullopt; });
  last.wake_after(milliseconds(20));
  last.join();
}

TEST(StepLimit, Stores_beyond_the_limit_wait_without_a_thread_and_all_get_their_turn) {
  constexpr int stores = 200;
  BlockedStores blocked(std::make_shared<StepLimit>(3, std::chrono::hours(1)));
  for (int each = 0; each < stores; ++each)
    blocked.add(1);
  ASSERT_TRUE(testing::comes_true([&] { return blocked.begun == 3; }));
  await_earlier_strands();
  EXPECT_EQ(blocked.begun, 3);
  EXPECT_LT(std::distance(std::filesystem::directory_iterator("/proc/self/task"), {}), stores / 2);
  blocked.release();
  EXPECT_TRUE(testing::comes_true([&] { return blocked.begun == stores; }));
}

TEST(StepLimit, All_services_of_a_store_take_one_place) {
  BlockedStores blocked(std::make_shared<StepLimit>(2, std::chrono::hours(1)));
  blocked.add(10);
  blocked.add(1);
  EXPECT_TRUE(testing::comes_true([&] { return blocked.begun == 11; }));
}

TEST(StepLimit, Steps_that_hang_give_up_their_place) {
  BlockedStores blocked(std::make_shared<StepLimit>(1, milliseconds(5)));
  for (int each = 0; each < 10; ++each)
    blocked.add(1);
  EXPECT_TRUE(testing::comes_true([&] { return blocked.begun == 10; }));
}

TEST(StepLimit, A_stop_does_not_wait_for_a_turn) {
  const auto limit = std::make_shared<StepLimit>(1, std::chrono::hours(1));
  BlockedStores blocked(limit);
  blocked.add(1);
  ASSERT_TRUE(testing::comes_true([&] { return blocked.begun == 1; }));
  std::atomic<int> steps = 0;
  Runner waiting(system_clock(), {}, limit);
  ASSERT_TRUE(waiting.start(make_service("waiting", [&](const Context&) {
    ++steps;
    return Next::when_woken();
  })));
  await_earlier_strands();
  EXPECT_EQ(steps, 0);
  waiting.stop();
  EXPECT_EQ(steps, 1);
}

}  // namespace
}  // namespace postrider::service
