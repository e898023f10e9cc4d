// The size of a job store's batches on a link that can carry only so much within a deadline.

#include "store/common/shrinking_batch.hpp"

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
    return TaskBatch();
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

}  // namespace
}  // namespace postrider::store
