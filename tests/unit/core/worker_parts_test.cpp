// The invariants of the parts of the worker's core, each without the core.
#include <chrono>
#include <set>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "core/jobs/job_notices.hpp"
#include "core/worker/fair_share.hpp"
#include "unit/core/worker_script.hpp"

namespace postrider::core {
namespace {

using namespace std::chrono_literals;

class WorkerPart : public ::testing::Test {
 protected:
  WorkerPart() { step_.begin(clock_.steady()); }

  void pass(milliseconds time) { step_.begin(step_.now() + time); }
  /// Ends the step, and counts its actions of one type.
  template <class Action>
  int asked() {
    int count = 0;
    for (const auto& action : step_.finish())
      count += std::holds_alternative<Action>(action) ? 1 : 0;
    return count;
  }

  testing::ManualClock clock_;
  std::unique_ptr<Random> random_ = seeded_random(1);
  const WorkerOptions options_ = four_slots();
  const WorkerId worker_{numbered_uuid(0xF0, 1)};
  const Error outage_ = WorkerScript::error(Disposition::retry);
  CurrentStep step_{"worker"};
  WorkerPhase phase_{options_, true};
};

using CurrentStepTest = WorkerPart;

TEST_F(CurrentStepTest, Actions_leave_once_and_in_order) {
  step_.ask(worker_action::CancelSource{});
  step_.log(NoticeKind::store_failed, "detail", "code");
  const auto actions = step_.finish();
  ASSERT_EQ(actions.size(), 2U);
  EXPECT_EQ(std::get<worker_action::Notify>(actions.back()).notice.code, "code");
  EXPECT_TRUE(step_.finish().empty());
}

using WorkerPhaseTest = WorkerPart;

TEST_F(WorkerPhaseTest, A_second_stop_shortens_the_time_to_record) {
  const auto now = step_.now();
  EXPECT_EQ(phase_.record_until(), Instant::max());
  phase_.enter(WorkerPhase::quiet, now);
  EXPECT_EQ(phase_.deadline(), now + options_.grace);
  EXPECT_EQ(phase_.record_until(), now + options_.grace + options_.hard_grace);
  phase_.enter(WorkerPhase::stopping, now);
  EXPECT_EQ(phase_.record_until(), now + options_.hard_grace);
}

TEST_F(WorkerPhaseTest, Only_attempts_that_can_be_killed_are_waited_for) {
  for (const bool can_kill : {true, false}) {
    WorkerPhase phase(options_, can_kill);
    phase.enter(WorkerPhase::killing, step_.now());
    EXPECT_EQ(phase.abandons_attempts(step_.now()), !can_kill);
    EXPECT_TRUE(phase.abandons_attempts(step_.now() + WorkerPhase::kill_timeout));
  }
}

class HeartbeatsTest : public WorkerPart {
 protected:
  void beat(bool known = true) {
    ASSERT_TRUE(heartbeats_.prepare(false));
    (void)heartbeats_.send(0);
    heartbeats_.on_answer({{known, {}, {}}, step_.now()}, false);
  }

  IdGenerator ids_{clock_, *random_};
  Heartbeats heartbeats_{step_, {worker_, "", "", 0, "", {}}, options_, false, ids_, *random_};
};

TEST_F(HeartbeatsTest, Only_one_is_open_at_a_time) {
  (void)heartbeats_.send(0);
  heartbeats_.hurry();
  EXPECT_FALSE(heartbeats_.prepare(false));
  heartbeats_.on_failure(outage_);
  EXPECT_TRUE(heartbeats_.prepare(false));
}

TEST_F(HeartbeatsTest, A_silent_worker_is_cut_off_once_before_it_can_be_declared_dead) {
  beat();
  EXPECT_GT(heartbeats_.fetch_until(), step_.now());
  EXPECT_FALSE(heartbeats_.take_cut_off());
  pass(options_.dead_after - options_.heartbeat);
  EXPECT_LT(heartbeats_.fetch_until(), step_.now());
  EXPECT_FALSE(heartbeats_.vouch_for(worker_));
  EXPECT_TRUE(heartbeats_.take_cut_off());
  EXPECT_FALSE(heartbeats_.take_cut_off());
}

TEST_F(HeartbeatsTest, An_id_that_was_declared_dead_is_replaced) {
  beat();
  heartbeats_.hurry();
  beat(false);
  beat();
  EXPECT_FALSE(heartbeats_.vouch_for(worker_));
  EXPECT_TRUE(heartbeats_.vouch_for(heartbeats_.info().id));
}

using JobStoreCallsTest = WorkerPart;

TEST_F(JobStoreCallsTest, Fetches_and_records_take_turns_unless_they_may_overlap) {
  for (const bool overlap : {true, false}) {
    JobStoreCalls calls(step_, overlap, *random_);
    calls.open(JobStoreCalls::record, worker_);
    EXPECT_TRUE(calls.is_busy(JobStoreCalls::record));
    EXPECT_EQ(calls.is_busy(JobStoreCalls::fetch), !overlap);
    EXPECT_EQ(calls.fetch_precedes_record(), !overlap);
  }
}

TEST_F(JobStoreCallsTest, Each_kind_backs_off_alone_and_an_outage_is_logged_once) {
  JobStoreCalls calls(step_, true, *random_);
  for (const auto kind : {JobStoreCalls::fetch, JobStoreCalls::record}) {
    EXPECT_LE(calls.ready_at(kind), step_.now());
    calls.open(kind, worker_);
    calls.on_failure(kind, outage_, Instant::max());
    EXPECT_GT(calls.ready_at(kind), step_.now());
  }
  EXPECT_EQ(asked<worker_action::Notify>(), 1);
  for (const auto kind : {JobStoreCalls::fetch, JobStoreCalls::record}) {
    EXPECT_TRUE(calls.store_fails());
    calls.open(kind, worker_);
    calls.on_success(kind);
  }
  EXPECT_EQ(asked<worker_action::Notify>(), 1);
}

class ResultQueueTest : public WorkerPart {
 protected:
  ResultQueueTest() {
    for (const auto number : {1U, 2U}) {
      JobUpdate update;
      update.dispatch_id = dispatch_numbered(number);
      results_.add(std::move(update), ResultQueue::Kind::reported, {});
    }
    results_.record();
  }

