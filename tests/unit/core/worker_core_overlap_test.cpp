// A worker whose store lets a take and a record overlap.
#include <chrono>

#include <gtest/gtest.h>

#include "unit/core/worker_script.hpp"

namespace postrider::core {
namespace {

using std::chrono::seconds;
using worker_action::Record;
using worker_action::Take;

TEST(WorkerCoreOverlap, The_next_jobs_are_taken_while_ends_are_recorded) {
  WorkerScript script(four_slots(), true, true);
  script.run({1, 2});
  script.give(worker_input::Woken{});
  script.advance(milliseconds(1));
  EXPECT_EQ(script.take<Take>().request.limit, 2U);
  script.end(1);
  EXPECT_EQ(script.take<Record>().request.updates.size(), 1U) << "the take is still open";
  script.end(2);
  EXPECT_FALSE(script.wants<Record>()) << "one record at a time";
  script.give(script.taken({task_numbered(3), task_numbered(4)}, true));
  EXPECT_EQ(script.starts(), 2U);
  script.advance(milliseconds(1));
  EXPECT_EQ(script.take<Take>().request.limit, 2U) << "the record is still open";
  script.give(worker_input::Recorded{{RecordAnswer::recorded}});
  script.advance(milliseconds(1));
  EXPECT_EQ(script.take<Record>().request.updates.size(), 1U);
}

TEST(WorkerCoreOverlap, JT_21_a_job_with_a_serial_slot_is_replaced_once_its_end_is_recorded) {
  WorkerScript script(four_slots(), true, true);
  script.run({1, 2});
  script.give(worker_input::Woken{});
  script.advance(milliseconds(1));
  (void)script.take<Take>();
  auto taken = script.taken({task_numbered(3), task_numbered(4)}, true);
  taken.batch.holds_slots = true;
  script.give(std::move(taken));
  script.end(3);
  script.advance(milliseconds(1));
  EXPECT_FALSE(script.wants<Take>());
  (void)script.record();
  EXPECT_EQ(script.take<Take>().request.limit, 1U);
}

TEST(WorkerCoreOverlap, Each_call_waits_a_moment_for_company_while_something_runs) {
  WorkerScript script(four_slots(), true, true);
  script.run({1, 2, 3});
  script.give(worker_input::Woken{});
  EXPECT_FALSE(script.wants<Take>()) << "more may be free in a moment";
  EXPECT_EQ(script.core_.wake_at(), script.clock_.steady() + milliseconds(1));
  script.end(1);
  EXPECT_EQ(script.record().size(), 1U) << "the first one waits for nobody";
  script.end(2);
  EXPECT_FALSE(script.wants<Record>());
  script.end(3);
  EXPECT_EQ(script.record().size(), 2U) << "nothing else can come";
  EXPECT_EQ(script.take<Take>().request.limit, 4U);
}

/// Fills ten slots by a fetch that has taken 2 ms.
void fill_ten_slots(WorkerScript& script, bool has_backlog) {
  script.begin();
  (void)script.take<Take>();
  auto taken = script.taken({}, has_backlog);
  for (std::uint64_t number = 1; number <= 10; ++number)
    taken.batch.tasks.push_back(task_numbered(number));
  script.advance(milliseconds(2));
  script.give(std::move(taken));
}

WorkerOptions ten_slots() {
  auto options = four_slots();
  options.concurrency = 10;
  return options;
}

TEST(WorkerCoreOverlap, With_a_backlog_of_quick_jobs_ten_share_a_record_and_a_fetch) {
  for (const bool calls_overlap : {true, false}) {
    WorkerScript script(ten_slots(), true, calls_overlap);
    fill_ten_slots(script, true);
    for (std::uint64_t number = 1; number <= 10; ++number) {
      script.advance(milliseconds(3));
      EXPECT_FALSE(script.wants<Take>() || script.wants<Record>()) << number;
      script.end(number);
    }
    EXPECT_EQ(script.take<Record>().request.updates.size(), 10U);
    script.give(worker_input::Recorded{std::vector(10, RecordAnswer::recorded)});
    EXPECT_EQ(script.take<Take>().request.limit, 10U);
  }
}

TEST(WorkerCoreOverlap, A_free_slot_waits_for_slow_jobs_no_longer_than_two_fetches_take) {
  WorkerScript script(ten_slots(), true, true);
  fill_ten_slots(script, true);
  script.end(1);
  EXPECT_EQ(script.core_.wake_at(), script.clock_.steady() + milliseconds(4));
  script.advance(milliseconds(4));
  EXPECT_TRUE(script.wants<Record>());
  EXPECT_EQ(script.take<Take>().request.limit, 1U);
}

TEST(WorkerCoreOverlap, Slots_that_a_fetch_has_left_free_wait_for_its_quick_jobs) {
  WorkerScript script(ten_slots(), true, true);
  fill_ten_slots(script, true);
  script.advance(milliseconds(3));
  for (std::uint64_t number = 1; number <= 10; ++number)
    script.end(number);
  (void)script.take<Take>();
  auto taken = script.taken({task_numbered(11), task_numbered(12)}, true);
  script.advance(milliseconds(1));
  script.give(std::move(taken));
  script.give(worker_input::Woken{});
  script.advance(milliseconds(4));
  EXPECT_FALSE(script.wants<Take>());
  script.advance(milliseconds(1));
  EXPECT_TRUE(script.wants<Take>()) << "they take longer than the jobs before them";
}

TEST(WorkerCoreOverlap, No_slot_waits_without_a_backlog_or_after_a_slow_job) {
  for (const bool has_backlog : {true, false}) {
    WorkerScript script(ten_slots(), true, true);
    fill_ten_slots(script, has_backlog);
    script.advance(has_backlog ? SlotGathering::longest : milliseconds(1));
    script.end(1);
    script.give(worker_input::Woken{});
    EXPECT_TRUE(script.wants<Record>() && script.wants<Take>()) << has_backlog;
  }
}

WorkerOptions collecting_for_20_ms() {
  auto options = four_slots();
  options.record_interval = milliseconds(20);
  return options;
}

TEST(WorkerCoreOverlap, Successes_within_the_record_interval_share_a_transaction) {
  WorkerScript script(collecting_for_20_ms(), true, true);
  script.run({1, 2, 3});
  script.end(1);
  EXPECT_EQ(script.record().size(), 1U) << "the first one waits for nobody";
  script.end(2);
  script.advance(milliseconds(19));
  script.end(3);
  EXPECT_FALSE(script.wants<Record>());
  EXPECT_EQ(script.core_.wake_at(), script.clock_.steady() + milliseconds(1));
  script.advance(milliseconds(1));
  EXPECT_EQ(script.record().size(), 2U);
}

TEST(WorkerCoreOverlap, A_value_a_failure_and_a_stop_do_not_wait_for_the_record_interval) {
  for (const auto& last :
       {JobOutcome::done_with("1"), JobOutcome::fail("no", ""), JobOutcome::done()}) {
    WorkerScript script(collecting_for_20_ms(), true, true);
    script.run({1, 2, 3});
    script.end(1);
    (void)script.record();
    script.end(2);
    script.end(3, last);
    if (last == JobOutcome::done()) script.give(worker_input::Stop{});
    EXPECT_EQ(script.record().size(), 2U);
  }
}

TEST(WorkerCoreOverlap, A_recorded_end_hurries_no_take_that_failed) {
  WorkerScript script(four_slots(), true, true);
  script.run({1, 2});
  script.give(worker_input::Woken{});
  script.advance(milliseconds(1));
  (void)script.take<Take>();
  script.fail_take();
  script.end(1);
  (void)script.record();
  script.advance(milliseconds(1));
  EXPECT_FALSE(script.wants<Take>());
  EXPECT_TRUE(script.told(NoticeKind::store_recovered).empty()) << "takes fail still";
  script.live_for(seconds(1));
  EXPECT_EQ(script.told(NoticeKind::store_recovered).size(), 1U);
}

TEST(WorkerCoreOverlap, Nothing_is_taken_while_ends_cannot_be_recorded) {
  WorkerScript script(four_slots(), true, true);
  script.run({1, 2});
  script.end(1);
  (void)script.take<Record>();
  script.fail_record();
  script.give(worker_input::Woken{});
  script.advance(milliseconds(1));
  EXPECT_FALSE(script.wants<Take>());
  script.wait_until_recording();
  script.give(worker_input::Woken{});
  EXPECT_FALSE(script.wants<Take>()) << "nor while it is tried again";
  (void)script.record();
  EXPECT_TRUE(script.wants<Take>());
}

TEST(WorkerCoreOverlap, Ends_that_are_not_recorded_bound_what_is_taken) {
  WorkerScript script(four_slots(), true, true);
  script.run({1, 2, 3, 4});
  for (const std::uint64_t number : {1U, 2U, 3U, 4U})
    script.end(number);
  (void)script.take<Record>();  // it takes long
  script.give(worker_input::Woken{});
  EXPECT_EQ(script.take<Take>().request.limit, 4U);
  script.give(script.taken({task_numbered(5), task_numbered(6)}, true));
  script.end(5);
  script.end(6);
  script.give(worker_input::Woken{});
  EXPECT_EQ(script.take<Take>().request.limit, 2U) << "6 of 8 ends are not recorded";
  script.give(script.taken({task_numbered(7), task_numbered(8)}, true));
  script.end(7);
  script.end(8);
  script.give(worker_input::Woken{});
  script.advance(milliseconds(10));
  EXPECT_FALSE(script.wants<Take>()) << "although all slots are free";
  EXPECT_EQ(script.core_.unrecorded(), 8U);
  script.give(worker_input::Recorded{{RecordAnswer::recorded}});
  EXPECT_EQ(script.take<Take>().request.limit, 1U);
}

}  // namespace
}  // namespace postrider::core
