// Fetches that only lock their jobs, and the results that wait for their commit.
#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "core/worker_core.hpp"

namespace postrider::core {
namespace {

// It changes nothing but the job's own row.
bool is_plain_success(const JobUpdate& update) {
  return update.status == DeliveryStatus::completed && update.events.empty() &&
         update.result_json.empty() && update.failure_code.empty();
}

}  // namespace

// A frozen worker keeps its locks for no longer than it would keep its jobs.
milliseconds WorkerCore::hold_timeout() const {
  return std::min(options_.store_timeout, options_.dead_after);
}

bool WorkerCore::fetch_waits_for_hold() const {
  return fetches_.must_wait(free_slots(), std::min(concurrency_.limit(), brake_.limit()));
}

void WorkerCore::send_fetch(TakeRequest request) {
  std::vector<std::string> queues;
  if (fetches_.is_wanted()) queues = fetches_.ready_among(request.queues);
  if (queues.empty()) {
    actions_.emplace_back(worker_action::Take{std::move(request)});
    return;
  }
  actions_.emplace_back(
      worker_action::Hold{fetches_.begin(), std::move(request), std::move(queues), hold_timeout()});
}

// After a long pause of this process, the database may have ended the hold, and another worker may
// have its jobs.
void WorkerCore::on(worker_input::Held& held) {
  POSTRIDER_ASSERT(takes_.open);
  if (held.batch) {
    fetches_.on_held(held.batch->tasks, now_);
    return take_up_batch(*held.batch, held.asked_at, now_ - held.asked_at < hold_timeout());
  }
  taking_ = 0;
  call_succeeded(takes_);
  take_plan_.on_failed();
  fetches_.on_declined();
}

void WorkerCore::on(worker_input::Touched& touched) {
  fetches_.on_touched(touched.dispatch_id);
}

void WorkerCore::inform_fetches(const Attempt& attempt, const AttemptEnd& end) {
  const auto* const outcome = std::get_if<JobOutcome>(&end);
  const auto& hooks = attempt.job.hooks;
  fetches_.on_ended(attempt.job.queue, outcome != nullptr &&
                                           outcome->kind == JobOutcome::Kind::done &&
                                           outcome->result.empty() && !is_slow(attempt) &&
                                           (!hooks || hooks->hooks.completed_event.empty()));
}

// It runs before each record, which would find no trace of a held dispatch.
void WorkerCore::advance_holds() {
  if (fetches_.empty()) return;
  for (auto& end : std::exchange(ends_, {})) {
    if (const auto connection = fetches_.on_result(end.update.dispatch_id)) {
      held_ends_.at(*connection).ends.push_back(std::move(end));
    } else {
      ends_.push_back(std::move(end));
    }
  }
  while (const auto connection = fetches_.take_due(now_))
    ask_commit(*connection);
}

void WorkerCore::ask_commit(std::size_t connection) {
  auto& held = held_ends_.at(connection);
  const auto others = std::stable_partition(held.ends.begin(), held.ends.end(), [](const End& end) {
    return is_plain_success(end.update);
  });
  RecordRequest successes;
  successes.updates.reserve(held.ends.size());
  for (auto end = held.ends.begin(); end != others; ++end)
    successes.updates.push_back(end->update);
  held.committing = successes.updates.size();
  actions_.emplace_back(worker_action::CommitHold{connection, std::move(successes)});
}

// Whether a failed commit was applied shows in the usual ways. A result is then answered as
// repeated or stale, and a heartbeat tells which attempts are lost.
void WorkerCore::on(worker_input::HoldCommitted& committed) {
  auto held = std::exchange(held_ends_.at(committed.connection), {});
  const auto completed = committed.error ? 0 : held.committing;
  fetches_.on_committed(committed.connection, completed);
  for (std::size_t i = 0; i < held.ends.size(); ++i) {
    if (i < completed) {
      on_accepted(held.ends[i]);
    } else {
      ends_.push_back(std::move(held.ends[i]));
    }
  }
  if (!committed.error) return;
  committed.error->message.insert(0, "a held fetch has failed, so its jobs may run again: ");
  back_off(takes_, *committed.error);
  beat_at_ = std::min(beat_at_, now_);
  take_plan_.wake(now_);
}

}  // namespace postrider::core
