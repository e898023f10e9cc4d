// Attempts that crash or freeze the process that they share, or that do not stop.
#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "core/jobs/job_verdict.hpp"
#include "core/worker/worker_core.hpp"

namespace postrider::core {

// ---- who is at fault

void WorkerCore::on(worker_input::Responsive& responsive) {
  watch_.on_responsive(responsive.responsive, now_);
}

// The shared process has failed. Stuck attempts do not count, because a suspect cannot wait for
// them to end, and would never be alone.
void WorkerCore::suspect_all() {
  if (!shares_process_) return;
  const auto own = attempts_.size() - watch_.stuck() - (suspects_.waiting() != nullptr ? 1 : 0);
  if (own + (member_ != nullptr ? member_->others_running() : 0) < 2) return;
  if (mark_suspected() && member_ != nullptr) member_->report_shared_crash();
}

// Returns false if all of them were suspected already.
bool WorkerCore::mark_suspected() {
  const auto* const waiting = suspects_.waiting();
  bool is_news = false;
  for (auto& [dispatch, attempt] : attempts_) {
    if (attempt.stuck || attempt.overdue) continue;
    if (waiting == nullptr || waiting->dispatch_id != dispatch)
      is_news |= !std::exchange(attempt.suspected, true);
  }
  return is_news;
}

// The report of a start can be lost in the crash, so a job that must never run twice is not spared.
void WorkerCore::decide_unfinished(const Attempt& attempt, const AttemptEnd& end) {
  const bool may_have_run = std::holds_alternative<WorkerDeath>(end) && attempt.job.max_deaths == 0;
  if (attempt.waits && !may_have_run) return decide_not_started(attempt.job, attempt.about);
  if (attempt.suspected) return decide_suspect(attempt.job, attempt.about, end);
  if (attempt.cut_off && !std::holds_alternative<WorkerDeath>(end)) {
    return ends_.push_back({judge_cut_off(attempt.job, attempt.about.dispatch_id.value(), info_.id),
                            is_stopping() ? EndKind::released_by_stop : EndKind::released,
                            attempt.about});
  }
  decide(attempt.job, attempt.about, attempt.overdue ? AttemptEnd(TimedOut{}) : end);
}

void WorkerCore::decide_suspect(const Job& job, const Notice& about, const AttemptEnd& end) {
  const auto kind = std::holds_alternative<WorkerDeath>(end) ? EndKind::died : EndKind::released;
  ends_.push_back({judge_suspect(job, about.dispatch_id.value(), end, info_.id), kind, about});
}

// ---- deadlines

// In a frozen process the attempt may never have begun.
void WorkerCore::time_out(Attempts::iterator attempt) {
  if (!watch_.responsive()) suspect_all();
  if (attempt->second.job.serial) {
    attempt->second.overdue = true;
  } else {
    decide_running(attempt, TimedOut{});
  }
  ask_to_stop(attempt, options_.kill_grace);
}

// A job reaper would end the attempt at its stored deadline, although it has begun late or has to
// keep its serial key. Most attempts end long before that, and cost nothing here.
void WorkerCore::plan_hold(Attempt& attempt) const {
  const auto left = attempt.deadline - now_;
  attempt.held = false;
  attempt.hold_at =
      attempt.deadline - std::min<Instant::duration>(left / 2, 2 * options_.heartbeat);
}

std::vector<AttemptUpdate> WorkerCore::holds() const {
  std::vector<AttemptUpdate> updates;
  for (const auto& [dispatch, attempt] : attempts_) {
    if (!attempt.held || attempt.decided || attempt.lost) continue;
    auto& update = updates.emplace_back();
    update.delivery_id = attempt.job.delivery_id;
    update.dispatch_id = dispatch;
    update.extend = options_.dead_after;
    if (attempt.deadline != Instant::max()) {
      update.extend =
          std::max(options_.dead_after, std::chrono::ceil<milliseconds>(attempt.deadline - now_));
    }
    if (attempt.stuck) update.note = "The handler was asked to stop, but is still running.";
  }
  return updates;
}

// ---- handlers that do not stop

void WorkerCore::mark_stuck(Attempts::iterator attempt) {
  auto& stuck = attempt->second;
  stuck.kill_at.reset();
  const auto* const waiting = suspects_.waiting();
  if (waiting != nullptr && waiting->dispatch_id == attempt->first) return;
  stuck.stuck = true;
  watch_.on_stuck();
  if (member_ != nullptr) member_->on_stuck(stuck.job.queue);
  if (member_ != nullptr && member_->group().is_stuck()) watch_.on_queue_stuck();
  if (take_plan_.is_filled_by(stuck.job.queue, stuck_in(stuck.job.queue))) watch_.on_queue_stuck();
  suspects_.on_ended(attempt->first);
  beat_at_ = std::min(beat_at_, now_);
  tell_about(stuck.about, NoticeKind::handler_stuck,
             "the handler was asked to stop but is still running, and keeps its slot until it "
             "ends; " +
                 std::to_string(watch_.stuck()) + " of " + std::to_string(slots_) +
                 " slots are stuck");
  const bool current = !stuck.decided && !stuck.lost;
  if (current && watch_.restarts() && stuck.job.cancel_requested && !stuck.job.serial)
    decide_running(attempt, Interrupted{});
}

std::size_t WorkerCore::stuck_in(const std::string& queue) const {
  return static_cast<std::size_t>(std::ranges::count_if(attempts_, [&](const auto& attempt) {
    return attempt.second.stuck && attempt.second.job.queue == queue;
  }));
}

// The handler does not say who holds the pool. If the waiting queue has stuck attempts, they are
// taken to, with their neighbours. Otherwise any sound attempt may still free a connection.
bool WorkerCore::waits_for_stuck(const Attempt& waiting) const {
  if (!waiting.waits || watch_.stuck() == 0) return false;
  return std::ranges::none_of(attempts_, [&](const auto& other) {
    const auto& queue = other.second.job.queue;
    return !other.second.stuck && !other.second.waits &&
           (stuck_in(waiting.job.queue) == 0 || stuck_in(queue) > 0);
  });
}

void WorkerCore::watch_handler() {
  if (const auto frozen = watch_.take_change(now_); frozen == true) {
    tell(NoticeKind::handler_unresponsive,
         "the process that runs the handlers does not answer, so no jobs are fetched; look for "
         "code that blocks its event loop");
  } else if (frozen) {
    tell(NoticeKind::handler_recovered, "worker " + info_.name);
  }
  if (phase_ != Phase::running) return;
  if (const auto error = watch_.reason_to_restart(attempts_.size(), now_)) return give_up(*error);
  const auto state = watch_.is_blocked(now_) ? WorkerState::quiet : WorkerState::running;
  if (std::exchange(info_.state, state) != state) beat_at_ = std::min(beat_at_, now_);
}

// ---- the suspect that waits to be alone

void WorkerCore::advance_suspect() {
  const auto* const waiting = suspects_.waiting();
  if (waiting == nullptr) return;
  const auto dispatch = waiting->dispatch_id;
  const auto attempt = attempts_.find(dispatch);
  // It would wait for its own database, and meanwhile keep the other stores from working.
  const bool blocks_group = member_ != nullptr && store_fails();
  if (!attempt->second.stop_asked && !is_stopping() && !blocks_group &&
      now_ < suspects_.waits_until()) {
    if (const auto at = suspect_start_at(); at && *at <= now_) start_suspect(attempt);
    return;
  }
  worker_input::Ended given_back{dispatch, Interrupted{}};
  on(given_back);
}

// A result that is not recorded yet would look like a second job in the process after a crash.
std::optional<Instant> WorkerCore::suspect_start_at() const {
  const auto& suspect = *suspects_.waiting();
  if (taking_ + tickets_.asked() + unrecorded() > 0 || !watch_.responsive()) return std::nullopt;
  auto at = now_;
  if (member_ != nullptr && member_->others_running() > 0) {
    if (suspicion_of(suspect.job) == JobSuspicion::strong) return std::nullopt;
    at = std::max<Instant>(at, member_->last_start_of_others() + JobIsolation::probation);
  }
  for (const auto& [dispatch, other] : attempts_) {
    if (other.stuck || dispatch == suspect.dispatch_id) continue;
    if (suspicion_of(suspect.job) == JobSuspicion::strong) return std::nullopt;
    at = std::max<Instant>(at, other.started_at + JobIsolation::probation);
  }
  return at;
}

// The time that it has waited is not its own, so its stored deadline has to move.
void WorkerCore::start_suspect(Attempts::iterator attempt) {
  auto task = suspects_.start(now_);
  auto& started = attempt->second;
  if (started.held) started.hold_at = now_;
  started.started_at = now_;
  started.deadline = now_ + task.until_timeout;
  started.waits = false;
  started.postponed = true;
  tell_about(started.about, NoticeKind::job_isolated,
             "the job runs alone, because its process crashed or froze in its last attempt");
  hand_over(attempt, std::move(task));
}

std::optional<Instant> WorkerCore::faults_wake_at() const {
  auto wake = watch_.next_change(now_);
  const auto consider = [&](Instant at) { wake = std::min(at, wake.value_or(at)); };
  if (const auto at = suspects_.probation_ends(now_)) consider(*at);
  if (suspects_.waiting() != nullptr)
    consider(std::min(suspects_.waits_until(), suspect_start_at().value_or(Instant::max())));
  return wake;
}

void WorkerCore::tell_about(Notice about, NoticeKind kind, std::string detail) {
  about.kind = kind;
  about.detail = std::move(detail);
  notify(std::move(about));
}

}  // namespace postrider::core
