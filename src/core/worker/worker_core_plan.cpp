// What to do next: everything here looks at the state and asks for actions.
#include <algorithm>
#include <iterator>
#include <utility>

#include "base/worker_version.hpp"
#include "core/worker/worker_core.hpp"

namespace postrider::core {

void WorkerCore::plan() {
  strays_.on_calls(!takes_.open && !takes_.backoff.failing(), tickets_are_settled());
  enforce_times();
  decide_signalled();
  watch_isolation();
  watch_slow_attempts();
  watch_locks();
  watch_handler();
  advance_suspect();
  progress_stop();
  recall_waiting();
  brake_.advance(now_);
  if (member_ != nullptr) member_->advance(now_, is_busy(takes_));
  take_plan_.set_rooms([this](std::string_view queue) { return room_in_line(queue); });
  open_source();
  if (starts_first_) ask_starts();
  call_store();
  ask_starts();
  ask_beat();
  acknowledge();
  close_source();
  if (signed_off_ && nothing_runs() && all_is_recorded()) finish();
  if (member_ != nullptr) inform_group();
}

void WorkerCore::inform_group() {
  GroupMember::Wishes wishes;
  wishes.can_fetch = may_take() && own_free_slots() > 0 && now_ >= takes_.at;
  wishes.is_busy = is_busy(takes_);
  wishes.is_any_due = take_plan_.next_at() <= now_;
  wishes.is_due = [this](const std::string& queue) { return take_plan_.is_due(queue, now_); };
  wishes.has_waiting_suspect = suspects_.waiting() != nullptr;
  wishes.isolates = !done() && suspects_.allowance(1, 0, now_) == 0;
  member_->publish(wishes);
}

// Without this, the slow jobs of a mixed queue would fill the slots that its quick jobs have added.
void WorkerCore::watch_slow_attempts() {
  const auto slow = [this](const auto& entry) { return is_slow(entry.second); };
  if (concurrency_.is_raised() && std::ranges::any_of(attempts_, slow)) concurrency_.reset();
}

// ---- rows that another transaction has locked

void WorkerCore::watch_locks() {
  for (auto& end : locked_ends_.take_due(now_))
    ends_.push_back(std::move(end));
  if (!is_stopping()) tickets_.retry_locked(now_);
  if (waits_for_lock() && !lock_reported_) beat_at_ = std::min(beat_at_, now_);
}

// A stored deadline may pass meanwhile, and a job reaper could be first when the lock ends.
bool WorkerCore::waits_for_lock() const {
  return updates_wait_ || locked_ends_.has_lasting_lock();
}

// ---- a worker that nobody hears of: others will give its jobs away, so it ends them before

Instant WorkerCore::isolated_at() const {
  return *last_beat_ + options_.dead_after - margin_periods * options_.heartbeat;
}

void WorkerCore::watch_isolation() {
  if (isolated_ || !last_beat_ || now_ < isolated_at()) return;
  isolated_ = true;
  const auto current = current_attempts().size();
  if (current == 0) return;
  brake_.on_cut_off(attempts_.size() - line_.size(), now_);
  for (auto& [dispatch, attempt] : attempts_)
    attempt.cut_off |= !attempt.stop_asked;
  tell(NoticeKind::worker_isolated,
       std::to_string(current) +
           " running jobs are being stopped, because other workers may soon start them again; "
           "check the connection to the database");
  ask_all_to_stop(std::min(options_.kill_grace, options_.heartbeat));
}

// ---- stopping

void WorkerCore::become_quiet() {
  phase_ = Phase::quiet;
  info_.state = WorkerState::quiet;
  beat_at_ = now_;
  phase_until_ = now_ + options_.grace;
  record_until_ = phase_until_ + options_.hard_grace;
  tell(NoticeKind::worker_quiet, std::to_string(attempts_.size()) + " running jobs");
  stop_intake();
}

void WorkerCore::become_stopping() {
  phase_ = Phase::stopping;
  info_.state = WorkerState::stopping;
  beat_at_ = now_;
  phase_until_ = now_ + options_.hard_grace;
  record_until_ = phase_until_;
  records_.at = std::min(records_.at, record_until_);
  if (attempts_.empty()) return;
  tell(NoticeKind::worker_stopping, std::to_string(attempts_.size()) + " running jobs");
  for (auto attempt = attempts_.begin(); attempt != attempts_.end(); ++attempt)
    ask_to_stop(attempt, options_.hard_grace);
}

void WorkerCore::progress_stop() {
  if (attempts_.empty()) return;
  const bool hopeless = watch_.is_hopeless(attempts_.size(), now_);
  if (phase_ == Phase::quiet && (hopeless || now_ >= phase_until_)) become_stopping();
  if (phase_ == Phase::stopping && (hopeless || now_ >= phase_until_)) become_killing();
  if (kill_patience_is_over()) release_undecided();
}

// Another worker may start a job as soon as it is released, so those that are killed have to be
// gone first; what cannot be killed is not waited for.
void WorkerCore::become_killing() {
  phase_ = Phase::killing;
  phase_until_ = can_kill_ ? now_ + kill_patience : now_;
  if (!can_kill_) return;
  for (auto attempt = attempts_.begin(); attempt != attempts_.end(); ++attempt)
    if (!attempt->second.killed) kill(attempt);
}

bool WorkerCore::kill_patience_is_over() const {
  return phase_ == Phase::killing && now_ >= phase_until_;
}

void WorkerCore::release_undecided() {
  for (auto attempt = attempts_.begin(); attempt != attempts_.end(); ++attempt) {
    const bool current = !attempt->second.decided && !attempt->second.lost;
    if (current) decide_running(attempt, Interrupted{});
  }
}

// ---- the store

void WorkerCore::call_store() {
  const bool take_first = take_next_ && !calls_overlap_;
  if (take_first) ask_take();
  ask_record();
  ask_take();
}

// While ends cannot be recorded nothing is taken. Nor while a job returns to its place, because a
// take would pass over it.
bool WorkerCore::records_first() const {
  const auto returns = [](const End& end) { return end.update.keeps_place; };
  if ((reports_starts_ || member_ != nullptr) &&
      (std::ranges::any_of(ends_, returns) || std::ranges::any_of(recording_, returns))) {
    return true;
  }
  return (records_.backoff.failing() && unrecorded() > 0) || locked_ends_.is_full();
}

bool WorkerCore::may_call(const Calls& calls) const {
  return !is_busy(calls) && now_ >= call_at(calls);
}

Instant WorkerCore::call_at(const Calls& calls) const {
  const bool gathers = calls_overlap_ && !attempts_.empty();
  return gathers ? std::max(calls.at, calls.gathers_until) : calls.at;
}

bool WorkerCore::is_busy(const Calls& calls) const {
  return calls_overlap_ ? calls.open : takes_.open || records_.open;
}

// The first result after a quiet time does not wait, and waiting results never hold up a fetch.
Instant WorkerCore::record_at() const {
  const bool collects = now_ < collects_until_ && !is_stopping() && !more_is_due_ &&
                        !holds_slots_ &&
                        ends_.size() < std::min(concurrency_.limit(), brake_.limit()) &&
                        std::ranges::all_of(ends_, &End::may_wait);
  return collects ? std::max(call_at(records_), collects_until_) : call_at(records_);
}

void WorkerCore::ask_record() {
  if (ends_.empty() || is_busy(records_) || now_ < record_at()) return;
  collects_until_ = now_ + options_.record_interval;
  records_.open = true;
  take_next_ = true;
  if (member_ != nullptr && !calls_overlap_) member_->on_other_call(now_);
  const auto limit = one_by_one_ > 0 ? 1 : most_ends_per_record;
  const auto count = static_cast<std::ptrdiff_t>(std::min(ends_.size(), limit));
  recording_.assign(std::make_move_iterator(ends_.begin()),
                    std::make_move_iterator(ends_.begin() + count));
  ends_.erase(ends_.begin(), ends_.begin() + count);
  RecordRequest request;
  request.skip_locked = true;
  request.updates.reserve(recording_.size());
  for (const auto& end : recording_)
    request.updates.push_back(end.update);
  actions_.emplace_back(worker_action::Record{std::move(request)});
}

void WorkerCore::ask_take() {
  if (!may_take() || free_slots() == 0 || !may_call(takes_)) return;
  TakeRequest request;
  request.limit = slots_for_takes();
  request.queues = take_plan_.ask(request.limit, now_);
  if (request.queues.empty()) return;
  takes_.open = true;
  take_next_ = false;
  taking_ = request.limit;
  starts_first_ = true;
  taking_as_ = info_.id;
  request.worker = info_.id;
  request.ageing = options_.ageing;
  request.max_delay = options_.poll;
  request.max_bytes = free_bytes();
  if (member_ != nullptr) member_->on_fetch(request, now_);
  actions_.emplace_back(worker_action::Take{std::move(request)});
}

// Nothing is started that others may soon believe dead.
bool WorkerCore::may_take() const {
  return phase_ == Phase::running && last_beat_ && now_ < takes_until() && !records_first();
}

Instant WorkerCore::takes_until() const {
  return std::min(*last_beat_ + silent_periods * options_.heartbeat, isolated_at());
}

std::size_t WorkerCore::free_slots() const {
  return member_ != nullptr ? std::min(own_free_slots(), member_->allowance()) : own_free_slots();
}

// The large jobs of other stores leave room for one job of this store.
std::size_t WorkerCore::free_bytes() const {
  const auto used = member_ != nullptr ? member_->group().bytes() : running_bytes_;
  if (used < options_.batch_bytes) return options_.batch_bytes - used;
  return attempts_.empty() ? 1 : 0;
}

std::size_t WorkerCore::own_free_slots() const {
  if (free_bytes() == 0 || !watch_.responsive()) return 0;
  const auto fetching = taking_ + tickets_.asked();
  return handler_.allowance(suspects_.allowance(empty_slots(), fetching, now_), fetching, now_);
}

std::size_t WorkerCore::empty_slots() const {
  const auto busy = attempts_.size() + taking_ + tickets_.asked();
  const auto held = busy + unrecorded();
  const auto slots = std::min(concurrency_.limit(), brake_.limit());
  if (busy >= slots || held >= 2 * slots) return 0;
  if (!holds_slots_) return std::min(slots - busy, 2 * slots - held);
  // An end frees its serial slot only once it is recorded; a take in its place before that would
  // step over the key's whole backlog and find nothing. And as takers of a key queue up, a few free
  // slots wait for many that are about to be.
  const auto free = slots - std::min(held, slots);
  return free >= unrecorded() ? free : 0;
}

// ---- heartbeats

void WorkerCore::ask_beat() {
  if (beat_open_ || signed_off_) return;
  if (is_stopping() && nothing_runs() && all_is_recorded()) {
    sign_off();
  } else if (now_ >= beat_at_) {
    beat();
  }
}

// One that never was heard of need not say that it goes.
void WorkerCore::sign_off() {
  info_.state = WorkerState::stopped;
  if (!last_beat_) {
    signed_off_ = true;
    return;
  }
  signing_off_ = true;
  beat();
}

void WorkerCore::beat() {
  beat_open_ = true;
  beat_at_ = now_ + options_.heartbeat;
  HeartbeatRequest request;
  request.worker = info_;
  lock_reported_ = waits_for_lock();
  request.worker.version = WorkerVersion{info_.version, watch_.stuck(), lock_reported_}.text();
  request.running = current_attempts();
  request.describe = strays_.strays();
  actions_.emplace_back(worker_action::Beat{std::move(request), holds()});
}

// ---- the end

bool WorkerCore::nothing_runs() const {
  return attempts_.empty() || kill_patience_is_over();
}

bool WorkerCore::all_is_recorded() const {
  return !takes_.open && !records_.open && unrecorded() + locked_ends_.waiting() == 0 &&
         tickets_are_settled();
}

void WorkerCore::finish() {
  phase_ = Phase::done;
  for (const auto& [dispatch, left] : attempts_) {
    if (member_ != nullptr && !left.stuck) member_->on_stuck(left.job.queue);
  }
  actions_.emplace_back(
      worker_action::Done{std::exchange(report_, {}), std::exchange(error_, std::nullopt)});
}

// ---- time

std::optional<Instant> WorkerCore::wake_at() const {
  if (phase_ == Phase::idle || done()) return std::nullopt;
  std::optional<Instant> wake = store_wake_at();
  const auto consider = [&](Instant at) { wake = std::min(at, wake.value_or(at)); };
  if (!timers_.empty()) consider(timers_.begin()->first);
  if (!signalled_.empty()) consider(signalled_.front().until);
  if (const auto paused = handler_.paused_until(now_)) consider(*paused);
  if (const auto retry = locked_ends_.next_at()) consider(*retry);
  if (const auto recall = line_.next_recall()) consider(*recall);
  if (const auto rise = brake_.next_rise()) consider(*rise);
  if (const auto faults = faults_wake_at()) consider(*faults);
  if (const auto tickets = tickets_wake_at()) consider(*tickets);
  if (member_ != nullptr) {
    if (const auto lapse = member_->reserved_until()) consider(*lapse);
    const auto due = member_->is_blocked() ? take_plan_.next_due_after(now_) : Instant::max();
    if (due != Instant::max()) consider(due);
  }
  if (!beat_open_ && !signed_off_) consider(beat_at_);
  if (last_beat_ && !isolated_ && !attempts_.empty()) consider(isolated_at());
  if (is_stopping() && !nothing_runs()) consider(phase_until_);
  return wake;
}

std::optional<Instant> WorkerCore::store_wake_at() const {
  std::optional<Instant> wake;
  if (!ends_.empty() && !is_busy(records_)) wake = record_at();
  if (is_busy(takes_) || !may_take() || free_slots() == 0) return wake;
  const auto look_at = std::max(call_at(takes_), take_plan_.next_at());
  return look_at < takes_until() ? std::min(look_at, wake.value_or(look_at)) : wake;
}

}  // namespace postrider::core
