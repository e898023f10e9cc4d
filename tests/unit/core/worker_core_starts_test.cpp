// What a worker fetches for a handler that cannot begin everything, and what uses no attempt.
#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include <gmock/gmock.h>

#include "core/jobs/job_expiry.hpp"
#include "core/jobs/job_verdict.hpp"
#include "core/worker/release_brake.hpp"
#include "core/worker/start_line.hpp"
#include "worker_script.hpp"

namespace postrider::core {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;

constexpr Instant t0 = Instant() + std::chrono::hours(1);

JobOutcome snooze_with(std::string_view code) {
  auto outcome = JobOutcome::snooze(seconds(1));
  outcome.code = code;
  return outcome;
}

/// Fills the line of "mail", lets all begin after `wait`, and returns the room that is left then.
std::size_t room_after_round(StartLine& line, milliseconds wait) {
  const auto count = line.room("mail");
  for (std::size_t number = 0; number < count; ++number)
    line.enter(dispatch_numbered(number), "mail", t0);
  EXPECT_EQ(line.room("mail"), 0U);
  for (std::size_t number = 0; number < count; ++number)
    EXPECT_EQ(line.leave(dispatch_numbered(number), t0 + wait), wait);
  return line.room("mail");
}

TEST(StartLine, Prompt_starts_double_the_lead_of_their_queue_and_late_ones_take_it_back) {
  StartLine line;
  for (const std::size_t lead : {8U, 16U, 32U})
    EXPECT_EQ(room_after_round(line, StartLine::prompt), lead);
  EXPECT_EQ(line.room("reports"), StartLine::least_lead);
  EXPECT_EQ(room_after_round(line, seconds(1)), StartLine::least_lead);
}

TEST(StartLine, A_trickle_of_jobs_does_not_raise_the_lead) {
  StartLine line;
  for (std::uint64_t number = 0; number < 100; ++number) {
    line.enter(dispatch_numbered(number), "mail", t0);
    line.leave(dispatch_numbered(number), t0);
  }
  EXPECT_EQ(line.room("mail"), StartLine::least_lead);
}

TEST(StartLine, The_surplus_is_recalled_first_and_tasks_of_a_broker_only_by_a_stop) {
  StartLine line;
  EXPECT_EQ(room_after_round(line, {}), 8U);
  for (std::uint64_t number = 0; number < 6; ++number)
    line.enter(dispatch_numbered(number), "mail", t0);
  line.enter(dispatch_numbered(9), StartLine::broker_line, t0);

  EXPECT_EQ(line.next_recall(), t0 + StartLine::surplus_patience);
  EXPECT_EQ(line.take_recalls(t0 + StartLine::surplus_patience, false),
            (std::vector{dispatch_numbered(4), dispatch_numbered(5)}));
  EXPECT_EQ(line.next_recall(), t0 + StartLine::patience);
  EXPECT_EQ(line.take_recalls(t0 + StartLine::patience, false).size(), 4U);
  EXPECT_EQ(line.room("mail"), 0U) << "the handler has not answered yet";
  EXPECT_EQ(line.next_recall(), std::nullopt);
  EXPECT_EQ(line.take_recalls(t0, true), std::vector{dispatch_numbered(9)});
}

TEST(ReleaseBrake, Only_several_jobs_that_keep_failing_lower_the_limit_and_successes_lift_it) {
  ReleaseBrake brake({}, 100);
  EXPECT_FALSE(brake.on_repeated_release(delivery_numbered(1), t0, 10, t0));
  EXPECT_FALSE(brake.on_repeated_release(delivery_numbered(1), t0, 10, t0));
  EXPECT_TRUE(brake.on_repeated_release(delivery_numbered(2), t0, 10, t0 + seconds(1)));
  EXPECT_FALSE(brake.on_repeated_release(delivery_numbered(3), t0, 9, t0 + seconds(1)));
  EXPECT_EQ(brake.limit(), 5U);
  brake.on_completed(t0 + seconds(2));
  EXPECT_EQ(brake.limit(), 6U);
  brake.advance(brake.next_rise().value());
  EXPECT_EQ(brake.limit(), 12U);
}

TEST(ReleaseBrake, A_long_outage_slows_nothing_and_a_repeated_cut_off_holds_the_limit_down) {
  ReleaseBrake brake({}, 100);
  brake.on_cut_off(10, t0);
  EXPECT_FALSE(brake.on_heartbeat(t0 + minutes(1)));
  EXPECT_EQ(brake.next_rise(), std::nullopt);

  for (const auto at : {t0 + minutes(2), t0 + minutes(3)}) {
    brake.on_cut_off(10, at);
    EXPECT_TRUE(brake.on_heartbeat(at));
    EXPECT_EQ(brake.limit(), 5U);
    for (int job = 0; job < 5; ++job)
      brake.on_completed(at + seconds(24));
    EXPECT_EQ(brake.limit(), at == t0 + minutes(2) ? 10U : 5U);
  }
}

TEST(JobVerdict, A_job_that_keeps_losing_the_database_waits_longer_and_uses_no_attempt) {
  auto job = task_numbered(1).job;
  for (const int delay : {1, 1, 2, 4, 8, 16, 32, 60, 60}) {
    const auto update = judge_job(job, dispatch_numbered(0), snooze_with("database_failed"));
    EXPECT_EQ(update.available_in, seconds(delay));
    EXPECT_EQ(update.attempts, 0);
    job.snoozes = update.snoozes;
    job.last_code = update.failure_code;
  }
  EXPECT_EQ(judge_job(job, dispatch_numbered(0), snooze_with("later")).available_in, seconds(1));
}

WorkerOptions many_slots(std::vector<QueueShare> queues = {{"shipping", 1}}) {
  WorkerOptions options;
  options.queues = std::move(queues);
  options.concurrency = 100;
  return options;
}

/// A worker whose handler reports starts.
struct Reporting : WorkerScript {
  explicit Reporting(bool calls_overlap = false)
      : WorkerScript(many_slots(), false, calls_overlap, true, true) {
    begin();
  }