  ResultQueue results_{step_, phase_, 0ms};
};

TEST_F(ResultQueueTest, Results_are_kept_until_a_shutdown_has_no_more_time) {
  phase_.enter(WorkerPhase::stopping, step_.now());
  results_.on_failure();
  EXPECT_EQ(results_.size(), 2U);
  results_.record();
  pass(options_.hard_grace);
  results_.on_failure();
  EXPECT_EQ(results_.size(), 0U);
  EXPECT_EQ(results_.report().unrecorded, 2U);
}

TEST_F(ResultQueueTest, A_refused_result_holds_up_no_other) {
  EXPECT_FALSE(results_.on_refusal(outage_));
  results_.record();
  EXPECT_EQ(results_.on_refusal(outage_), dispatch_numbered(1));
  results_.record();
  results_.on_answers({RecordAnswer::recorded});
  EXPECT_EQ(results_.report().completed, 1U);
  EXPECT_EQ(results_.report().unrecorded, 1U);
}

TEST_F(ResultQueueTest, A_locked_result_waits_apart_and_returns) {
  results_.on_answers({RecordAnswer::locked, RecordAnswer::recorded});
  EXPECT_EQ(results_.size(), 0U);
  std::set unheld{dispatch_numbered(1), dispatch_numbered(2)};
  results_.erase_held(unheld);
  EXPECT_EQ(unheld, std::set{dispatch_numbered(2)});
  pass(1s);
  results_.retry_locked();
  EXPECT_EQ(results_.size(), 1U);
}

class AttemptJudgeTest : public WorkerPart {
 protected:
  bool end(const AttemptEnd& how, EndCause cause = EndCause::job) {
    return judge_.on_ended(AttemptFacts(facts_), AttemptJudge::interpret(facts_, how), cause,
                           false);
  }
  JobUpdate result() {
    EXPECT_EQ(results_.size(), 1U);
    results_.record();
    auto update = results_.recording().at(0).update;
    results_.on_answers({RecordAnswer::recorded});
    return update;
  }

