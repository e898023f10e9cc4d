#include "core/worker/running_attempts.hpp"

#include <algorithm>
#include <chrono>

#include "core/jobs/job_notices.hpp"
#include "core/jobs/job_verdict.hpp"
#include "values/task_bytes.hpp"

namespace postrider::core {

RunningAttempts::RunningAttempts(CurrentStep& step, const WorkerOptions& options,
                                 WorkerAbilities abilities, AttemptJudge& judge,
                                 GroupMember* member)
    : step_(step),
      options_(options),
      abilities_(abilities),
      judge_(judge),
      member_(member),
      watch_(options, abilities.slots, abilities.restarts_when_stuck) {}

void RunningAttempts::open(Task&& task, Instant fetched_at, bool by_ticket) {
  auto& attempt = attempts_.try_emplace(attempts_.end(), task.dispatch_id)->second;
  attempt.dispatch = task.dispatch_id;
  attempt.job = with_jitter(task);
  attempt.about = notice_about(task);
  attempt.started_at = step_.now();
  attempt.timeout = task.until_timeout;
  attempt.deadline = fetched_at + attempt.timeout;
  attempt.last_deadline = fetched_at + std::max(task.job.timeout_limit, attempt.timeout);
  attempt.by_ticket = by_ticket;
  attempt.is_awaited = task.job.serial && has_successors_;
  attempt.bytes = task_bytes(task);
  bytes_ += attempt.bytes;
  if (member_ != nullptr) member_->on_opened(task.job.queue, attempt.bytes, step_.now());
  plan_hold(attempt);
  attempt.waits = abilities_.shares_process && suspicion_of(task.job) != JobSuspicion::none;
  if (!attempt.waits) return hand_over(attempt, std::move(task));
  attempt.hold_at = step_.now() + std::min(options_.heartbeat, attempt.timeout / 2);
  attempt.deadline = Instant::max();
  set_timer(attempt);
  suspects_.admit(std::move(task), fetched_at);
}

void RunningAttempts::hand_over(Attempt& attempt, Task&& task) {
  abilities_.reports_starts ? enter_line(attempt) : set_timer(attempt);
  judge_.on_started();
  step_.ask(worker_action::Start{std::move(task)});
}

RunningAttempts::ByDispatch::node_type RunningAttempts::close(const DispatchId& dispatch,
                                                              bool crashed) {
  const auto found = attempts_.find(dispatch);
  if (found == attempts_.end()) return {};
  if (crashed) on_process_failed();
  const auto& attempt = found->second;
  if (attempt.stuck) watch_.on_stuck_ended();
  suspects_.on_ended(dispatch);
  timers_.erase({attempt.timer, dispatch});
  bytes_ -= attempt.bytes;
  if (member_ != nullptr) member_->on_closed(attempt.job.queue, attempt.bytes, attempt.stuck);
  line_.leave(dispatch, step_.now());
  return attempts_.extract(found);
}

void RunningAttempts::on_stale_result(const DispatchId& dispatch) {
  if (auto* const attempt = find(dispatch)) attempt->logged_stale = true;
}

RunningAttempts::Attempt* RunningAttempts::find(const DispatchId& dispatch) {
  const auto found = attempts_.find(dispatch);
  return found != attempts_.end() ? &found->second : nullptr;
}

std::vector<DispatchId> RunningAttempts::current() const {
  std::vector<DispatchId> dispatches;
  for (const auto& [dispatch, attempt] : attempts_)
    if (attempt.is_current()) dispatches.push_back(dispatch);
  return dispatches;
}

bool RunningAttempts::any_runs_longer_than(milliseconds time) const {
  const auto since = step_.now() - time;
  return std::ranges::any_of(attempts_,
                             [&](const auto& each) { return each.second.started_at < since; });
}

// ---- attempts that have not begun

// Until it begins, its stored deadline may have to be moved.
void RunningAttempts::enter_line(Attempt& attempt) {
  line_.enter(attempt.dispatch, attempt.by_ticket ? StartLine::broker_line : attempt.job.queue,
              step_.now());
  if (!attempt.held && attempt.hold_at == Instant::max()) plan_hold(attempt);
  set_timer(attempt);
}

// A prompt start moves no deadline, and so costs no statement.
void RunningAttempts::on_started(const worker_input::Started& report) {
  auto* const attempt = find(report.dispatch_id);
  if (attempt == nullptr || !abilities_.reports_starts) return;
  attempt->waits = !report.started;
  if (attempt->waits) return enter_line(*attempt);
  const auto waited = line_.leave(attempt->dispatch, step_.now());
  if (!waited) return;
  attempt->started_at = step_.now();
  if (*waited > StartLine::prompt) restart_timeout(*attempt, step_.now());
  set_timer(*attempt);
}

void RunningAttempts::recall_waiting(bool all) {
  for (const auto& dispatch : line_.take_recalls(step_.now(), all)) {
    auto& attempt = attempts_.at(dispatch);
    attempt.recalled = true;
    if (waits_for_stuck(attempt)) watch_.on_queue_stuck();
    step_.ask(worker_action::Recall{dispatch});
  }
}

std::size_t RunningAttempts::room(std::string_view line) const {
  const auto own = abilities_.reports_starts ? line_.room(line) : abilities_.slots;
  return member_ != nullptr ? std::min(own, member_->allowance(line)) : own;
}

// ---- deadlines

void RunningAttempts::restart_timeout(Attempt& attempt, Instant from) {
  attempt.deadline =
      std::max(attempt.deadline, std::min<Instant>(from + attempt.timeout, attempt.last_deadline));
  attempt.postponed = true;
}

void RunningAttempts::on_extended(const worker_input::Extended& extended) {
  auto& attempt = attempts_.at(extended.dispatch_id);
  if (extended.cancel_requested) cancel(attempt);
  const auto stored = extended.asked_at + extended.until_timeout;
  if (attempt.postponed && stored < attempt.deadline) return;
  attempt.deadline = stored;
  if (!attempt.overdue) plan_hold(attempt);
  set_timer(attempt);
}

// A job reaper would end the attempt at its stored deadline, and its retry would start beside it.
// Most attempts end long before that, and cost nothing here.
void RunningAttempts::plan_hold(Attempt& attempt) const {
  const auto left = attempt.deadline - step_.now();
  attempt.held = false;
  attempt.hold_at =
      attempt.deadline - std::min<Instant::duration>(left / 2, 2 * options_.heartbeat);
}

std::vector<AttemptUpdate> RunningAttempts::holds() const {
  std::vector<AttemptUpdate> updates;
  for (const auto& [dispatch, attempt] : attempts_) {
    if (!attempt.held || !attempt.is_current()) continue;
    auto& update = updates.emplace_back();
    update.delivery_id = attempt.job.delivery_id;
    update.dispatch_id = dispatch;
    update.extend = options_.dead_after;
    if (attempt.deadline != Instant::max()) {
      update.extend = std::max(options_.dead_after,
                               std::chrono::ceil<milliseconds>(attempt.deadline - step_.now()));
    }
    if (attempt.stuck) update.note = "The handler was asked to stop, but is still running.";
  }
  return updates;
}

void RunningAttempts::set_timer(Attempt& attempt) {
  auto timer = attempt.kill_at;
  if (attempt.is_current())
    timer = std::min({timer, attempt.hold_at, attempt.overdue ? Instant::max() : attempt.deadline});
  if (timer == attempt.timer) return;
  if (attempt.timer != Instant::max()) timers_.erase({attempt.timer, attempt.dispatch});
  if (timer != Instant::max()) timers_.emplace_hint(timers_.end(), timer, attempt.dispatch);
  attempt.timer = timer;
}

bool RunningAttempts::fire_timers(const TakePlan& queues) {
  const auto now = step_.now();
  bool has_news = false;
  while (!timers_.empty() && timers_.begin()->first <= now) {
    auto& attempt = attempts_.at(timers_.begin()->second);
    if (attempt.is_current() && attempt.hold_at <= now) {
      attempt.hold_at = Instant::max();
      attempt.held = has_news = true;
    }
    if (attempt.is_current() && !attempt.overdue && attempt.deadline <= now) time_out(attempt);
    if (attempt.kill_at <= now) kill(attempt);
    if (attempt.kill_at <= now) has_news |= mark_stuck(attempt, queues);  // It cannot be killed.
    set_timer(attempt);
  }
  return has_news;
}

void RunningAttempts::time_out(Attempt& attempt) {
  // A silent process may have begun it without being able to say so.
  if (line_.contains(attempt.dispatch))
    restart_timeout(attempt, watch_.silent_since().value_or(step_.now()));
  if (attempt.deadline > step_.now()) return;
  // In a frozen process the attempt may never have begun.
  if (!watch_.responsive()) on_process_failed();
  attempt.overdue = true;
  stop(attempt, options_.kill_grace);
}

void RunningAttempts::decide(Attempt& attempt, const AttemptEnd& end) {
  judge_.decide_unfinished(attempt, end);
  attempt.decided = true;
  set_timer(attempt);
}

Instant RunningAttempts::wake_at() const {
  auto wake = timers_.empty() ? Instant::max() : timers_.begin()->first;
  if (const auto at = line_.next_recall()) wake = std::min(wake, *at);
  if (const auto at = watch_.next_change(step_.now())) wake = std::min(wake, *at);
  if (const auto at = suspects_.probation_ends(step_.now())) wake = std::min(wake, *at);
  return suspects_.waiting() != nullptr ? std::min(wake, suspects_.waits_until()) : wake;
}

// ---- stopping attempts

void RunningAttempts::ask_to_stop(Attempt& attempt) {
  if (!std::exchange(attempt.stop_asked, true))
    step_.ask(worker_action::RequestStop{attempt.dispatch});
}

void RunningAttempts::stop(Attempt& attempt, milliseconds kill_after) {
  ask_to_stop(attempt);
  if (!attempt.killed && !attempt.stuck)
    attempt.kill_at = std::min(step_.now() + kill_after, attempt.kill_at);
  set_timer(attempt);
}

void RunningAttempts::cancel(Attempt& attempt) {
  if (!std::exchange(attempt.job.cancel_requested, true)) stop(attempt, options_.kill_grace);
}

void RunningAttempts::lose(Attempt& attempt) {
  attempt.lost = true;
  stop(attempt, options_.kill_grace);
}

void RunningAttempts::kill(Attempt& attempt) {
  if (!abilities_.can_kill || std::exchange(attempt.killed, true)) return;
  attempt.kill_at = Instant::max();
  step_.ask(worker_action::Kill{attempt.dispatch});
  set_timer(attempt);
}

void RunningAttempts::on_heartbeat(const HeartbeatAnswer& answer) {
  for (const auto& dispatch : answer.lost)
    if (auto* const attempt = find(dispatch)) lose(*attempt);
  for (const auto& dispatch : answer.cancelled)
    if (auto* const attempt = find(dispatch)) cancel(*attempt);
}

void RunningAttempts::on_declared_dead() {
  step_.log(NoticeKind::worker_declared_dead,
            std::to_string(size()) +
                " running jobs are released to other workers; check whether this process was "
                "frozen or the database was unreachable for longer than dead_after");
  for (auto& [dispatch, attempt] : attempts_) {
    lose(attempt);
    kill(attempt);
  }
}

bool RunningAttempts::cut_off() {
  const auto count = current().size();
  if (count == 0) return false;
  for (auto& [dispatch, attempt] : attempts_)
    attempt.cut_off |= !attempt.stop_asked;
  step_.log(NoticeKind::worker_isolated,
            std::to_string(count) +
                " running jobs are being stopped, because other workers may soon start them "
                "again; check the connection to the database");
  stop_all(std::min(options_.kill_grace, options_.heartbeat));
  return true;
}

void RunningAttempts::ask_all_to_stop() {
  for (auto& [dispatch, attempt] : attempts_)
    ask_to_stop(attempt);
}

void RunningAttempts::stop_all(milliseconds kill_after) {
  for (auto& [dispatch, attempt] : attempts_)
    stop(attempt, kill_after);
}

void RunningAttempts::kill_all() {
  for (auto& [dispatch, attempt] : attempts_)
    kill(attempt);
}

void RunningAttempts::release_all() {
  for (auto& [dispatch, attempt] : attempts_)
    if (attempt.is_current()) decide(attempt, Interrupted{});
}

void RunningAttempts::abandon_all() {
  for (const auto& [dispatch, attempt] : attempts_)
    if (member_ != nullptr && !attempt.stuck) member_->on_stuck(attempt.job.queue);
}

// ---- handlers that do not stop

// Returns false for an attempt that the runner has never got.
bool RunningAttempts::mark_stuck(Attempt& attempt, const TakePlan& queues) {
  attempt.kill_at = Instant::max();
  if (is_waiting_suspect(attempt)) return false;
  const auto& job = attempt.job;
  attempt.stuck = true;
  watch_.on_stuck();
  newly_stuck_.push_back(job);
  if (member_ != nullptr) member_->on_stuck(job.queue);
  if (queues.is_filled_by(job.queue, stuck_in(job.queue))) watch_.on_queue_stuck();
  suspects_.on_ended(attempt.dispatch);
  step_.log_about(attempt.about, NoticeKind::handler_stuck,
                  "the handler was asked to stop but is still running, and keeps its slot until "
                  "it ends; " +
                      std::to_string(watch_.stuck()) + " of " + std::to_string(abilities_.slots) +
                      " slots are stuck");
  if (attempt.is_current() && watch_.restarts() && job.cancel_requested && !job.serial)
    decide(attempt, Interrupted{});
  return true;
}

std::size_t RunningAttempts::stuck_in(const std::string& queue) const {
  return static_cast<std::size_t>(std::ranges::count_if(attempts_, [&](const auto& attempt) {
    return attempt.second.stuck && attempt.second.job.queue == queue;
  }));
}

// The handler does not say who holds the pool. If the waiting queue has stuck attempts, they are
// taken to, with their neighbours. Otherwise any sound attempt may still free a connection.
bool RunningAttempts::waits_for_stuck(const Attempt& waiting) const {
  if (!waiting.waits || watch_.stuck() == 0) return false;
  return std::ranges::none_of(attempts_, [&](const auto& other) {
    const auto& queue = other.second.job.queue;
    return !other.second.stuck && !other.second.waits &&
           (stuck_in(waiting.job.queue) == 0 || stuck_in(queue) > 0);
  });
}

void RunningAttempts::log_freeze() {
  if (const auto frozen = watch_.take_change(step_.now()); frozen == true) {
    step_.log(NoticeKind::handler_unresponsive,
              "the process that runs the handlers does not answer, so no jobs are fetched; look "
              "for code that blocks its event loop");
  } else if (frozen) {
    step_.log_recovery(NoticeKind::handler_recovered);
  }
}

// ---- suspects of a crash

// Stuck attempts do not count, because a suspect cannot wait for them to end, and would never be
// alone.
void RunningAttempts::on_process_failed() {
  if (!abilities_.shares_process) return;
  const auto own = size() - watch_.stuck() - (suspects_.waiting() != nullptr ? 1 : 0);
  if (own + (member_ != nullptr ? member_->others_running() : 0) < 2) return;
  if (mark_suspected() && member_ != nullptr) member_->report_shared_crash();
}

bool RunningAttempts::mark_suspected() {
  bool is_news = false;
  for (auto& [dispatch, attempt] : attempts_) {
    if (!attempt.stuck && !attempt.overdue && !is_waiting_suspect(attempt))
      is_news |= !std::exchange(attempt.suspected, true);
  }
  return is_news;
}

bool RunningAttempts::is_waiting_suspect(const Attempt& attempt) const {
  return suspects_.waiting() != nullptr && suspects_.waiting()->dispatch_id == attempt.dispatch;
}

bool RunningAttempts::suspect_may_wait() const {
  return !attempts_.at(suspects_.waiting()->dispatch_id).stop_asked &&
         step_.now() < suspects_.waits_until();
}

Instant RunningAttempts::suspect_alone_at() const {
  if (!watch_.responsive()) return Instant::max();
  const bool is_strong = suspicion_of(suspects_.waiting()->job) == JobSuspicion::strong;
  auto at = step_.now();
  const auto wait_for = [&](Instant start) {
    at = is_strong ? Instant::max() : std::max<Instant>(at, start + JobIsolation::probation);
  };
  if (member_ != nullptr && member_->others_running() > 0)
    wait_for(member_->last_start_of_others());
  for (const auto& [dispatch, other] : attempts_)
    if (!other.stuck && !is_waiting_suspect(other)) wait_for(other.started_at);
  return at;
}

// The time that it has waited is not its own, so its stored deadline has to move.
void RunningAttempts::start_suspect() {
  auto task = suspects_.start(step_.now());
  auto& attempt = attempts_.at(task.dispatch_id);
  if (attempt.held) attempt.hold_at = step_.now();
  attempt.started_at = step_.now();
  attempt.deadline = step_.now() + task.until_timeout;
  attempt.waits = false;
  attempt.postponed = true;
  step_.log_about(attempt.about, NoticeKind::job_isolated,
                  "the job runs alone, because its process crashed or froze in its last attempt");
  hand_over(attempt, std::move(task));
}

}  // namespace postrider::core
