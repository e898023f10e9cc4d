// What a worker does when its handler is broken, is signalled, or gets large events.
#include <algorithm>
#include <vector>

#include <gtest/gtest.h>

#include "unit/core/worker_script.hpp"

namespace postrider::core {
namespace {

JobUpdate end_with_cause(WorkerScript& script, std::uint64_t number, EndCause cause) {
  script.give(worker_input::Ended{dispatch_numbered(number), JobOutcome::retry("down"), cause});
  return script.record().at(0);
}

/// Lets time pass until the worker fetches, and returns how many jobs it asks for.
std::size_t answer_next_take(WorkerScript& script, const std::vector<Task>& tasks) {
  for (int step = 0; step < 1000 && !script.wants<worker_action::Take>(); ++step) {
    script.settle_beats();
    script.advance(milliseconds(10));
  }
  const auto limit = script.take<worker_action::Take>().request.limit;
  script.give(script.taken(tasks));
  return limit;
}

TEST(WorkerHandler, An_unavailable_handler_uses_no_attempt_and_is_probed_with_one_job) {
  WorkerScript script;
  script.run({1});
  const auto update = end_with_cause(script, 1, EndCause::handler_unavailable);
  EXPECT_EQ(update.status, DeliveryStatus::pending);
  EXPECT_EQ(update.attempts, 0);
  EXPECT_EQ(update.failure_code, "down");
  EXPECT_FALSE(script.wants<worker_action::Take>());

  EXPECT_EQ(answer_next_take(script, {task_numbered(2)}), 1U);
  EXPECT_EQ(end_with_cause(script, 2, EndCause::handler_unavailable).attempts, 0);
  EXPECT_EQ(script.told(NoticeKind::handler_unavailable).size(), 1U);

  EXPECT_EQ(answer_next_take(script, {task_numbered(3)}), 1U);
  EXPECT_EQ(answer_next_take(script, {}), 3U) << "a long probe does not block the other slots";
  script.end(3);
  EXPECT_EQ(script.told(NoticeKind::handler_recovered).size(), 1U);
}

TEST(WorkerHandler, A_stopped_job_whose_handler_was_unavailable_does_not_say_that_it_may_have_run) {
  WorkerScript script;
  script.begin();
  auto only_once = task_numbered(1);
  only_once.job.retry_delays.clear();
  answer_next_take(script, {only_once});
  script.cut_off_for(milliseconds(21'000));
  ASSERT_TRUE(script.asked<worker_action::RequestStop>(1));

  const auto update = end_with_cause(script, 1, EndCause::handler_unavailable);
  EXPECT_EQ(update.status, DeliveryStatus::pending);
  EXPECT_EQ(update.attempts, 0);
  EXPECT_EQ(update.failure_code, "interrupted");
}

TEST(WorkerHandler, A_suspect_job_without_company_uses_its_attempts) {
  WorkerScript script;
  script.run({1});
  EXPECT_EQ(end_with_cause(script, 1, EndCause::handler_suspect).attempts, 1);
  EXPECT_TRUE(script.told(NoticeKind::handler_unavailable).empty());
}

TEST(WorkerHandler, A_suspect_job_is_blamed_only_once_another_job_has_passed) {
  WorkerScript script;
  script.run({1, 2});
  EXPECT_EQ(end_with_cause(script, 1, EndCause::handler_suspect).attempts, 0);
  EXPECT_EQ(end_with_cause(script, 2, EndCause::handler_suspect).attempts, 0);
  answer_next_take(script, {task_numbered(1)});
  EXPECT_EQ(end_with_cause(script, 1, EndCause::handler_suspect).attempts, 0);

  answer_next_take(script, {task_numbered(2)});
  script.end(2);
  script.record();
  answer_next_take(script, {task_numbered(1)});
  EXPECT_EQ(end_with_cause(script, 1, EndCause::handler_suspect).attempts, 1);
}

TEST(WorkerHandler, Suspects_that_fail_together_return_at_different_times) {
  WorkerScript script;
  script.begin();
  std::vector tasks{task_numbered(1), task_numbered(2)};
  for (auto& task : tasks)
    task.job.interruptions = 4;
  answer_next_take(script, tasks);
  const auto first = end_with_cause(script, 1, EndCause::handler_suspect).available_in;
  const auto second = end_with_cause(script, 2, EndCause::handler_suspect).available_in;
  EXPECT_NE(first, second);
  EXPECT_GE(std::min(first, second), milliseconds(1000));
  EXPECT_LE(std::max(first, second), milliseconds(16'000));
}

TEST(WorkerHandler, A_stop_signal_is_a_crash_only_if_the_worker_is_not_stopped_too) {
  for (const bool stopped : {true, false}) {
    WorkerScript script;
    script.run({1});
    script.give(worker_input::Ended{dispatch_numbered(1), terminated, EndCause::stop_signal});
    script.advance(milliseconds(100));
    EXPECT_FALSE(script.wants<worker_action::Record>());
    stopped ? script.give(worker_input::Stop{}) : script.advance(milliseconds(400));
    EXPECT_EQ(script.record().at(0).status,
              stopped ? DeliveryStatus::pending : DeliveryStatus::failed);
  }
}

TEST(WorkerHandler, Nothing_is_fetched_while_running_jobs_hold_batch_bytes) {
  auto options = four_slots();
  options.batch_bytes = 1000;
  WorkerScript script(options);
  script.begin();
  auto large = task_numbered(1);
  large.checkpoint.assign(600, 'x');
  script.answer_take({large}, true);
  script.advance(milliseconds(1000));
  EXPECT_EQ(script.take<worker_action::Take>().request.max_bytes, 400U);

  large.dispatch_id = dispatch_numbered(2);
  script.give(script.taken({large}, true));
  script.advance(milliseconds(1000));
  EXPECT_FALSE(script.wants<worker_action::Take>());

  script.end(1);
  script.record();
  EXPECT_TRUE(script.wants<worker_action::Take>());
}

/// A worker with a base of 2 and a maximum of 6, whose takes get as many jobs as they ask for.
class WorkerAdaptiveConcurrency : public ::testing::Test {
 protected:
  static WorkerOptions two_to_six() {
    auto options = four_slots();
    options.base_concurrency = 2;
    options.concurrency = 6;
    return options;
  }
  void SetUp() override { script_.begin(); }

  std::size_t fill_slots(bool more = true) {
    std::vector<Task> tasks(script_.take<worker_action::Take>().request.limit);
    for (auto& task : tasks) {
      task = task_numbered(++last_number_);
      running_.push_back(last_number_);
    }
    script_.give(script_.taken(tasks, more));
    return tasks.size();
  }
  /// Ends all running jobs but the first `keep` in one step, and records them.
  void end_jobs(const JobOutcome& outcome = JobOutcome::done(), std::size_t keep = 0) {
    std::vector<WorkerInput> ends;
    for (; running_.size() > keep; running_.pop_back())
      ends.emplace_back(worker_input::Ended{dispatch_numbered(running_.back()), outcome});
    script_.give(std::move(ends));
    const auto count = script_.take<worker_action::Record>().request.updates.size();
    script_.give(worker_input::Recorded{std::vector(count, RecordAnswer::recorded)});
  }
  void reach_the_maximum() {
    for (const std::size_t expected : {2U, 4U, 6U}) {
      ASSERT_EQ(fill_slots(), expected);
      end_jobs();
    }
  }

  WorkerScript script_{two_to_six(), true, true};
  std::vector<std::uint64_t> running_;
  std::uint64_t last_number_ = 0;
};

TEST_F(WorkerAdaptiveConcurrency, Quick_jobs_raise_the_limit_and_slow_ones_reset_it) {
  reach_the_maximum();
  EXPECT_EQ(fill_slots(), 6U);
  script_.advance(milliseconds(26));
  end_jobs();
  EXPECT_EQ(fill_slots(), 2U);
}

TEST_F(WorkerAdaptiveConcurrency, A_failure_resets_the_limit) {
  reach_the_maximum();
  fill_slots();
  end_jobs(JobOutcome::retry("http_429"));
  EXPECT_EQ(fill_slots(), 2U);
}

TEST_F(WorkerAdaptiveConcurrency, The_end_of_the_backlog_resets_the_limit) {
  reach_the_maximum();
  fill_slots(false);
  end_jobs();
  EXPECT_EQ(fill_slots(), 2U);
}

TEST_F(WorkerAdaptiveConcurrency, Quick_jobs_add_no_slot_while_a_slow_one_runs) {
  reach_the_maximum();
  fill_slots();
  script_.advance(milliseconds(26));
  end_jobs(JobOutcome::done(), 1);
  for (int round = 0; round < 3; ++round) {
    EXPECT_EQ(fill_slots(), 1U);
    script_.advance(milliseconds(2));
    end_jobs(JobOutcome::done(), 1);
  }
}

}  // namespace
}  // namespace postrider::core