  ResultQueue results_{step_, phase_, 0ms};
  AttemptJudge judge_{step_, phase_, worker_, results_, true, false, *random_};
  AttemptFacts facts_{task_numbered(1).job, notice_about(task_numbered(1))};
};

TEST_F(AttemptJudgeTest, Only_a_failure_of_the_job_uses_an_attempt) {
  const auto failure = JobOutcome::retry(job_code::handler_error);
  end(failure);
  EXPECT_EQ(result().attempts, 1);
  end(failure, EndCause::handler_unavailable);
  EXPECT_EQ(result().attempts, 0);
  facts_.stop_asked = facts_.cut_off = true;
  end(failure);
  EXPECT_EQ(result().attempts, 0);
}

TEST_F(AttemptJudgeTest, A_stop_signal_is_a_crash_unless_the_worker_stops_too) {
  end(terminated, EndCause::stop_signal);
  pass(AttemptJudge::stop_signal_window);
  judge_.decide_signalled();
  EXPECT_EQ(result().deaths, 1);
  end(terminated, EndCause::stop_signal);
  judge_.decide_signalled();
  phase_.enter(WorkerPhase::quiet, step_.now());
  judge_.decide_signalled();
  EXPECT_EQ(result().deaths, 0);
}

TEST_F(AttemptJudgeTest, A_lost_crash_and_a_late_report_add_no_result) {
  facts_.lost = true;
  EXPECT_FALSE(end(killed));
  facts_.decided = true;
  EXPECT_TRUE(end(JobOutcome::done()));
  EXPECT_EQ(results_.size(), 0U);
  EXPECT_EQ(results_.report().stale, 1U);
}

class RunningAttemptsTest : public AttemptJudgeTest {
 protected:
  bool fire(RunningAttempts& attempts) {
    step_.begin(attempts.wake_at());
    return attempts.fire_timers(TakePlan(options_.queues, options_.poll));
  }
};

TEST_F(RunningAttemptsTest, An_overdue_attempt_is_stopped_and_killed_once_and_keeps_its_slot) {
  RunningAttempts attempts(step_, options_, {}, judge_, nullptr);
  attempts.open(task_numbered(1), step_.now(), false);
  fire(attempts);  // It is held from now on.
  fire(attempts);
  attempts.stop_all(1s);
  EXPECT_EQ(asked<worker_action::RequestStop>(), 1);
  fire(attempts);
  EXPECT_EQ(attempts.wake_at(), Instant::max());
  attempts.kill_all();
  EXPECT_EQ(asked<worker_action::Kill>(), 1);
  attempts.release_all();
  EXPECT_EQ(result().failure_code, job_code::timed_out);
  EXPECT_EQ(attempts.size(), 1U);
  EXPECT_FALSE(attempts.close(dispatch_numbered(1), true).empty());
  EXPECT_EQ(attempts.bytes(), 0U);
}

TEST_F(RunningAttemptsTest, An_attempt_that_cannot_be_killed_is_stuck_until_it_ends) {
  RunningAttempts attempts(step_, options_, {.can_kill = false}, judge_, nullptr);
  attempts.open(task_numbered(1), step_.now(), false);
  attempts.stop_all(1s);
  EXPECT_TRUE(fire(attempts));
  EXPECT_EQ(attempts.handler().stuck(), 1U);
  (void)attempts.close(dispatch_numbered(1), false);
  EXPECT_EQ(attempts.handler().stuck(), 0U);
  EXPECT_EQ(attempts.wake_at(), Instant::max());
}

using FetchCapacityTest = WorkerPart;

TEST_F(FetchCapacityTest, Running_jobs_open_fetches_and_unrecorded_results_take_slots) {
  FetchCapacity capacity(step_, options_, 4);
  EXPECT_EQ(capacity.free(1, 4), 3U);
  EXPECT_EQ(capacity.free(1, 6), 1U);
  capacity.on_fetch(2);
  EXPECT_EQ(capacity.free(1, 0), 1U);
  capacity.on_fetch_failed();
  EXPECT_EQ(capacity.free(1, 0), 3U);
}

TEST_F(FetchCapacityTest, With_serial_keys_a_result_keeps_its_slot_until_it_is_recorded) {
  FetchCapacity capacity(step_, options_, 4);
  capacity.on_fetched({{task_numbered(1)}, false, std::nullopt, true});
  EXPECT_EQ(capacity.free(0, 1), 3U);
  EXPECT_EQ(capacity.free(0, 3), 0U);
  EXPECT_EQ(capacity.result_batch(), 0U);
}

using BrokerConnectionTest = WorkerPart;

TEST_F(BrokerConnectionTest, Only_a_connected_broker_gets_acknowledgements) {
  BrokerConnection broker(step_, *random_);
  const auto acknowledges = [&] {
    broker.acknowledge({TicketTag{}});
    return asked<worker_action::Acknowledge>() == 1;
  };
  broker.open(4);
  EXPECT_FALSE(acknowledges());
  broker.on_opened();
  broker.cancel();
  EXPECT_TRUE(acknowledges());
  broker.close();
  EXPECT_FALSE(acknowledges());
  EXPECT_FALSE(broker.on_failure(outage_));
  EXPECT_EQ(broker.opens_at(), Instant::max());
}

TEST_F(BrokerConnectionTest, A_wrong_setting_is_fatal_only_if_the_broker_has_never_worked) {
  BrokerConnection broker(step_, *random_);
  const auto wrong = WorkerScript::error(Disposition::stop);
  EXPECT_FALSE(broker.on_failure(outage_));
  EXPECT_TRUE(broker.on_failure(wrong));
  EXPECT_EQ(asked<worker_action::Notify>(), 1);
  broker.open(4);
  broker.on_opened();
  EXPECT_FALSE(broker.on_failure(wrong));
}

TEST(FairShareTest, The_waiting_stores_of_one_server_leave_a_slot_to_another_server) {
  FairShare share(2);
  FairShare::Part first(share, "hung");
  FairShare::Part second(share, "hung");
  FairShare::Part elsewhere(share, "healthy");
  for (auto* part : {&first, &second, &elsewhere}) {
    part->on_fetched(1, true);
    part->set_wanting(true);
  }
  EXPECT_EQ(first.allowance(), 1U);
  EXPECT_EQ(second.allowance(), 0U);
  EXPECT_EQ(elsewhere.allowance(), 1U);
}

}  // namespace

}  // namespace postrider::core
