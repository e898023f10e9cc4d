#include "features/jobs/job_batches.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "features/jobs/owed_jobs.hpp"
#include "features/jobs/route_reruns.hpp"
#include "store/common/headers_codec.hpp"
#include "store/common/list_parameters.hpp"
#include "tables/backlog_tables.hpp"
#include "tables/job_writing.hpp"

namespace postrider::cli {
namespace {

std::vector<std::string> row_ids_of(std::span<const FoundJob> jobs) {
  std::vector<std::string> ids;
  for (const auto& job : jobs)
    ids.push_back(job.row.value().to_string());
  return ids;
}

Result<void> give_missing_rows(Tables& tables, std::span<const FoundJob> jobs) {
  std::vector<DeliveryId> ids(jobs.size());
  std::ranges::transform(jobs, ids.begin(), &FoundJob::row);
  OwedSeqs owed;
  for (const auto& job : POSTRIDER_TRY(find_owed_jobs(tables, ids)))
    owed[job.delivery.route].push_back(job.delivery.event_seq.value());
  return give_owed_jobs_rows(tables, std::move(owed));
}

/// `action` names the statement and the lines of the audit log. Returns how many were changed.
Result<std::size_t> update_open_jobs(const std::string& action, std::span<const FoundJob> jobs,
                                     const Operator& who, const Session& session) {
  if (jobs.empty()) return std::size_t{0};
  return transact(session, [&](Tables& tables) -> Result<std::size_t> {
    POSTRIDER_TRY(give_missing_rows(tables, jobs));
    const auto locked = POSTRIDER_TRY(
        tables.values<std::string>(action + "_lock", {store::id_list(row_ids_of(jobs))}));
    if (locked.empty()) return std::size_t{0};
    const auto ids = store::id_list(locked);
    POSTRIDER_TRY(tables.execute_queued(action, {ids}));
    POSTRIDER_TRY(tables.execute_queued("job_audit", {ids,
                                                      {":who", who.name},
                                                      {":action", action},
                                                      {":reason", who.reason},
                                                      {":detail", who.filter}}));
    return locked.size();
  });
}

// The failed jobs come last, so that none of the cancelled jobs behind one of them starts.
Result<JobChanges> update_jobs(JobAction action, std::span<const FoundJob> jobs,
                               const Operator& who, const Session& session) {
  DeadFilter dead;
  std::vector<FoundJob> open;
  for (const auto& job : jobs) {
    if (job.status == DeliveryStatus::failed) {
      dead.ids.push_back(job.row);
    } else {
      open.push_back(job);
    }
  }
  const bool retries = action == JobAction::retry;
  JobChanges changes;
  changes.changed =
      POSTRIDER_TRY(update_open_jobs(retries ? "job_retry" : "job_cancel", open, who, session));
  if (dead.ids.empty()) return changes;
  dead.limit = dead.ids.size();
  const auto operations = session.backend().operations();
  const auto change = retries ? &Operations::dead_retry : &Operations::dead_discard;
  const auto changed =
      POSTRIDER_TRY((*operations.*change)(dead, who, std::nullopt, session.deadline()));
  changes.changed += changed.size();
  // A job that is still dead was refused, which only a unique key can cause.
  if (changed.size() < dead.ids.size()) {
    const auto left = operations->dead_letters(dead, session.deadline());
    if (left) changes.key_taken = left->size();
  }
  return changes;
}

struct FinishedJob {
  std::string row;
  std::string name;
  std::string unique_key;
  bool is_key_taken = false;
  NewEvent event;
  Aggregate aggregate;
  std::string headers;
  std::string bytes;
  std::optional<Timestamp> erased_at;
};

auto finished_job_columns(FinishedJob& job) {
  return std::tie(job.row, job.name, job.unique_key, job.is_key_taken, job.event.type,
                  job.event.content_type, job.aggregate.type, job.aggregate.id, job.headers,
                  job.event.payload, job.bytes, job.erased_at);
}

/// A new event keeps the aggregate, so that an erasure of that finds the copy too.
Result<JobChanges> rerun_jobs(std::span<const FoundJob> jobs, const Operator& who, Tables& tables) {
  auto finished = POSTRIDER_TRY(
      tables.select("job_rerun_events", {store::id_list(row_ids_of(jobs))}, finished_job_columns));
  const auto random = system_random();
  IdGenerator generator(system_clock(), *random);
  JobChanges changes;
  if (finished.size() < jobs.size())
    POSTRIDER_TRY(rerun_unordered(tables, row_ids_of(jobs), who, changes));
  std::set<std::pair<std::string, std::string>> keys;
  std::vector<std::string> originals;
  std::vector<std::string> copies;
  std::vector<NewEvent> events;
  for (auto& job : finished) {
    if (job.erased_at) {
      ++changes.erased;
    } else if (!job.unique_key.empty() &&
               (job.is_key_taken || !keys.emplace(job.name, job.unique_key).second)) {
      ++changes.key_taken;
    } else {
      auto& event = events.emplace_back(std::move(job.event));
      event.id = EventId(generator.next());
      event.payload += job.bytes;  // At most one is set.
      if (!job.aggregate.type.empty()) event.aggregate = job.aggregate;
      if (!job.headers.empty()) event.headers = POSTRIDER_TRY(store::decode_headers(job.headers));
      originals.push_back(job.row);
      copies.push_back(event.id.value().value().to_string());
    }
  }
  if (events.empty()) return changes;
  POSTRIDER_TRY(tables::write_events_of_jobs(tables, events));
  SqlParameters pairs{store::id_list(originals), store::id_list(copies, ":new_id_list")};
  changes.changed += events.size();
  changes.new_ids.append_range(copies);
  if (POSTRIDER_TRY(tables.execute("job_rerun", pairs)) != std::ssize(events)) {
    // The pairs have shifted, so nothing of this may commit.
    return Error{ErrorCode::unavailable, Disposition::retry,
                 "a job was purged while it was being copied. Run the command again.", "cli", ""};
  }
  pairs.insert(pairs.end(), {{":who", who.name}, {":reason", who.reason}});
  POSTRIDER_TRY(tables.execute_queued("job_rerun_audit", pairs));
  return changes;
}

}  // namespace

Result<JobChanges> change_jobs(JobAction action, std::span<const FoundJob> jobs,
                               const Operator& who, const Session& session) {
  if (action != JobAction::rerun) return update_jobs(action, jobs, who, session);
  return transact(session, [&](Tables& tables) { return rerun_jobs(jobs, who, tables); });
}

}  // namespace postrider::cli
