#include "features/jobs/job_batches.hpp"

#include <optional>
#include <string>
#include <utility>

#include "store/common/durations_codec.hpp"
#include "store/common/headers_codec.hpp"
#include "store/common/hooks_codec.hpp"
#include "tables/job_writing.hpp"

namespace postrider::cli {
namespace {

/// Runs a statement for each job, and returns how many it has changed.
Result<JobChanges> update_each(std::span<const FoundJob> jobs, const char* statement,
                               const char* action, const Operator& who, const Session& session) {
  return transact(session, [&](Tables& tables) -> Result<JobChanges> {
    JobChanges changes;
    std::vector<SqlParameters> rows;
    for (const auto& job : jobs)
      rows.push_back({{":id", job.row.value().to_string()}});
    const auto answers = POSTRIDER_TRY(tables.run_each(statement, rows));
    for (std::size_t i = 0; i < jobs.size(); ++i) {
      if (answers[i].affected == 0) continue;
      POSTRIDER_TRY(tables.audit(who, action, jobs[i].id.value().to_string(), who.filter));
      ++changes.changed;
    }
    return changes;
  });
}

Result<JobChanges> retry_jobs(std::span<const FoundJob> jobs, const Operator& who,
                              const Session& session) {
  DeadFilter dead;
  std::vector<FoundJob> waiting;
  for (const auto& job : jobs) {
    if (job.status == DeliveryStatus::failed) {
      dead.ids.push_back(job.row);
    } else {
      waiting.push_back(job);
    }
  }
  JobChanges changes;
  if (!waiting.empty())
    changes = POSTRIDER_TRY(update_each(waiting, "job_make_due", "job_retry", who, session));
  if (dead.ids.empty()) return changes;
  dead.limit = dead.ids.size();
  dead.after = DeadPlace{jobs.front().event_seq, ""};
  const auto operations = session.backend().operations();
  const auto retried =
      POSTRIDER_TRY(operations->dead_retry(dead, who, std::nullopt, session.deadline()));
  changes.changed += retried.size();
  // A job that is still dead was refused, which only a unique key can cause.
  if (retried.size() < dead.ids.size()) {
    const auto left = operations->dead_letters(dead, session.deadline());
    if (left) changes.key_taken = left->size();
  }
  return changes;
}

// A failed job was found because it holds up its key. Discarding it comes last, so that none of the
// cancelled jobs behind it starts.
Result<JobChanges> cancel_jobs(std::span<const FoundJob> jobs, const Operator& who,
                               const Session& session) {
  auto changes = POSTRIDER_TRY(update_each(jobs, "job_cancel", "job_cancel", who, session));
  DeadFilter dead;
  for (const auto& job : jobs) {
    if (job.status == DeliveryStatus::failed) dead.ids.push_back(job.row);
  }
  if (dead.ids.empty()) return changes;
  dead.limit = dead.ids.size();
  const auto discarded = POSTRIDER_TRY(
      session.backend().operations()->dead_discard(dead, who, std::nullopt, session.deadline()));
  changes.changed += discarded.size();
  return changes;
}

struct FinishedJob {
  EnqueueRequest request;
  store::JobOverrides overrides;
  std::string on_worker_death;
  std::string on_failed;
  std::string retry_delays;
  std::string hooks;
  Aggregate aggregate;
  std::string headers;
  std::optional<std::string> text;
  std::optional<std::string> bytes;
  std::optional<Timestamp> erased_at;
};

auto finished_job_columns(FinishedJob& row) {
  auto& policy = row.request.policy;
  return std::tie(policy.job, policy.queue, policy.priority, policy.serial_key, policy.serial_limit,
                  policy.unique_key, policy.fairness_key, policy.max_deaths, policy.timeout_limit,
                  row.request.timeout, row.on_worker_death, row.retry_delays, row.hooks,
                  row.overrides.route, row.overrides.transport, row.on_failed,
                  row.request.event.type, row.request.event.content_type, row.aggregate.type,
                  row.aggregate.id, row.headers, row.text, row.bytes, row.erased_at);
}

/// The new event keeps the aggregate, so that an erasure of that finds the copy too.
Result<void> rerun_job(const FoundJob& job, const Uuid& new_id, const Operator& who, Tables& tables,
                       JobChanges& changes) {
  const auto original = job.row.value().to_string();
  auto found =
      POSTRIDER_TRY(tables.select("job_to_rerun", {{":id", original}}, finished_job_columns));
  if (found.empty()) return {};
  auto& old = found.front();
  if (old.erased_at) {
    ++changes.erased;
    return {};
  }
  auto& request = old.request;
  request.retry_delays = POSTRIDER_TRY(store::decode_durations(old.retry_delays));
  request.policy.on_worker_death =
      parse_on_worker_death(old.on_worker_death).value_or(OnWorkerDeath::fail);
  request.on_failed = parse_on_failed(old.on_failed);
  if (!old.hooks.empty()) request.policy.hooks = POSTRIDER_TRY(store::decode_hooks(old.hooks));
  auto& event = request.event;
  event.id = EventId(new_id);
  event.payload = old.text ? std::move(*old.text) : std::move(old.bytes).value_or("");
  if (!old.aggregate.type.empty()) event.aggregate = old.aggregate;
  if (!old.headers.empty()) event.headers = POSTRIDER_TRY(store::decode_headers(old.headers));
  const bool is_written =
      POSTRIDER_TRY(tables::write_jobs(tables, request, {&event, 1}, old.overrides));
  if (!is_written) {
    ++changes.key_taken;
    return {};
  }
  POSTRIDER_TRY(tables.audit(who, "job_rerun", job.id.value().to_string(), new_id.to_string()));
  ++changes.changed;
  changes.new_ids.push_back(new_id);
  return {};
}

Result<JobChanges> rerun_jobs(std::span<const FoundJob> jobs, const Operator& who,
                              const Session& session) {
  const auto random = system_random();
  IdGenerator ids(system_clock(), *random);
  return transact(session, [&](Tables& tables) -> Result<JobChanges> {
    JobChanges changes;
    for (const auto& job : jobs)
      POSTRIDER_TRY(rerun_job(job, ids.next(), who, tables, changes));
    return changes;
  });
}

}  // namespace

Result<JobChanges> change_jobs(JobAction action, std::span<const FoundJob> jobs,
                               const Operator& who, const Session& session) {
  if (action == JobAction::retry) return retry_jobs(jobs, who, session);
  if (action == JobAction::rerun) return rerun_jobs(jobs, who, session);
  return cancel_jobs(jobs, who, session);
}

}  // namespace postrider::cli
