#include <gtest/gtest.h>

#include "unit/core/worker_script.hpp"

namespace postrider::core {
namespace {

class WorkerStrays : public ::testing::Test {
 protected:
  /// Answers the next heartbeats as a database does that lists job 1 for the worker.
  void beat_with_job(int heartbeats) {
    for (; heartbeats > 0; --heartbeats) {
      script_.advance(four_slots().heartbeat);
      const auto request = script_.take<worker_action::Beat>().request;
      HeartbeatAnswer answer;
      if (request.running.empty()) answer.unlisted = {dispatch_numbered(1)};
      for (const auto& dispatch : request.describe)
        answer.described.push_back({task_numbered(1).job, dispatch});
      script_.give(script_.alive(answer));
    }
  }

  void expect_no_release() {
    for (int round = 0; round < 3; ++round) {
      beat_with_job(1);
      script_.settle_takes();
    }
    EXPECT_FALSE(script_.wants<worker_action::Record>());
  }

  WorkerScript script_{four_slots(), true, true};
};

TEST_F(WorkerStrays, A_job_whose_result_the_database_has_lost_is_released_without_an_attempt) {
  script_.run({1});
  script_.end(1);
  (void)script_.record();
  beat_with_job(1);
  script_.settle_takes();
  beat_with_job(1);
  const auto updates = script_.record();
  ASSERT_EQ(updates.size(), 1U);
  EXPECT_EQ(updates[0].dispatch_id, dispatch_numbered(1));
  EXPECT_EQ(updates[0].status, DeliveryStatus::pending);
  EXPECT_EQ(updates[0].attempts + updates[0].deaths, 0);
}

TEST_F(WorkerStrays, A_job_of_a_fetch_that_is_slow_or_in_doubt_is_not_released) {
  script_.begin();
  beat_with_job(3);
  script_.fail_take(Disposition::in_doubt);
  beat_with_job(3);
  script_.answer_take({task_numbered(1)});
  EXPECT_EQ(script_.starts(), 1U);
  expect_no_release();
}

TEST_F(WorkerStrays, A_job_whose_result_is_being_recorded_or_was_refused_is_not_released) {
  script_.run({1});
  script_.end(1);
  (void)script_.take<worker_action::Record>();
  expect_no_release();
  script_.give(worker_input::RecordFailed{
      {ErrorCode::invalid_argument, Disposition::reject, "refused", "test", ""}});
  expect_no_release();
}

}  // namespace
}  // namespace postrider::core
