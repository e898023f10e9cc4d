#include "simulator/job_checker.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "core/jobs/job_expiry.hpp"
#include "core/jobs/job_isolation.hpp"

namespace postrider::simulation {
namespace {

bool job_is_open(DeliveryStatus status) {
  return status == DeliveryStatus::pending || status == DeliveryStatus::dispatched;
}

}  // namespace

void JobChecker::on_enqueued(const DeliveryId& id, bool serial) {
  jobs_.push_back({tables_.find_delivery(id), tables_.find_job(id), serial, id});
  history_.note("job {} is enqueued", jobs_.back().row->event_seq.value());
}

void JobChecker::on_retried(const DeliveryId& id) {
  const auto* const row = tables_.find_delivery(id);
  auto& job = job_of(row->event_seq);
  retried_.push_back(std::exchange(job, {row, tables_.find_job(id), job.serial, job.first_id}));
}

void JobChecker::on_commit(Timestamp now) {
  for (const auto& job : retried_) {
    if (job.row->status != job.status) violate("G12", job, "was final");
  }
  for (auto& job : jobs_) {
    job.expired |= job.columns->expires_at.value_or(Timestamp::max()) <= now;
    if (job.row->status != job.status) see_change(job, now);
    job.worker = job.columns->worker;
  }
  if (tables_.events().size() != jobs_.size() + hook_events_) {
    history_.violate("G12", "a hook has not told of the end of a job exactly once");
  }
}

void JobChecker::on_fetched(const Task& task, Timestamp now) {
  if (now < job_of(task.job.event_seq).columns->expires_at.value_or(Timestamp::max()))
    fetched_in_time_.insert(task.dispatch_id);
}

void JobChecker::on_begun(const Task& task) {
  auto& job = job_of(task.job.event_seq);
  if (std::exchange(job.has_begun, true) && job.row->retry_delays.empty())
    violate("G10", job, "begins again although it has a single attempt");
}

void JobChecker::on_started(const Task& task) {
  const auto& job = job_of(task.job.event_seq);
  if (task.job.id() != job.first_id) violate("G26", job, "runs under another id");
  if (!fetched_in_time_.contains(task.dispatch_id))
    violate("G32", job, "runs although it was fetched after it had expired");
  if (attempts_.try_emplace(task.dispatch_id).second) return;
  history_.violate("G13", "one dispatch of job {} is run twice", task.job.event_seq.value());
}

JobChecker::SeenJob& JobChecker::job_of(Seq event) {
  return *std::ranges::find(jobs_, event, [](const SeenJob& job) { return job.row->event_seq; });
}

std::optional<Seq> JobChecker::unfinished() const {
  for (const auto& job : jobs_) {
    if (job_is_open(job.status)) return job.row->event_seq;
  }
  return std::nullopt;
}

void JobChecker::see_change(SeenJob& job, Timestamp now) {
  const auto& row = *job.row;
  history_.note("  job {}: {}, attempts {}", row.event_seq.value(), to_string(row.status),
                row.attempts);
  if (!job_is_open(job.status)) violate("G12", job, "was final");
  if (row.status == DeliveryStatus::dispatched) {
    check_dispatch(job, now);
  } else if (row.status != DeliveryStatus::cancelled) {
    check_end(job, now);
  } else if (row.failure_code == job_code::expired || row.failure_code == core::expired_in_doubt) {
    if (!job.expired) violate("G32", job, "expires before its time");
    if (!job.columns->policy.hooks.empty()) ++hook_events_;
  } else if (job.status == DeliveryStatus::dispatched) {
    history_.reach(Situation::running_job_cancelled);
    if (!job.columns->cancel_requested_at) violate("G12", job, "is cancelled unasked");
  }
  job.status = row.status;
  job.dispatch = row.dispatch_id;
  job.due_at = row.available_at;
  job.code = row.failure_code;
}

void JobChecker::check_dispatch(SeenJob& job, Timestamp now) {
  if (job.row->dispatch_id == job.dispatch) violate("G13", job, "has no fresh dispatch id");
  if (job.columns->cancel_requested_at) violate("G12", job, "runs again after its cancellation");
  if (job.failures > std::ssize(job.row->retry_delays)) {
    violate("G10", job, "has more retries than delays");
  }
  if (now < std::exchange(job.retry_at, {})) violate("G11", job, "is retried before its delay");
  if (job.serial) check_serial_key(job);
}

// A dead letter lets later jobs go. Its retry waits for the one that runs, and precedes the others.
void JobChecker::check_serial_key(const SeenJob& job) {
  for (const auto& other : jobs_) {
    if (!other.serial) continue;
    if (&other < &job && job_is_open(other.status))
      violate(other.row->generation > 1 ? "G26" : "G5", job,
              "passes an open job of its serial key");
    if (&other > &job && other.status == DeliveryStatus::dispatched)
      violate("G26", job, "runs beside a later job of its serial key");
  }
}

void JobChecker::check_end(SeenJob& job, Timestamp now) {
  const auto& row = *job.row;
  const auto attempt = attempts_.find(job.dispatch.value());
  const auto* end = attempt != attempts_.end() && attempt->second ? &*attempt->second : nullptr;
  const auto* reported = std::get_if<JobOutcome>(end);
  const auto& code = row.failure_code;
  if (job.columns->result == job_code::not_started) {
    if (row.available_at != job.due_at) violate("G10", job, "loses its place before it has begun");
    if (row.attempts > job.failures) violate("G10", job, "has used an attempt before it has begun");
    return;
  }
  if (code == job_code::database_failed && job.columns->result != job_code::interrupted)
    check_release(job, now);
  if (!job_is_open(row.status) && !job.columns->policy.hooks.empty()) ++hook_events_;
  if (row.status == DeliveryStatus::completed &&
      (reported == nullptr || reported->kind != JobOutcome::Kind::done)) {
    violate("G15", job, "is completed, which its current attempt has not reported");
  }
  if (code == job_code::handler_error && reported == nullptr) {
    violate("G13", job, "has the result of another dispatch");
  }
  const bool died = code == job_code::worker_died || code == job_code::exited_without_result;
  if (died) check_death(job, std::get_if<WorkerDeath>(end) != nullptr);
  const bool stopped_unasked = code == "cancelled_unasked" && reported != nullptr &&
                               reported->kind == JobOutcome::Kind::cancelled;
  const bool is_in_doubt = code == job_code::may_have_run && row.retry_delays.empty();
  if (died || stopped_unasked || is_in_doubt || code == job_code::handler_error ||
      code == job_code::timed_out || code == job_code::send_refused) {
    ++job.failures;
    const bool retried = row.status == DeliveryStatus::pending;
    if (retried && row.available_at <= now) violate("G11", job, "is retried without a delay");
    if (retried && job.failures <= std::ssize(row.retry_delays))
      job.retry_at = now + row.retry_delays[static_cast<std::size_t>(job.failures - 1)];
  }
  if (row.attempts > job.failures) violate("G10", job, "has used an attempt without failing");
}

void JobChecker::check_release(SeenJob& job, Timestamp now) {
  if (job.columns->snoozes < ++job.releases) violate("G25", job, "is released without a count");
  if (job.releases > 2 && job.code == job_code::database_failed &&
      job.row->available_at < now + std::chrono::seconds(1)) {
    violate("G25", job, "keeps losing the database at full speed");
  }
}

void JobChecker::check_death(SeenJob& job, bool handler_died) {
  const bool worker_died =
      job.worker && tables_.workers().at(*job.worker).info.state == WorkerState::dead;
  if (!handler_died && !worker_died)
    violate("G14", job, "is charged with a crash that never happened");
  const bool has_retries = !job.row->retry_delays.empty();
  if (has_retries && !worker_died && shared_crashes_.contains(job.dispatch.value()))
    violate("G14", job, "is charged with a crash that another job may have caused");
  const bool was_killed =
      worker_died && !handler_died && core::as_shared_process(*job.worker) == *job.worker;
  if (was_killed && job.columns->policy.max_deaths > 0 && has_retries && job.deaths == 0 &&
      job.columns->interruptions < 4) {
    violate("G14", job, "is charged with one of the first kills of its worker");
  }
  if (job.row->status != DeliveryStatus::pending) return;
  history_.reach(Situation::death_retried);
  const auto& policy = job.columns->policy;
  if ((policy.on_worker_death == OnWorkerDeath::fail && !worker_died) ||
      ++job.deaths > policy.max_deaths) {
    violate("G14", job, "survives more crashes than allowed");
  }
}

void JobChecker::violate(std::string_view guarantee, const SeenJob& job, std::string_view what) {
  history_.violate(guarantee, "job {} {}", job.row->event_seq.value(), what);
}

}  // namespace postrider::simulation