  /// Answers the open take with a backlog of jobs. Returns how many it has asked for.
  std::size_t fetch(milliseconds timeout = minutes(10)) {
    std::vector<Task> tasks;
    for (auto left = take<worker_action::Take>().request.queues.at(0).at_most; left > 0; --left) {
      auto& task = tasks.emplace_back(task_numbered(++last));
      task.until_timeout = timeout;
      task.job.timeout_limit = std::chrono::hours(24);
      task.job.max_deaths = 2;
    }
    give(taken(tasks, true));
    return tasks.size();
  }
  void report(std::uint64_t first, std::uint64_t until, bool started) {
    std::vector<WorkerInput> inputs;
    for (auto number = first; number <= until; ++number)
      inputs.emplace_back(worker_input::Started{dispatch_numbered(number), started});
    give(std::move(inputs));
  }

  std::uint64_t last = 0;
};

TEST(WorkerStarts, It_fetches_by_what_has_started_and_reaches_its_concurrency_in_a_few_rounds) {
  Reporting worker;
  for (const std::size_t batch : {4U, 8U, 16U, 32U, 40U}) {
    EXPECT_EQ(worker.fetch(), batch);
    EXPECT_FALSE(worker.wants<worker_action::Take>());
    worker.report(worker.last - batch + 1, worker.last, true);
  }
  EXPECT_FALSE(worker.wants<worker_action::Take>());
}

TEST(WorkerStarts, A_recalled_job_keeps_its_place_and_is_charged_nothing) {
  Reporting worker(true);
  worker.fetch();
  worker.report(1, 4, false);
  worker.live_for(StartLine::patience);
  EXPECT_TRUE(worker.asked<worker_action::Recall>(1));
  worker.end(1, snooze_with("not_started"));
  EXPECT_FALSE(worker.wants<worker_action::Take>()) << "it would pass over the job";
  const auto update = worker.record().at(0);
  EXPECT_TRUE(worker.wants<worker_action::Take>());
  EXPECT_TRUE(update.keeps_place);
  EXPECT_EQ(update.attempts + update.snoozes + update.interruptions + update.deaths, 0);
  EXPECT_EQ(update.failure_code, "");
}

bool stops_after_its_handlers_hang(std::size_t queue_limit, std::uint64_t hanging,
                                   std::uint64_t sound) {
  WorkerScript worker(many_slots({{"shipping", 1, queue_limit}}), false, false, true, true);
  worker.begin();
  std::vector<Task> tasks;
  for (std::uint64_t number = 1; number <= hanging + sound; ++number)
    tasks.emplace_back(task_numbered(number)).until_timeout =
        number <= hanging ? seconds(1) : minutes(9);
  worker.answer_take(tasks);
  for (const auto& task : tasks)
    worker.give(worker_input::Started{task.dispatch_id, true});
  worker.live_for(seconds(7));
  if (queue_limit == 0) {
    worker.advance(seconds(1));
    worker.settle_beats();
    worker.answer_take({task_numbered(9)});
    worker.give(worker_input::Started{dispatch_numbered(9), false});
    worker.live_for(StartLine::patience + seconds(1));
  }
  return !worker.told(NoticeKind::worker_quiet).empty();
}

TEST(WorkerStarts, It_asks_for_a_restart_when_only_stuck_handlers_hold_what_a_queue_needs) {
  EXPECT_TRUE(stops_after_its_handlers_hang(2, 2, 0)) << "the queue's limit";
  EXPECT_FALSE(stops_after_its_handlers_hang(2, 1, 1));
  EXPECT_TRUE(stops_after_its_handlers_hang(0, 2, 0)) << "the pool";
  EXPECT_FALSE(stops_after_its_handlers_hang(0, 1, 1));
}

TEST(JobVerdict, A_job_that_expires_after_an_attempt_without_a_result_says_that_it_may_have_run) {
  auto job = task_numbered(1).job;
  const auto code_after = [&](const char* last_code) {
    job.last_code = last_code;
    const auto update = judge_job(job, dispatch_numbered(0), expired_outcome());
    EXPECT_TRUE(has_expired(update));
    return update.failure_code;
  };
  for (const auto* code : {"", "exception", "no_handler"})
    EXPECT_EQ(code_after(code), "expired") << code;
  for (const auto* code : {"crash_suspect", "worker_died", "timed_out", "database_failed"})
    EXPECT_EQ(code_after(code), "expired_in_doubt") << code;
  job.interruptions = 1;
  EXPECT_EQ(code_after("no_handler"), "expired_in_doubt");
}

TEST(WorkerStarts, A_job_that_is_given_back_unasked_is_counted) {
  Reporting worker;
  worker.fetch();
  worker.end(1, snooze_with("not_started"));
  EXPECT_EQ(worker.record().at(0).snoozes, 1);
}

TEST(WorkerStarts, A_fetch_that_was_held_up_uses_no_attempt_of_a_job_with_a_short_timeout) {
  WorkerScript worker(many_slots());
  worker.begin();
  std::vector tasks{task_numbered(1), task_numbered(2)};
  tasks[0].until_timeout = seconds(2);
  tasks[1].until_timeout = minutes(1);
  (void)worker.take<worker_action::Take>();
  const auto answer = worker.taken(tasks);
  worker.advance(seconds(3));
  worker.give(answer);

  EXPECT_EQ(worker.starts(), 1U);
  const auto update = worker.record().at(0);
  EXPECT_EQ(update.status, DeliveryStatus::pending);
  EXPECT_EQ(update.attempts, 0);
}

TEST(WorkerStarts, A_timeout_counts_from_the_start) {
  Reporting worker;
  worker.fetch(seconds(2));
  worker.report(1, 1, true);
  worker.report(2, 4, false);
  worker.advance(seconds(1));
  EXPECT_EQ(worker.take<worker_action::Beat>().holds.size(), 4U);
  worker.give(worker.alive());
  worker.live_for(milliseconds(1500));
  EXPECT_TRUE(worker.asked<worker_action::RequestStop>(1));
  worker.end(1, JobOutcome::cancelled());
  EXPECT_EQ(worker.record().at(0).failure_code, "timed_out");

  worker.report(2, 2, true);
  worker.live_for(milliseconds(1999));
  EXPECT_FALSE(worker.asked<worker_action::RequestStop>(2));
  worker.live_for(milliseconds(1));
  EXPECT_TRUE(worker.asked<worker_action::RequestStop>(2));
}

TEST(WorkerStarts, A_job_that_freezes_the_process_before_it_is_reported_still_times_out) {
  Reporting worker;
  worker.fetch(seconds(2));
  worker.report(2, 4, false);
  worker.live_for(seconds(1));
  worker.give(worker_input::Responsive{false});
  worker.live_for(seconds(2));
  std::vector<WorkerInput> ends;
  for (std::uint64_t number = 1; number <= 4; ++number)
    ends.emplace_back(worker_input::Ended{dispatch_numbered(number), killed});
  EXPECT_TRUE(worker.asked<worker_action::RequestStop>(1));
  worker.give(std::move(ends));
  const auto updates = worker.record();
  ASSERT_EQ(updates.size(), 4U);
  for (const auto& update : updates)
    EXPECT_EQ(update.failure_code,
              update.dispatch_id == dispatch_numbered(1) ? "crash_suspect" : "");
}

TEST(WorkerStarts, A_stop_recalls_what_waits_and_is_still_clean) {
  Reporting worker;
  worker.fetch();
  worker.give(worker_input::Stop{});
  for (std::uint64_t number = 1; number <= 4; ++number) {
    EXPECT_TRUE(worker.asked<worker_action::Recall>(number));
    worker.end(number, snooze_with("not_started"));
    worker.record();
  }
  worker.beat_until_done();
  EXPECT_TRUE(worker.take<worker_action::Done>().report.clean());
}

TEST(WorkerStarts, Jobs_that_shut_out_the_heartbeat_run_again_at_half_the_number) {
  WorkerScript worker(many_slots());
  worker.run({1, 2, 3, 4, 5, 6});
  worker.cut_off_for(seconds(21));
  for (std::uint64_t number = 1; number <= 6; ++number) {
    worker.end(number, JobOutcome::cancelled());
    const auto update = worker.record().at(0);
    EXPECT_EQ(update.failure_code, "database_failed");
    EXPECT_EQ(update.interruptions, 1);
  }
  worker.advance(seconds(5));
  worker.beat();
  EXPECT_EQ(worker.take<worker_action::Take>().request.limit, 3U);
  EXPECT_EQ(worker.told(NoticeKind::worker_slowed).size(), 1U);
}

TEST(WorkerStarts, A_failure_after_the_stop_for_an_outage_uses_no_attempt) {
  for (const auto& end : {JobOutcome::retry("pool_timeout"), JobOutcome::fail("exit_1")}) {
    WorkerScript worker(many_slots());
    worker.run({1});
    worker.cut_off_for(seconds(21));
    worker.end(1, end);
    const auto update = worker.record().at(0);
    EXPECT_EQ(update.failure_code, "database_failed");
    EXPECT_EQ(update.attempts, 0);
  }
}

TEST(WorkerStarts, A_handler_may_learn_of_its_cancellation_before_the_heartbeat) {
  WorkerScript worker(many_slots());
  worker.run({1});
  worker.give(worker_input::Extended{dispatch_numbered(1), seconds(60), worker.clock_.steady(),
                                     false, true});
  worker.end(1, JobOutcome::cancelled());
  EXPECT_EQ(worker.record().at(0).status, DeliveryStatus::cancelled);
  EXPECT_EQ(worker.told(NoticeKind::job_cancelled).size(), 1U);
}

TEST(WorkerStarts, A_queue_at_its_own_limit_leaves_its_share_to_the_others) {
  WorkerScript worker(many_slots({{"shipping", 1, 2}, {"mail", 1}}));
  worker.begin();
  const auto asked = [&] {
    std::string text;
    for (const auto& [queue, at_most] : worker.take<worker_action::Take>().request.queues)
      text += queue + "=" + std::to_string(at_most) + " ";
    return text;
  };
  EXPECT_EQ(asked(), "shipping=2 mail=98 ");
  worker.give(worker.taken({task_numbered(1), task_numbered(2)}, true));
  worker.give(worker_input::Woken{});
  EXPECT_EQ(asked(), "mail=98 ");
  worker.give(worker.taken({}));
  worker.end(1);
  worker.record();
  EXPECT_THAT(asked(), ::testing::HasSubstr("shipping=1 "));
}

}  // namespace
}  // namespace postrider::core
