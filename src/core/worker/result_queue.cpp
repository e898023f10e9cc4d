#include "core/worker/result_queue.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/jobs/job_notices.hpp"
#include "core/jobs/job_verdict.hpp"

namespace postrider::core {

void ResultQueue::add(JobUpdate&& update, Kind kind, Notice&& about, bool may_wait) {
  waiting_.push_back({std::move(update), kind, std::move(about), may_wait});
}

void ResultQueue::on_late_report(const Notice& about) {
  log_stale(about);
  const auto mark = [&](Entry& entry) {
    entry.logged_stale |= entry.update.dispatch_id == about.dispatch_id;
  };
  std::ranges::for_each(waiting_, mark);
  std::ranges::for_each(recording_, mark);
}

void ResultQueue::retry_locked() {
  for (auto& entry : locked_.take_due(step_.now()))
    waiting_.push_back(std::move(entry));
}

bool ResultQueue::returns_a_job() const {
  const auto returns = [](const Entry& entry) { return entry.update.keeps_place; };
  return std::ranges::any_of(waiting_, returns) || std::ranges::any_of(recording_, returns);
}

void ResultQueue::erase_held(std::set<DispatchId>& dispatches) const {
  std::erase_if(dispatches, [&](const DispatchId& dispatch) { return locked_.contains(dispatch); });
  const auto erase = [&](const Entry& entry) { dispatches.erase(entry.update.dispatch_id); };
  std::ranges::for_each(waiting_, erase);
  std::ranges::for_each(recording_, erase);
}

// The first result after a quiet time does not wait.
Instant ResultQueue::collects_until(std::size_t batch) const {
  const bool collects = step_.now() < interval_ends_ && !phase_.shuts_down() &&
                        waiting_.size() < batch && std::ranges::all_of(waiting_, &Entry::may_wait);
  return collects ? interval_ends_ : Instant::min();
}

void ResultQueue::record() {
  interval_ends_ = step_.now() + record_interval_;
  const auto count = std::min(waiting_.size(), one_by_one_ > 0 ? 1 : max_batch);
  const auto last = waiting_.begin() + static_cast<std::ptrdiff_t>(count);
  recording_.assign(std::make_move_iterator(waiting_.begin()), std::make_move_iterator(last));
  waiting_.erase(waiting_.begin(), last);
  RecordRequest request;
  request.skip_locked = true;
  request.updates.reserve(count);
  for (const auto& entry : recording_)
    request.updates.push_back(entry.update);
  step_.ask(worker_action::Record{std::move(request)});
}

// They are recorded again, whether they were applied or not: the same result twice is harmless.
// Once a shutdown has no more time, they are left to their deadlines.
void ResultQueue::on_failure() {
  if (step_.now() < phase_.record_until()) return put_back();
  report_.unrecorded += recording_.size();
  recording_.clear();
}

std::optional<DispatchId> ResultQueue::on_refusal(const Error& error) {
  if (recording_.size() > 1) {
    one_by_one_ = recording_.size();
    put_back();
    return std::nullopt;
  }
  one_by_one_ -= std::min<std::size_t>(one_by_one_, 1);
  ++report_.unrecorded;
  const auto dispatch = recording_.front().update.dispatch_id;
  locked_.forget(dispatch);
  step_.log_about(recording_.front().about, NoticeKind::store_failed,
                  "this result cannot be recorded, so the attempt will time out at its deadline: " +
                      error.message,
                  to_string(error.code));
  recording_.clear();
  return dispatch;
}

void ResultQueue::put_back() {
  waiting_.insert(waiting_.begin(), std::make_move_iterator(recording_.begin()),
                  std::make_move_iterator(recording_.end()));
  recording_.clear();
}

void ResultQueue::on_answers(const std::vector<RecordAnswer>& answers) {
  auto answered = std::exchange(recording_, {});
  one_by_one_ -= std::min(one_by_one_, answered.size());
  step_.expect(answered.size());
  for (std::size_t i = 0; i < answered.size(); ++i)
    on_answer(std::move(answered[i]), answers[i]);
}

void ResultQueue::on_answer(Entry&& entry, RecordAnswer answer) {
  if (answer != RecordAnswer::locked) locked_.forget(entry.update.dispatch_id);
  switch (answer) {
    case RecordAnswer::locked:
      return on_locked(std::move(entry));
    case RecordAnswer::recorded:
    case RecordAnswer::repeated:
      return on_accepted(std::move(entry));
    case RecordAnswer::conflict:
      ++report_.stale;
      return step_.log_about(entry.about, NoticeKind::result_conflict,
                             "this attempt already has a different result, which is kept");
    case RecordAnswer::cancel_requested:
      entry.update = cancelled_instead(std::move(entry.update));
      return waiting_.push_front(std::move(entry));
    case RecordAnswer::stale:
      if (!entry.logged_stale) log_stale(entry.about);
  }
}

void ResultQueue::on_locked(Entry&& entry) {
  const auto dispatch = entry.update.dispatch_id;
  if (step_.now() >= phase_.record_until()) {
    ++report_.unrecorded;
    return locked_.forget(dispatch);
  }
  if (!entry.logged_lock && locked_.has_waited(dispatch, lock_warning_time, step_.now())) {
    entry.logged_lock = true;
    step_.log_about(entry.about, NoticeKind::result_locked,
                    "the result is recorded once another transaction releases the job's row; look "
                    "for an open transaction that has replaced or cancelled the job");
  }
  auto bytes = entry.update.result_json.size() + entry.update.error.bytes();
  for (const auto& event : entry.update.events)
    bytes += event.payload.size();
  locked_.on_locked(dispatch, std::move(entry), bytes, step_.now());
}

void ResultQueue::on_accepted(Entry&& entry) {
  if (entry.kind == Kind::not_started && entry.update.status == DeliveryStatus::pending) return;
  worker_action::Notify logged{notice_of_end(std::move(entry.about), entry.update)};
  switch (entry.update.status) {
    case DeliveryStatus::completed:
      ++report_.completed;
      break;
    case DeliveryStatus::cancelled:
      ++report_.cancelled;
      break;
    case DeliveryStatus::pending:
      logged.notice.kind = count_pending(entry.kind);
      break;
    default:
      ++report_.failed;
  }
  if (entry.kind == Kind::crashed) {
    ++report_.deaths;
    logged.notice.kind = NoticeKind::worker_died;
  }
  step_.ask(std::move(logged));
}

NoticeKind ResultQueue::count_pending(Kind kind) {
  switch (kind) {
    case Kind::snoozed:
      ++report_.snoozed;
      return NoticeKind::job_snoozed;
    case Kind::released_by_stop:
      ++report_.released;
      return NoticeKind::job_released;
    case Kind::released:
    case Kind::not_started:
      return NoticeKind::job_released;
    case Kind::reported:
    case Kind::crashed:
      break;
  }
  ++report_.retried;
  return NoticeKind::retry_scheduled;
}

void ResultQueue::log_stale(const Notice& about) {
  ++report_.stale;
  step_.log_about(about, NoticeKind::result_stale,
                  "the attempt had already ended, so this result is ignored");
}

}  // namespace postrider::core
