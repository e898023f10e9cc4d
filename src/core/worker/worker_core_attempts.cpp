// Attempts and their ends: from a task to what is recorded of it.
#include <algorithm>
#include <utility>

#include "core/jobs/job_expiry.hpp"
#include "core/jobs/job_notices.hpp"
#include "core/jobs/job_verdict.hpp"
#include "core/worker/worker_core.hpp"
#include "values/task_bytes.hpp"

namespace postrider::core {
namespace {

// Numbers of POSIX.
constexpr int kill_signal = 9;
constexpr int terminate_signal = 15;
// What a shell makes of a command that ended by a signal.
constexpr int shell_signal_base = 128;
// A job without a handler is snoozed for 15 seconds, so its warning comes every five minutes.
constexpr int snoozes_per_warning = 20;

}  // namespace

void WorkerCore::take_up(Task&& task, Instant asked_at, bool start, bool by_ticket) {
  const auto dispatch = task.dispatch_id;
  strays_.on_received(dispatch);
  if (attempts_.contains(dispatch)) return;
  const auto deadline = asked_at + task.until_timeout;
  if (start && suspects_.turns_away(task.job))
    return decide_not_started(task.job, notice_about(task));
  if (const auto end = end_before_start(task, deadline, start)) {
    decide(task.job, notice_about(task), *end);
    return;
  }
  if (member_ != nullptr && !member_->admits(task.job.queue))
    return decide_not_started(task.job, notice_about(task));
  const auto added = attempts_.try_emplace(attempts_.end(), dispatch);
  auto& attempt = added->second;
  attempt.job = with_jitter(task);
  attempt.about = notice_about(task);
  attempt.started_at = now_;
  attempt.deadline = deadline;
  attempt.timeout = task.until_timeout;
  attempt.last_deadline = asked_at + std::max(task.job.timeout_limit, task.until_timeout);
  attempt.by_ticket = by_ticket;
  attempt.bytes = task_bytes(task);
  running_bytes_ += attempt.bytes;
  take_plan_.on_opened(task.job.queue);
  if (member_ != nullptr) member_->on_opened(task.job.queue, attempt.bytes, now_);
  attempt.waits = shares_process_ && suspicion_of(task.job) != JobSuspicion::none;
  if (task.job.serial) plan_hold(attempt);
  if (attempt.waits) {
    attempt.hold_at = now_ + std::min(options_.heartbeat, task.until_timeout / 2);
    attempt.deadline = Instant::max();
  }
  if (!attempt.waits) return hand_over(added, std::move(task));
  set_timer(added);
  suspects_.admit(std::move(task), asked_at);
}

void WorkerCore::hand_over(Attempts::iterator attempt, Task&& task) {
  reports_starts_ ? enter_line(attempt) : set_timer(attempt);
  handler_.on_started(now_);
  actions_.emplace_back(worker_action::Start{std::move(task)});
}

std::optional<AttemptEnd> WorkerCore::end_before_start(const Task& task, Instant deadline,
                                                       bool start) const {
  if (task.expired) return expired_outcome();
  const bool no_room = attempts_.size() >= slots_;
  if (!start || no_room || task.job.cancel_requested) return Interrupted{};
  if (deadline <= now_) return TimedOut{};
  if (!task.malformed.empty()) {
    return JobOutcome{JobOutcome::Kind::fail, std::string(job_code::undecodable), task.malformed,
                      std::nullopt};
  }
  return std::nullopt;
}

void WorkerCore::on(worker_input::Ended& ended) {
  const auto found = attempts_.find(ended.dispatch_id);
  if (found == attempts_.end()) return;
  if (std::holds_alternative<WorkerDeath>(ended.end)) suspect_all();
  const auto removed = attempts_.extract(found);
  auto& attempt = removed.mapped();
  if (attempt.stuck) watch_.on_stuck_ended();
  suspects_.on_ended(ended.dispatch_id);
  if (attempt.timer) timers_.erase({*attempt.timer, ended.dispatch_id});
  running_bytes_ -= attempt.bytes;
  take_plan_.on_closed(attempt.job.queue);
  if (member_ != nullptr) member_->on_closed(attempt.job.queue, attempt.bytes, attempt.stuck);
  line_.leave(ended.dispatch_id, now_);
  const auto end = end_of(attempt, std::move(ended.end));
  adapt_concurrency(attempt, end);
  inform_brake(attempt, end);
  if (const auto* const death = std::get_if<WorkerDeath>(&end); death != nullptr)
    attempt.suspected |= shares_process_ && is_forgiven(attempt.job, *death);
  const bool returned =
      (attempt.recalled || attempt.stop_asked) && is_snooze(end, job_code::not_started);
  const bool reported = std::holds_alternative<JobOutcome>(end) && !returned;
  if (attempt.decided) {
    if (reported) on_late_end(attempt);
  } else if (returned && !attempt.lost) {
    decide_not_started(attempt.job, attempt.about);
  } else if (attempt.overdue && !attempt.lost) {
    decide_unfinished(attempt, TimedOut{});
    if (reported) on_late_end(attempt);
  } else if (reported || !attempt.lost) {
    decide_by_cause(std::move(attempt), end, ended.cause);
  } else {
    tickets_.release(ended.dispatch_id);
  }
}

void WorkerCore::adapt_concurrency(const Attempt& attempt, const AttemptEnd& end) {
  const auto* outcome = std::get_if<JobOutcome>(&end);
  if (outcome == nullptr || outcome->kind != JobOutcome::Kind::done || is_slow(attempt)) {
    concurrency_.reset();
  } else if (more_is_due_) {
    concurrency_.raise();
  }
}

bool WorkerCore::is_slow(const Attempt& attempt) const {
  return now_ - attempt.started_at > AdaptiveConcurrency::quick_job;
}

void WorkerCore::decide_by_cause(Attempt&& attempt, const AttemptEnd& end, EndCause cause) {
  const auto& id = attempt.job.delivery_id;
  switch (cause) {
    case EndCause::handler_unavailable:
      return give_back_for_handler(attempt, end, milliseconds::zero());
    case EndCause::handler_suspect:
      // An endpoint is often stopped together with its worker.
      if (is_stopping()) return decide(attempt.job, attempt.about, Interrupted{});
      if (handler_.blames_job(id, !attempts_.empty() || more_is_due_ || tickets_.waiting() > 0))
        break;
      return give_back_for_handler(attempt, end, HandlerCircuit::suspect_delay(attempt.job));
    case EndCause::stop_signal:
      return signalled_.push_back(
          {attempt.job, attempt.about, end, now_ + stop_signal_window, attempt.suspected});
    case EndCause::job:
      if (!std::holds_alternative<Interrupted>(end) && handler_.on_result(id)) {
        tell(NoticeKind::handler_recovered, "worker " + info_.name);
      }
  }
  if (!std::holds_alternative<JobOutcome>(end)) return decide_unfinished(attempt, end);
  decide(attempt.job, std::move(attempt.about), end);
  const auto& update = ends_.back().update;
  ends_.back().may_wait = update.status == DeliveryStatus::completed && update.events.empty() &&
                          update.result_json.empty() && !attempt.job.serial && !attempt.by_ticket &&
                          suspicion_of(attempt.job) == JobSuspicion::none;
}

// No attempt is used, but the job shows what went wrong.
void WorkerCore::give_back_for_handler(const Attempt& attempt, const AttemptEnd& end,
                                       milliseconds delay) {
  const auto failure = judge_job(attempt.job, *attempt.about.dispatch_id, end);
  decide(attempt.job, attempt.about, Interrupted{});
  if (auto& update = ends_.back().update; update.status == DeliveryStatus::pending) {
    update.available_in = delay;
    if (!shares_process_ || crashes_seen(attempt.job) == 0)
      update.failure_code = failure.failure_code;
    update.failure_detail = failure.failure_detail;
  }
  if (handler_.on_failure(now_)) {
    tell(NoticeKind::handler_unavailable, failure.failure_detail, failure.failure_code);
  }
}

void WorkerCore::decide_signalled() {
  while (!signalled_.empty() && (is_stopping() || signalled_.front().until <= now_)) {
    const auto& oldest = signalled_.front();
    if (oldest.suspected && !is_stopping()) {
      decide_suspect(oldest.job, oldest.about, oldest.end);
    } else {
      decide(oldest.job, oldest.about, is_stopping() ? AttemptEnd(Interrupted{}) : oldest.end);
    }
    signalled_.pop_front();
  }
}

AttemptEnd WorkerCore::end_of(const Attempt& attempt, AttemptEnd reported) {
  const auto* death = std::get_if<WorkerDeath>(&reported);
  if (death != nullptr && died_by_us(attempt, *death)) return Interrupted{};
  if (obeyed(attempt, reported)) return Interrupted{};
  return reported;
}

// It says that it stopped because it was asked to; no person has cancelled the job. After a stop
// for an outage, any failure may be the outage's, such as a timeout of the handler's own pool.
bool WorkerCore::obeyed(const Attempt& attempt, const AttemptEnd& reported) {
  const auto* outcome = std::get_if<JobOutcome>(&reported);
  if (outcome == nullptr || !attempt.stop_asked || attempt.job.cancel_requested) return false;
  const bool failed =
      outcome->kind == JobOutcome::Kind::retry || outcome->kind == JobOutcome::Kind::fail;
  return outcome->kind == JobOutcome::Kind::cancelled || (attempt.cut_off && failed);
}

bool WorkerCore::died_by_us(const Attempt& attempt, const WorkerDeath& death) {
  if (death.out_of_memory) return false;
  if (attempt.killed && death.signal == kill_signal) return true;
  return attempt.stop_asked && (death.signal == terminate_signal ||
                                death.exit_code == shell_signal_base + terminate_signal);
}

void WorkerCore::decide(const Job& job, Notice about, const AttemptEnd& end) {
  auto& decided = ends_.emplace_back();
  decided.update = judge_job(job, *about.dispatch_id, end, info_.id);
  if (!options_.keep_errors) decided.update.error = {};
  const auto* outcome = std::get_if<JobOutcome>(&end);
  if (outcome != nullptr && outcome->kind == JobOutcome::Kind::snooze) {
    decided.kind = EndKind::snoozed;
    if (outcome->code == job_code::no_handler && job.snoozes % snoozes_per_warning == 0) {
      tell_about(about, NoticeKind::handler_missing,
                 "this worker has no handler for the job, which waits for one that has; check the "
                 "job's name, and that its handler is registered");
    }
  } else if (decided.update.status == DeliveryStatus::completed) {
    if (!decided.update.failure_code.empty())
      tell_about(about, NoticeKind::result_dropped, decided.update.failure_detail);
  } else if (std::holds_alternative<WorkerDeath>(end)) {
    decided.kind = EndKind::died;
  } else if (std::holds_alternative<Interrupted>(end)) {
    decided.kind = is_stopping() ? EndKind::released_by_stop : EndKind::released;
  }
  decided.about = std::move(about);
}

void WorkerCore::decide_running(Attempts::iterator attempt, const AttemptEnd& end) {
  decide_unfinished(attempt->second, end);
  attempt->second.decided = true;
  set_timer(attempt);
}

// It was ended here before it reported. One warning for one dispatch, whichever comes first: this,
// or the store's answer to what was decided instead.
void WorkerCore::on_late_end(const Attempt& attempt) {
  if (attempt.told) return;
  tell_stale(attempt.about);
  const auto mark = [&](End& end) {
    end.told |= end.update.dispatch_id == attempt.about.dispatch_id;
  };
  std::for_each(ends_.begin(), ends_.end(), mark);
  std::for_each(recording_.begin(), recording_.end(), mark);
}

// ---- ending what runs

void WorkerCore::ask_to_stop(Attempts::iterator attempt, milliseconds kill_after) {
  auto& asked = attempt->second;
  if (!std::exchange(asked.stop_asked, true)) {
    actions_.emplace_back(worker_action::RequestStop{attempt->first});
  }
  if (!asked.killed && !asked.stuck) {
    asked.kill_at = std::min(now_ + kill_after, asked.kill_at.value_or(Instant::max()));
  }
  set_timer(attempt);
}

void WorkerCore::ask_all_to_stop(milliseconds kill_after) {
  for (auto attempt = attempts_.begin(); attempt != attempts_.end(); ++attempt)
    ask_to_stop(attempt, kill_after);
}

void WorkerCore::kill(Attempts::iterator attempt) {
  attempt->second.killed = true;
  attempt->second.kill_at.reset();
  actions_.emplace_back(worker_action::Kill{attempt->first});
  set_timer(attempt);
}

void WorkerCore::lose(Attempts::iterator attempt) {
  attempt->second.lost = true;
  ask_to_stop(attempt, options_.kill_grace);
}

void WorkerCore::enforce_times() {
  while (!timers_.empty() && timers_.begin()->first <= now_)
    enforce(attempts_.find(timers_.begin()->second));
}

void WorkerCore::enforce(Attempts::iterator attempt) {
  auto& timed = attempt->second;
  const bool current = !timed.decided && !timed.lost;
  if (current && timed.hold_at && *timed.hold_at <= now_) {
    timed.hold_at.reset();
    timed.held = true;
    beat_at_ = std::min(beat_at_, now_);
  }
  const auto is_due = [&] { return current && !timed.overdue && timed.deadline <= now_; };
  // A silent process may have begun it without being able to say so.
  if (is_due() && line_.contains(attempt->first))
    restart_timeout(timed, watch_.silent_since().value_or(now_));
  if (is_due()) time_out(attempt);
  if (timed.kill_at && *timed.kill_at <= now_) can_kill_ ? kill(attempt) : mark_stuck(attempt);
  set_timer(attempt);
}

void WorkerCore::set_timer(Attempts::iterator attempt) {
  auto& timed = attempt->second;
  std::optional<Instant> timer = timed.kill_at;
  if (!timed.decided && !timed.lost) {
    const auto next =
        std::min({timed.overdue ? Instant::max() : timed.deadline,
                  timed.hold_at.value_or(Instant::max()), timed.kill_at.value_or(Instant::max())});
    if (next != Instant::max()) timer = next;
  }
  if (timer == timed.timer) return;
  if (timed.timer) timers_.erase({*timed.timer, attempt->first});
  if (timer) timers_.emplace_hint(timers_.end(), *timer, attempt->first);
  timed.timer = timer;
}

// ---- what the store says to an end

void WorkerCore::take_answer(End&& end, RecordAnswer answer) {
  if (answer != RecordAnswer::cancel_requested) tickets_.release(end.update.dispatch_id);
  if (answer != RecordAnswer::locked) locked_ends_.forget(end.update.dispatch_id);
  switch (answer) {
    case RecordAnswer::locked:
      return on_result_locked(std::move(end));
    case RecordAnswer::recorded:
    case RecordAnswer::repeated:
      return on_accepted(std::move(end));
    case RecordAnswer::conflict: {
      ++report_.stale;
      auto notice = end.about;
      notice.kind = NoticeKind::result_conflict;
      notice.detail = "this attempt already has a different result, which is kept";
      return notify(std::move(notice));
    }
    case RecordAnswer::cancel_requested: {
      auto cancelled = end;
      cancelled.update = cancelled_instead(std::move(cancelled.update));
      ends_.push_front(std::move(cancelled));
      return;
    }
    case RecordAnswer::stale:
      break;
  }
  if (end.told) return;
  const auto running = attempts_.find(end.update.dispatch_id);
  if (running != attempts_.end()) running->second.told = true;
  tell_stale(end.about);
}

// Its ticket is acknowledged already, because a broker sends only a few that are not.
void WorkerCore::on_result_locked(End end) {
  const auto dispatch = end.update.dispatch_id;
  if (is_stopping() && now_ >= record_until_) {
    ++report_.unrecorded;
    return locked_ends_.forget(dispatch);
  }
  if (!end.told_of_lock && locked_ends_.has_waited(dispatch, lock_warning_time, now_)) {
    end.told_of_lock = true;
    tell_about(end.about, NoticeKind::result_locked,
               "the result is recorded once another transaction releases the job's row; look for "
               "an open transaction that has replaced or cancelled the job");
  }
  auto bytes = end.update.result_json.size() + end.update.error.bytes();
  for (const auto& event : end.update.events)
    bytes += event.payload.size();
  locked_ends_.on_locked(dispatch, std::move(end), bytes, now_);
}

void WorkerCore::on_accepted(End&& end) {
  if (end.kind == EndKind::not_started && end.update.status == DeliveryStatus::pending) return;
  auto notice = notice_of_end(std::move(end.about), end.update);
  switch (end.update.status) {
    case DeliveryStatus::completed:
      ++report_.completed;
      break;
    case DeliveryStatus::cancelled:
      ++report_.cancelled;
      break;
    case DeliveryStatus::pending:
      notice.kind = count_pending(end.kind);
      break;
    default:
      ++report_.failed;
  }
  if (end.kind == EndKind::died) {
    ++report_.deaths;
    notice.kind = NoticeKind::worker_died;
  }
  notify(std::move(notice));
}

NoticeKind WorkerCore::count_pending(EndKind kind) {
  switch (kind) {
    case EndKind::snoozed:
      ++report_.snoozed;
      return NoticeKind::job_snoozed;
    case EndKind::released_by_stop:
      ++report_.released;
      return NoticeKind::job_released;
    case EndKind::released:
    case EndKind::not_started:
      return NoticeKind::job_released;
    case EndKind::reported:
    case EndKind::died:
      break;
  }
  ++report_.retried;
  return NoticeKind::retry_scheduled;
}

void WorkerCore::tell_stale(const Notice& about) {
  ++report_.stale;
  auto notice = about;
  notice.kind = NoticeKind::result_stale;
  notice.detail = "the attempt had already ended, so this result is ignored";
  notify(std::move(notice));
}

void WorkerCore::tell(NoticeKind kind, std::string detail, std::string_view code) {
  Notice notice;
  notice.kind = kind;
  notice.code = code;
  notice.detail = std::move(detail);
  notify(std::move(notice));
}

std::vector<DispatchId> WorkerCore::current_attempts() const {
  std::vector<DispatchId> current;
  for (const auto& [dispatch, attempt] : attempts_)
    if (!attempt.decided && !attempt.lost) current.push_back(dispatch);
  return current;
}

}  // namespace postrider::core
