#include "core/failure/batch_isolator.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace postrider::core {
namespace {

using namespace std::chrono_literals;
using Ids = std::vector<std::string>;

Error database_error(ErrorCode code, Disposition disposition) {
  return {code, disposition, "It failed.", "test", ""};
}
const Error too_long = database_error(ErrorCode::limit_exceeded, Disposition::reject);
const Error connection_lost = database_error(ErrorCode::unavailable, Disposition::retry);
const Error disk_full = database_error(ErrorCode::storage_failed, Disposition::retry);

// A loop in simulated time. `database` returns the error of a batch, if it has one.
struct BatchLoop {
  explicit BatchLoop(int items, int keys = 0) {
    for (int n = 0; n < items; ++n)
      waiting.push_back({std::to_string(n), keys > 0 ? std::to_string(n % keys) : "", 10});
  }

  void poison(const Ids& bad, const Error& error) {
    database = [=](const Ids& ids) {
      return std::ranges::find_first_of(ids, bad) == ids.end() ? std::nullopt
                                                               : std::optional(error);
    };
  }

  void run_for(milliseconds duration) {
    for (const auto end = now + duration; now < end && !waiting.empty(); now += 10ms) {
      Ids ids;
      for (const auto at : isolator.choose(waiting, now))
        ids.push_back(waiting[at].id);
      if (ids.empty()) continue;
      sizes.push_back(ids.size());
      const auto error = database(ids);
      if (!error) {
        isolator.on_success(ids, now);
      } else if (isolator.on_failure(ids, *error, now) != BatchIsolator::Ruling::set_aside) {
        continue;
      }
      auto& into = error ? set_aside : written;
      into.insert(into.end(), ids.begin(), ids.end());
      std::erase_if(waiting, [&](const auto& item) { return std::ranges::count(ids, item.id); });
    }
  }

  std::unique_ptr<Random> random = seeded_random(1);
  BatchIsolator isolator{{}, *random};
  Instant now = Instant() + 1h;
  std::function<std::optional<Error>(const Ids&)> database = [](const Ids&) {
    return std::nullopt;
  };
  std::vector<BatchItem> waiting;
  Ids written;
  Ids set_aside;
  std::vector<std::size_t> sizes;
};

TEST(BatchIsolator, SetsARefusedItemAsideWithoutWaitingAndGrowsAgainSlowly) {
  BatchLoop loop(2000, 1);
  loop.poison({"137"}, too_long);
  loop.run_for(1s);
  EXPECT_EQ(loop.set_aside, Ids{"137"});
  EXPECT_EQ(loop.written.size(), 1999U);
  EXPECT_TRUE(
      std::ranges::is_sorted(loop.written, {}, [](const auto& id) { return std::stoi(id); }));
  for (std::size_t at = 1; at < loop.sizes.size(); ++at)
    EXPECT_LE(loop.sizes[at], loop.sizes[at - 1] * 5 / 4 + 1);
  EXPECT_EQ(loop.isolator.limit(), 200U);
}

TEST(BatchIsolator, SetsNothingAsideWhenOnlyTheBatchIsTooLarge) {
  for (const auto& error : {too_long, connection_lost}) {
    BatchLoop loop(500);
    loop.database = [&](const Ids& ids) {
      return ids.size() > 30 ? std::optional(error) : std::nullopt;
    };
    loop.run_for(1min);
    EXPECT_EQ(loop.written.size(), 500U);
  }
}

TEST(BatchIsolator, AnOutageSetsNothingAsideAndIsProbedRarely) {
  for (const auto& error :
       {disk_full, connection_lost, database_error(ErrorCode::timeout, Disposition::retry),
        database_error(ErrorCode::permission_denied, Disposition::stop),
        database_error(ErrorCode::commit_unknown, Disposition::in_doubt)}) {
    for (const int items : {1, 3, 300}) {
      BatchLoop loop(items, 7);
      loop.database = [&](const Ids&) { return error; };
      loop.run_for(5min);
      EXPECT_TRUE(loop.isolator.paused());
      EXPECT_LT(loop.sizes.size(), 70U);
      EXPECT_EQ(loop.sizes.back(), 1U);
      loop.poison({}, error);
      loop.run_for(11s);
      EXPECT_EQ(std::ssize(loop.written), items) << to_string(error.code);
    }
  }
}

TEST(BatchIsolator, ItemsThatBreakTheConnectionAreSetAsideWhileOthersSucceed) {
  BatchLoop loop(1000, 50);
  loop.poison({"0", "1", "420"}, connection_lost);
  loop.run_for(2min);
  std::ranges::sort(loop.set_aside);
  EXPECT_EQ(loop.set_aside, (Ids{"0", "1", "420"}));
  ASSERT_EQ(loop.written.size(), 997U);
  std::vector<int> last_of_key(50, -1);
  for (const auto& id : loop.written) {
    auto& last = last_of_key[std::stoul(id) % 50];
    EXPECT_LT(last, std::stoi(id));
    last = std::stoi(id);
  }
}

TEST(BatchIsolator, GetsPastALongStretchOfRefusedItemsButSlowsDown) {
  BatchLoop loop(300);
  loop.database = [](const Ids& ids) {
    return std::stoi(ids.front()) < 290 ? std::optional(too_long) : std::nullopt;
  };
  loop.run_for(1s);
  EXPECT_LT(loop.set_aside.size(), 100U);
  EXPECT_FALSE(loop.written.empty());
  loop.run_for(1min);
  EXPECT_EQ(loop.set_aside.size(), 290U);
  EXPECT_EQ(loop.written.size(), 10U);
}

TEST(BatchIsolator, OnlyABatchOfOneItemExceedsTheBoundInBytes) {
  BatchLoop loop(5);
  for (auto& item : loop.waiting)
    item.bytes = 3U << 20U;
  loop.waiting[2].bytes = 20U << 20U;
  loop.run_for(1s);
  EXPECT_EQ(loop.sizes, (std::vector<std::size_t>{2, 1, 2}));
}

TEST(BatchIsolator, AFailureWithoutABatchIsAnOutageThatAnIdlePollEnds) {
  BatchLoop loop(0);
  EXPECT_EQ(loop.isolator.on_failure({}, too_long, loop.now), BatchIsolator::Ruling::wait);
  EXPECT_GT(loop.isolator.retry_at(), loop.now);
  loop.isolator.on_idle();
  EXPECT_FALSE(loop.isolator.paused());
}

}  // namespace
}  // namespace postrider::core
