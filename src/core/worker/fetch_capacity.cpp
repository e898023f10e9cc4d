#include "core/worker/fetch_capacity.hpp"

#include <string>

#include "core/jobs/job_verdict.hpp"

namespace postrider::core {

std::size_t FetchCapacity::free(std::size_t occupied, std::size_t unrecorded) const {
  const auto busy = occupied + reserved_;
  const auto held = busy + unrecorded;
  const auto slots = limit();
  if (busy >= slots || held >= 2 * slots) return 0;
  if (!holds_keys_) return std::min(slots - busy, 2 * slots - held);
  // A result frees its serial slot only once it is recorded; a fetch in its place before that would
  // step over the key's whole backlog and find nothing. And as the fetches of a key queue up, a few
  // free slots wait for many that are about to be.
  const auto unused = slots - std::min(held, slots);
  return unused >= unrecorded ? unused : 0;
}

void FetchCapacity::on_fetched(const TaskBatch& batch) {
  reserved_ = 0;
  more_is_due_ = batch.more;
  if (!more_is_due_) concurrency_.reset();
  if (!batch.tasks.empty()) holds_keys_ = batch.holds_slots;
}

void FetchCapacity::on_ended(const Job& job, Instant started_at, const AttemptEnd& end,
                             std::size_t others) {
  const auto* const outcome = std::get_if<JobOutcome>(&end);
  const bool completed = outcome != nullptr && outcome->kind == JobOutcome::Kind::done;
  if (!completed || step_.now() - started_at > AdaptiveConcurrency::quick_job) {
    concurrency_.reset();
  } else if (more_is_due_) {
    concurrency_.raise();
  }
  if (completed) return brake_.on_completed(step_.now());
  if (is_snooze(end, job_code::database_failed) && keeps_losing_database(job) &&
      brake_.on_repeated_release(job.delivery_id, started_at, others + 1, step_.now())) {
    log_slowed();
  }
}

void FetchCapacity::on_heartbeat() {
  if (brake_.on_heartbeat(step_.now())) log_slowed();
}

void FetchCapacity::log_slowed() {
  step_.log(NoticeKind::worker_slowed,
            "jobs keep losing the database, so at most " + std::to_string(brake_.limit()) +
                " run at once for now; check that the database and its pooler have more "
                "connections than the workers' jobs can hold",
            job_code::database_failed);
}

}  // namespace postrider::core
