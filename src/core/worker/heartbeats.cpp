#include "core/worker/heartbeats.hpp"

#include <utility>

#include "base/assert.hpp"
#include "base/worker_version.hpp"
#include "core/jobs/job_isolation.hpp"

namespace postrider::core {

Heartbeats::Heartbeats(CurrentStep& step, WorkerInfo info, const WorkerOptions& options,
                       bool shares_process, IdGenerator& ids, Random& random)
    : step_(step),
      ids_(ids),
      period_(options.heartbeat),
      cut_off_after_(options.dead_after - margin_periods * period_),
      shares_process_(shares_process),
      info_(std::move(info)),
      backoff_(std::min(min_backoff, period_), period_, random) {
  set_id(info_.id);
}

void Heartbeats::set_id(const WorkerId& id) {
  info_.id = shares_process_ ? as_shared_process(id) : id;
}

void Heartbeats::announce(WorkerState state) {
  info_.state = state;
  hurry();
}

void Heartbeats::watch_locks(bool results_wait) {
  waits_for_lock_ = updates_wait_ || results_wait;
  if (waits_for_lock_ && !lock_reported_) hurry();
}

void Heartbeats::on_unknown() {
  in_doubt_ = true;
  if (!open_) hurry();
}

bool Heartbeats::prepare(bool is_finished) {
  if (open_ || signed_off_) return false;
  if (!is_finished) return step_.now() >= next_at_;
  info_.state = WorkerState::stopped;
  signing_off_ = true;
  // A worker that nobody has heard of need not say that it goes.
  signed_off_ = !is_registered();
  return !signed_off_;
}

WorkerInfo Heartbeats::send(std::size_t stuck) {
  open_ = true;
  next_at_ = step_.now() + period_;
  lock_reported_ = waits_for_lock_;
  auto described = info_;
  described.version = WorkerVersion{info_.version, stuck, lock_reported_}.text();
  return described;
}

void Heartbeats::on_answer(const worker_input::Beaten& beaten, bool shuts_down) {
  POSTRIDER_ASSERT(open_);
  open_ = in_doubt_ = false;
  if (failing()) step_.log_recovery(NoticeKind::heartbeat_recovered);
  backoff_.reset();
  signed_off_ = signing_off_;
  updates_wait_ = beaten.updates_wait;
  if (beaten.answer.known) {
    last_success_ = beaten.asked_at;
    cut_off_ = false;
  } else if (shuts_down) {
    signed_off_ = true;
  } else {
    next_at_ = is_registered() ? step_.now() : step_.now() + period_;
    last_success_.reset();
    cut_off_ = false;
    set_id(WorkerId(ids_.next()));
  }
}

void Heartbeats::on_failure(const Error& error) {
  POSTRIDER_ASSERT(open_);
  open_ = false;
  signed_off_ = signing_off_;  // Nothing depends on whether the store has heard it.
  if (!failing()) step_.log(NoticeKind::heartbeat_failed, error.message, to_string(error.code));
  next_at_ = std::min(next_at_, step_.now() + backoff_.next());
}

Instant Heartbeats::fetch_until() const {
  if (!last_success_) return Instant::min();
  return *last_success_ + std::min(silent_periods * period_, cut_off_after_);
}

bool Heartbeats::vouch_for(const WorkerId& id) const {
  return id == info_.id && last_success_ && step_.now() < *last_success_ + cut_off_after_;
}

bool Heartbeats::take_cut_off() {
  return last_success_ && step_.now() >= *last_success_ + cut_off_after_ &&
         !std::exchange(cut_off_, true);
}

Instant Heartbeats::wake_at(bool has_attempts) const {
  const auto next = open_ || signed_off_ ? Instant::max() : next_at_;
  if (!last_success_ || cut_off_ || !has_attempts) return next;
  return std::min(next, *last_success_ + cut_off_after_);
}

}  // namespace postrider::core
