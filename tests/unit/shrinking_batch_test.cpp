// The size of a job store's batches on a link that can carry only so much within a deadline.

#include "store/common/shrinking_batch.hpp"

#include <set>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace postrider::store {
namespace {

/// Fetches 200 jobs so many times. Batches above `capacity` fail. Returns the limits that it tried.
std::vector<std::size_t> tried_limits(ShrinkingBatch& batches, int fetches, std::size_t capacity,
                                      ErrorCode code = ErrorCode::timeout) {
  std::vector<std::size_t> limits;
  TakeRequest request;
  request.limit = 200;
  const auto run = [&](const TakeRequest& part) -> Result<TaskBatch> {
    limits.push_back(part.limit);
    if (part.limit > capacity) return Error{code, Disposition::retry, "", "", ""};
    TaskBatch batch;
    batch.tasks.resize(part.limit);
    return batch;
  };
  while (fetches-- > 0)
    static_cast<void>(batches.fetch(request, run));
  return limits;
}

TEST(ShrinkingBatch, A_fetch_is_halved_after_each_timeout_and_grows_back) {
  ShrinkingBatch batches;
  EXPECT_THAT(tried_limits(batches, 5, 30), ::testing::ElementsAre(200, 100, 50, 25, 29));
  EXPECT_EQ(tried_limits(batches, 10, 0).back(), 1U);
  EXPECT_EQ(tried_limits(batches, 40, 200).back(), 200U);
}

TEST(ShrinkingBatch, Calls_that_get_nothing_done_do_not_make_it_grow) {
  ShrinkingBatch batches;
  tried_limits(batches, 1, 0);
  RecordRequest ends;
  ends.updates.resize(200);
  const auto find_nothing = [](const TakeRequest&) { return Result<TaskBatch>(TaskBatch()); };
  const auto meet_locks = [](const RecordRequest& part) -> Result<std::vector<RecordAnswer>> {
    return std::vector(part.updates.size(), RecordAnswer::locked);
  };

  EXPECT_TRUE(batches.fetch(TakeRequest(), find_nothing).ok());
  EXPECT_TRUE(batches.record(ends, meet_locks).ok());

  EXPECT_THAT(tried_limits(batches, 1, 200), ::testing::ElementsAre(100));
}

TEST(ShrinkingBatch, A_server_that_cannot_be_reached_changes_nothing) {
  ShrinkingBatch batches;
  EXPECT_THAT(tried_limits(batches, 3, 0, ErrorCode::unavailable), ::testing::Each(200));
}

TEST(ShrinkingBatch, After_a_timeout_all_ends_are_recorded_in_parts_and_in_order) {
  ShrinkingBatch batches;
  RecordRequest request;
  for (const char* result : {"a", "b", "c", "d", "e"})
    request.updates.emplace_back().result = result;
  std::string recorded;
  const auto run = [&](const RecordRequest& part) -> Result<std::vector<RecordAnswer>> {
    if (part.updates.size() > 3) return Error{ErrorCode::timeout, Disposition::retry, "", "", ""};
    for (const auto& update : part.updates)
      recorded += update.result;
    recorded += ' ';
    return std::vector(part.updates.size(), RecordAnswer::recorded);
  };

  EXPECT_FALSE(batches.record(request, run).ok());
  EXPECT_EQ(batches.record(request, run).value().size(), 5U);
  EXPECT_EQ(recorded, "ab cde ");
}

TEST(ShrinkingBatch, Ends_that_need_many_deadlines_are_all_recorded_and_get_their_own_answers) {
  RecordRequest request;
  std::vector<RecordAnswer> expected;
  for (int i = 0; i < 200; ++i) {
    auto& update = request.updates.emplace_back();
    update.dispatch_id = DispatchId(
        Uuid::parse("00000000-0000-7000-8000-000000000" + std::to_string(100 + i)).value());
    update.attempts = i;
    expected.push_back(i == 7 ? RecordAnswer::stale : RecordAnswer::recorded);
  }
  std::set<int> stored;
  std::size_t room = 0;  // Only an end that is not stored yet takes time.
  const auto run = [&](const RecordRequest& part) -> Result<std::vector<RecordAnswer>> {
    auto after = stored;
    std::vector<RecordAnswer> answers;
    for (const auto& update : part.updates) {
      after.insert(update.attempts);
      answers.push_back(expected.at(static_cast<std::size_t>(update.attempts)));
    }
    if (after.size() > room) return Error{ErrorCode::timeout, Disposition::retry, "", "", ""};
    stored = after;
    return answers;
  };

  ShrinkingBatch batches;
  std::vector<RecordAnswer> answered;
  for (int calls = 0; calls < 50 && answered.empty(); ++calls) {
    room = stored.size() + 10;
    if (const auto result = batches.record(request, run)) answered = *result;
  }

  EXPECT_EQ(answered, expected);
}

}  // namespace
}  // namespace postrider::store
