// Attempts that the runner has and that have not begun, and how many more may be fetched.
#include <algorithm>
#include <string>

#include "core/jobs/job_verdict.hpp"
#include "core/worker/worker_core.hpp"

namespace postrider::core {

// Until it begins, its stored deadline may have to be moved.
void WorkerCore::enter_line(Attempts::iterator attempt) {
  auto& waiting = attempt->second;
  line_.enter(attempt->first, waiting.by_ticket ? StartLine::broker_line : waiting.job.queue, now_);
  if (!waiting.held && !waiting.hold_at) plan_hold(waiting);
  set_timer(attempt);
}

// A prompt start moves no deadline, and so costs no statement.
void WorkerCore::on(worker_input::Started& report) {
  const auto attempt = attempts_.find(report.dispatch_id);
  if (attempt == attempts_.end() || !reports_starts_) return;
  auto& reported = attempt->second;
  reported.waits = !report.started;
  if (reported.waits) return enter_line(attempt);
  const auto waited = line_.leave(attempt->first, now_);
  if (!waited) return;
  reported.started_at = now_;
  if (*waited > StartLine::prompt) restart_timeout(reported, now_);
  if (!reported.postponed && !reported.job.serial) reported.hold_at.reset();
  set_timer(attempt);
}

void WorkerCore::restart_timeout(Attempt& attempt, Instant from) {
  attempt.deadline =
      std::max(attempt.deadline, std::min<Instant>(from + attempt.timeout, attempt.last_deadline));
  attempt.postponed = true;
}

void WorkerCore::recall_waiting() {
  for (const auto& dispatch : line_.take_recalls(now_, is_stopping())) {
    auto& attempt = attempts_.at(dispatch);
    attempt.recalled = true;
    if (waits_for_stuck(attempt)) watch_.on_queue_stuck();
    actions_.emplace_back(worker_action::Recall{dispatch});
  }
}

void WorkerCore::decide_not_started(const Job& job, const Notice& about) {
  ends_.push_back(
      {judge_not_started(job, about.dispatch_id.value(), info_.id), EndKind::not_started, about});
}

std::size_t WorkerCore::room_in_line(std::string_view line) const {
  const auto room = reports_starts_ ? line_.room(line) : slots_;
  return member_ != nullptr ? std::min(room, member_->allowance(line)) : room;
}

// ---- jobs that keep losing the database

void WorkerCore::inform_brake(const Attempt& attempt, const AttemptEnd& end) {
  const auto* const outcome = std::get_if<JobOutcome>(&end);
  if (outcome == nullptr) return;
  if (outcome->kind == JobOutcome::Kind::done) return brake_.on_completed(now_);
  if (is_snooze(end, job_code::database_failed) && keeps_losing_database(attempt.job) &&
      brake_.on_repeated_release(attempt.job.delivery_id, attempt.started_at,
                                 attempts_.size() - line_.size() + 1, now_)) {
    tell_slowed();
  }
}

void WorkerCore::tell_slowed() {
  tell(NoticeKind::worker_slowed,
       "jobs keep losing the database, so at most " + std::to_string(brake_.limit()) +
           " run at once for now; check that the database and its pooler have more connections "
           "than the workers' jobs can hold",
       job_code::database_failed);
}

}  // namespace postrider::core
