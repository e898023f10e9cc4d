// Jobs that crash or freeze the process that they share, and handlers that do not stop.
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "core/jobs/job_isolation.hpp"
#include "worker_script.hpp"

namespace postrider::core {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;

const WorkerDeath exit_code_3{0, 3, false};

Task task_after(std::uint64_t number, std::string_view last_code = {}) {
  auto task = task_numbered(number);
  task.job.max_deaths = 2;
  task.job.timeout_limit = std::chrono::hours(24);
  task.job.last_code = last_code;
  return task;
}

Task task_after_crashes(std::uint64_t number, int crashes) {
  auto task = task_after(number, suspect_code(crashes));
  task.job.interruptions = crashes;
  return task;
}

/// A worker with four slots in one process, which is its parent unless it can be killed.
struct SharedProcess : WorkerScript {
  explicit SharedProcess(const std::vector<Task>& tasks, bool can_kill = true)
      : WorkerScript(four_slots(), can_kill, false, true) {
    begin();
    answer_take(tasks, true);
  }
  std::vector<std::string> recorded_codes() {
    std::vector<std::string> codes;
    while (core_.unrecorded() > 0) {
      for (const auto& update : record())
        codes.push_back(update.failure_code + "/" + std::to_string(update.attempts));
    }
    return codes;
  }
};

using Codes = std::vector<std::string>;

TEST(WorkerFaults, A_crash_with_several_jobs_charges_only_those_that_forbid_a_second_run) {
  auto strict = task_after(3);
  strict.job.max_deaths = 0;
  SharedProcess worker({task_after(1), task_after(2), strict});
  for (const auto number : {1U, 2U, 3U})
    worker.end(number, exit_code_3);
  EXPECT_EQ(worker.recorded_codes(),
            (Codes{"crash_suspect/0", "crash_suspect/0", "exited_without_result/1"}));
}

TEST(WorkerFaults, Suspects_of_one_or_two_crashes_run_together_and_the_second_spreads_them) {
  SharedProcess worker({task_after_crashes(0x4000, 1), task_after_crashes(0xC000, 1),
                        task_after_crashes(3, 2), task_after(4)});
  EXPECT_EQ(worker.starts(), 4U);
  std::vector<WorkerInput> deaths;
  for (const auto number : {0x4000U, 0xC000U, 3U, 4U})
    deaths.emplace_back(worker_input::Ended{dispatch_numbered(number), killed});
  worker.give(std::move(deaths));
  std::vector<milliseconds> delays;
  for (const auto& update : worker.record())
    delays.push_back(update.available_in);
  const auto quarter = JobIsolation::spread / 4;
  EXPECT_EQ(delays, (std::vector{quarter, 3 * quarter, milliseconds(0), milliseconds(0)}));
}

TEST(WorkerFaults, A_lone_job_is_charged_with_a_kill_from_outside_only_from_the_fifth_on) {
  for (const auto& kill : {killed, WorkerDeath{}, WorkerDeath{0, 137, false}}) {
    auto task = task_after(1);
    task.job.on_worker_death = OnWorkerDeath::retry;
    for (int kills = 1; kills <= 5; ++kills) {
      SharedProcess worker({task});
      worker.end(1, kill);
      const auto update = worker.record().at(0);
      EXPECT_EQ(update.deaths, kills < 5 ? 0 : 1) << kills;
      EXPECT_EQ(update.attempts, update.deaths);
      task.job.last_code = update.failure_code;
      task.job.interruptions = update.interruptions;
    }
  }
}

TEST(WorkerFaults, A_crash_with_a_known_cause_or_under_the_policy_fail_is_not_forgiven) {
  auto job = task_after(1).job;
  EXPECT_FALSE(is_forgiven(job, killed));
  job.on_worker_death = OnWorkerDeath::retry;
  EXPECT_TRUE(is_forgiven(job, killed));
  for (const auto& death : {exit_code_3, WorkerDeath{11, {}, false}, WorkerDeath{9, {}, true}})
    EXPECT_FALSE(is_forgiven(job, death));
}

TEST(WorkerFaults, After_three_crashes_suspects_take_turns_and_one_that_crashes_is_charged) {
  SharedProcess worker({task_after_crashes(1, 3), task_after_crashes(2, 3)});
  EXPECT_EQ(worker.starts(), 0U) << "the second is still dispatched to this worker";
  EXPECT_EQ(worker.recorded_codes(), Codes{"crash_suspect_again/0"});
  EXPECT_EQ(worker.starts(), 1U);
  EXPECT_FALSE(worker.wants<worker_action::Take>());

  worker.end(1, exit_code_3);
  EXPECT_EQ(worker.take<worker_action::Take>().request.limit, 1U);
  worker.give(worker.taken({}, false));
  EXPECT_EQ(worker.recorded_codes(), Codes{"exited_without_result/1"});
}

TEST(WorkerFaults, A_long_suspect_keeps_the_worker_to_itself_only_for_its_probation) {
  SharedProcess worker({task_after_crashes(1, 3)});
  EXPECT_EQ(worker.starts(), 1U);
  worker.live_for(JobIsolation::probation - milliseconds(1));
  worker.advance(milliseconds(1));
  worker.answer_take({task_after(2)});
  EXPECT_EQ(worker.starts(), 1U);

  worker.end(1, exit_code_3);
  worker.end(2, exit_code_3);
  EXPECT_EQ(worker.recorded_codes(), (Codes{"crash_suspect_again/0", "crash_suspect/0"}));
}

TEST(WorkerFaults, A_strong_suspect_waits_for_all_others_and_then_gets_its_whole_timeout) {
  auto suspect = task_after(2, "worker_died");
  suspect.until_timeout = seconds(30);
  SharedProcess worker({task_after(1), suspect});
  EXPECT_EQ(worker.starts(), 1U);
  worker.live_for(minutes(2));
  worker.advance(seconds(5));
  const auto holds = worker.take<worker_action::Beat>().holds;
  ASSERT_EQ(holds.size(), 1U);
  EXPECT_EQ(holds[0].dispatch_id, dispatch_numbered(2));
  worker.give(worker.alive());
  EXPECT_EQ(worker.starts(), 0U);

  worker.end(1);
  EXPECT_EQ(worker.recorded_codes(), Codes{"/0"});
  EXPECT_EQ(worker.take<worker_action::Start>().task.until_timeout, seconds(30));
}

TEST(WorkerFaults, A_stop_gives_a_waiting_suspect_back_as_a_suspect) {
  SharedProcess worker({task_after(1), task_after(2, "worker_died")});
  worker.give(worker_input::Stop{});
  EXPECT_EQ(worker.recorded_codes(), Codes{"worker_died/0"});
}

TEST(WorkerFaults, A_frozen_process_gets_no_jobs_and_its_timeouts_charge_nobody) {
  SharedProcess worker({task_after(1), task_after(2)}, false);
  worker.settle_takes();
  worker.give(worker_input::Responsive{false});
  worker.live_for(minutes(9));
  worker.give(worker_input::Woken{});
  EXPECT_FALSE(worker.wants<worker_action::Take>());
  EXPECT_EQ(worker.core_.info().state, WorkerState::quiet);
  EXPECT_EQ(worker.told(NoticeKind::handler_unresponsive).size(), 1U);

  worker.live_for(minutes(1));
  EXPECT_EQ(worker.core_.unrecorded(), 0U) << "their retries would run beside them";
  worker.live_for(seconds(5));
  EXPECT_EQ(worker.recorded_codes(), (Codes{"crash_suspect/0", "crash_suspect/0"}));
  worker.beat_until_done();
  EXPECT_TRUE(worker.take<worker_action::Done>().error.has_value());
}

TEST(WorkerFaults, A_process_that_answers_again_gets_jobs_again) {
  SharedProcess worker({}, false);
  worker.settle_takes();
  worker.give(worker_input::Responsive{false});
  worker.live_for(minutes(1));
  worker.give(worker_input::Responsive{true});
  EXPECT_TRUE(worker.wants<worker_action::Take>());
  EXPECT_EQ(worker.core_.info().state, WorkerState::running);
}

TEST(WorkerFaults, A_job_times_out_only_when_its_handler_has_ended) {
  SharedProcess worker({task_after(1)}, false);
  worker.live_for(minutes(11));
  EXPECT_TRUE(worker.asked<worker_action::RequestStop>(1));
  EXPECT_EQ(worker.told(NoticeKind::handler_stuck).size(), 1U);
  EXPECT_EQ(worker.core_.unrecorded(), 0U);

  worker.end(1, JobOutcome::retry("late"));
  EXPECT_EQ(worker.recorded_codes(), Codes{"timed_out/1"});
}

TEST(SharedCrashes, Jobs_of_a_shared_process_are_included_if_they_had_company_or_are_forgiven) {
  const auto lost_by = [](const WorkerId& worker) { return LostAttempt{{}, {}, true, worker}; };
  const WorkerId separate(numbered_uuid(1, 1));
  const auto crowded = as_shared_process(WorkerId(numbered_uuid(1, 2)));
  const auto lone = as_shared_process(WorkerId(numbered_uuid(1, 3)));
  LostBatch batch;
  batch.attempts = {lost_by(separate), lost_by(separate), lost_by(crowded), lost_by(crowded),
                    lost_by(lone)};
  SharedCrashes crashes;
  crashes.on_found(batch);
  EXPECT_FALSE(crashes.includes(lost_by(separate)));
  EXPECT_TRUE(crashes.includes(lost_by(crowded)));
  EXPECT_FALSE(crashes.includes(lost_by(lone)));
  auto retried = lost_by(lone);
  retried.job.on_worker_death = OnWorkerDeath::retry;
  retried.job.max_deaths = 2;
  EXPECT_TRUE(crashes.includes(retried)) << "its worker may have been killed";
  retried.worker = separate;
  EXPECT_FALSE(crashes.includes(retried));

  batch.attempts = {lost_by(crowded)};
  crashes.on_found(batch);
  EXPECT_TRUE(crashes.includes(lost_by(crowded))) << "it is the rest of the previous batch";
}

}  // namespace
}  // namespace postrider::core
