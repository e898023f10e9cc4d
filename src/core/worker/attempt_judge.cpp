#include "core/worker/attempt_judge.hpp"

#include <utility>

#include "core/jobs/job_isolation.hpp"
#include "core/jobs/job_notices.hpp"
#include "core/jobs/job_verdict.hpp"
#include "values/unplanned_end.hpp"

namespace postrider::core {
namespace {

// Numbers of POSIX.
constexpr int kill_signal = 9;
constexpr int terminate_signal = 15;
// What a shell makes of a command that ended by a signal.
constexpr int shell_signal_base = 128;

// It may have stopped because it was asked to, and no operator has cancelled the job. After a stop
// for an outage, any failure may be the outage's, such as a timeout of the handler's own pool.
bool obeyed_stop(const AttemptFacts& attempt, const AttemptEnd& reported) {
  const auto* outcome = std::get_if<JobOutcome>(&reported);
  if (outcome == nullptr || !attempt.stop_asked || attempt.job.cancel_requested) return false;
  return may_follow_from_stop(*outcome) ||
         (attempt.cut_off && outcome->kind == JobOutcome::Kind::fail);
}

bool is_completion(const AttemptEnd& end) {
  const auto* outcome = std::get_if<JobOutcome>(&end);
  return outcome != nullptr && outcome->kind == JobOutcome::Kind::done;
}

// An endpoint that has broken off, or whose proxy has given up on it, may have done the work.
bool may_have_reached_handler(const AttemptEnd& end) {
  const auto* outcome = std::get_if<JobOutcome>(&end);
  if (outcome == nullptr) return true;
  const auto& code = outcome->code;
  return code == "connection_lost" || code == "http_502" || code == "http_504" ||
         code == "html_page";
}

bool ended_by_our_signal(const AttemptFacts& attempt, const AttemptEnd& reported) {
  const auto* crash = std::get_if<WorkerDeath>(&reported);
  if (crash == nullptr || crash->out_of_memory) return false;
  if (attempt.killed && crash->signal == kill_signal) return true;
  return attempt.stop_asked && (crash->signal == terminate_signal ||
                                crash->exit_code == shell_signal_base + terminate_signal);
}

}  // namespace

AttemptJudge::AttemptJudge(CurrentStep& step, const WorkerPhase& phase, const WorkerId& worker,
                           ResultQueue& results, bool keeps_errors, bool shares_process,
                           Random& random)
    : step_(step),
      phase_(phase),
      worker_(worker),
      results_(results),
      keeps_errors_(keeps_errors),
      shares_process_(shares_process),
      circuit_(random) {}

AttemptEnd AttemptJudge::interpret(const AttemptFacts& attempt, AttemptEnd reported) {
  if (ended_by_our_signal(attempt, reported) || obeyed_stop(attempt, reported))
    return Interrupted{};
  return reported;
}

bool AttemptJudge::on_ended(AttemptFacts&& attempt, const AttemptEnd& end, EndCause cause,
                            bool has_company) {
  if (const auto* const crash = std::get_if<WorkerDeath>(&end); crash != nullptr)
    attempt.suspected |= shares_process_ && is_forgiven(attempt.job, *crash);
  const bool returned =
      (attempt.recalled || attempt.stop_asked) && is_snooze(end, job_code::not_started);
  const bool reported = std::holds_alternative<JobOutcome>(end) && !returned;
  if (attempt.decided) {
    if (reported && !attempt.logged_stale) results_.on_late_report(attempt.about);
  } else if (attempt.lost && !reported) {
    return false;
  } else if (returned) {
    decide_not_started(attempt.job, attempt.about);
  } else if (attempt.overdue && !attempt.lost && !is_completion(end)) {
    decide_unfinished(attempt, TimedOut{});
    if (reported && !attempt.logged_stale) results_.on_late_report(attempt.about);
  } else {
    decide_by_cause(std::move(attempt), end, cause, has_company);
  }
  return true;
}

void AttemptJudge::decide_by_cause(AttemptFacts&& attempt, const AttemptEnd& end, EndCause cause,
                                   bool has_company) {
  const auto& job = attempt.job;
  switch (cause) {
    case EndCause::handler_unavailable:
      return blame_handler(attempt, end, milliseconds::zero());
    case EndCause::handler_suspect:
      if (runs_only_once(job) && may_have_reached_handler(end)) break;
      // An endpoint is often stopped together with its worker.
      if (phase_.shuts_down()) return decide(job, attempt.about, not_begun);
      if (circuit_.blames_job(job.delivery_id, has_company)) break;
      return blame_handler(attempt, end, circuit_.suspect_delay(job));
    case EndCause::stop_signal:
      return signalled_.push_back({std::move(attempt), end, step_.now() + stop_signal_window});
    case EndCause::job:
      if (!std::holds_alternative<Interrupted>(end) && circuit_.on_result(job.delivery_id))
        step_.log_recovery(NoticeKind::handler_recovered);
  }
  if (!std::holds_alternative<JobOutcome>(end)) return decide_unfinished(attempt, end);
  const bool may_wait =
      !attempt.is_awaited && !attempt.by_ticket && suspicion_of(job) == JobSuspicion::none;
  decide(job, std::move(attempt.about), end, may_wait);
}

void AttemptJudge::decide(const Job& job, Notice about, const AttemptEnd& end, bool may_wait) {
  auto update = judge_job(job, *about.dispatch_id, end, worker_);
  if (!keeps_errors_) update.error = {};
  if (std::holds_alternative<Interrupted>(end)) return release(std::move(update), std::move(about));
  auto kind = std::holds_alternative<WorkerDeath>(end) ? Kind::crashed : Kind::reported;
  const bool completed = update.status == DeliveryStatus::completed;
  const auto* outcome = std::get_if<JobOutcome>(&end);
  if (outcome != nullptr && outcome->kind == JobOutcome::Kind::snooze) {
    kind = Kind::snoozed;
    if (outcome->code == job_code::no_handler && job.snoozes == 0) {
      step_.log_about(about, NoticeKind::handler_missing,
                      "this worker has no handler for the job, which waits for one that has; check "
                      "the job's name, and that its handler is registered");
    }
  } else if (completed && !update.failure_code.empty()) {
    step_.log_about(about, NoticeKind::result_dropped, update.failure_detail);
  }
  const bool is_plain = completed && update.events.empty() && update.result_json.empty();
  results_.add(std::move(update), kind, std::move(about), may_wait && is_plain);
}

// The report of a start can be lost in the crash, so a job that must never run twice is not spared.
void AttemptJudge::decide_unfinished(const AttemptFacts& attempt, const AttemptEnd& end) {
  const bool crashed = std::holds_alternative<WorkerDeath>(end);
  const bool may_have_run = crashed && !survives_crashes(attempt.job);
  if (attempt.waits && !may_have_run) return decide_not_started(attempt.job, attempt.about);
  if (attempt.suspected) return decide_suspect(attempt, end);
  if (attempt.cut_off && !crashed)
    return release(judge_cut_off(attempt.job, *attempt.about.dispatch_id, worker_), attempt.about);
  decide(attempt.job, attempt.about, attempt.overdue ? AttemptEnd(TimedOut{}) : end);
}

void AttemptJudge::decide_suspect(const AttemptFacts& attempt, const AttemptEnd& end) {
  const auto kind = std::holds_alternative<WorkerDeath>(end) ? Kind::crashed : Kind::released;
  results_.add(judge_suspect(attempt.job, *attempt.about.dispatch_id, end, worker_), kind,
               Notice(attempt.about));
}

void AttemptJudge::decide_not_started(const Job& job, Notice about) {
  auto update = judge_not_started(job, *about.dispatch_id, worker_);
  results_.add(std::move(update), Kind::not_started, std::move(about));
}

void AttemptJudge::decide_stray(const StoredAttempt& stray) {
  auto update = judge_job(stray.job, stray.dispatch_id, Interrupted{}, worker_);
  if (update.status == DeliveryStatus::pending) {
    update.failure_detail =
        "stored as running although its worker did not hold it, as after a database failover";
  }
  release(std::move(update), notice_about(stray.job, stray.dispatch_id));
}

// No attempt is used, but the job shows what went wrong.
void AttemptJudge::blame_handler(const AttemptFacts& attempt, const AttemptEnd& end,
                                 milliseconds delay) {
  // Even if the worker had asked it to stop, the attempt has not reached its handler.
  const bool was_stopped = std::holds_alternative<Interrupted>(end);
  const auto failure =
      judge_job(attempt.job, *attempt.about.dispatch_id, was_stopped ? not_begun : end);
  auto update = judge_job(attempt.job, *attempt.about.dispatch_id, not_begun, worker_);
  if (update.status == DeliveryStatus::pending) {
    update.available_in = delay;
    if (!shares_process_ || crashes_seen(attempt.job) == 0)
      update.failure_code = failure.failure_code;
    update.failure_detail = failure.failure_detail;
  }
  release(std::move(update), attempt.about);
  if (circuit_.on_failure(step_.now()))
    step_.log(NoticeKind::handler_unavailable, failure.failure_detail, failure.failure_code);
}

void AttemptJudge::release(JobUpdate&& update, Notice about) {
  auto kind = phase_.shuts_down() ? Kind::released_by_stop : Kind::released;
  if (update.status == DeliveryStatus::failed) kind = Kind::reported;
  results_.add(std::move(update), kind, std::move(about));
}

void AttemptJudge::decide_signalled() {
  while (!signalled_.empty() && (phase_.shuts_down() || wake_at() <= step_.now())) {
    const auto& [attempt, end, until] = signalled_.front();
    if (attempt.suspected && !phase_.shuts_down()) {
      decide_suspect(attempt, end);
    } else {
      decide(attempt.job, attempt.about, phase_.shuts_down() ? AttemptEnd(Interrupted{}) : end);
    }
    signalled_.pop_front();
  }
}

void AttemptJudge::erase_held(std::set<DispatchId>& dispatches) const {
  for (const auto& signalled : signalled_)
    dispatches.erase(*signalled.attempt.about.dispatch_id);
}

}  // namespace postrider::core
