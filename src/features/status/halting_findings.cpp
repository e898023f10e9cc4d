#include "features/status/halting_findings.hpp"

#include <algorithm>
#include <set>
#include <string>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/worker_version.hpp"
#include "runtime/routes/stored_routes.hpp"
#include "store/common/step_record.hpp"

namespace postrider::cli {
namespace {

constexpr std::string_view first_halting_version = "0.7.0";
constexpr std::int64_t max_halting_jobs_read = 10'000;
// Twelve heartbeats by default. A worker that has been silent for longer does not fetch either.
constexpr std::chrono::minutes max_older_worker_silence{1};

/// Where a dead letter is meant to hold up its serial key.
struct HaltingWork {
  std::set<std::string> queues;
  bool needs_relay = false;  // A relay has to make or hand out some of these jobs.

  void add(const Route& route) {
    if (!route.job || route.on_failed != OnFailed::halt) return;
    queues.insert(route.job->queue);
    needs_relay = true;
  }
};

Result<HaltingWork> read_halting_work(Tables& tables, const config::Settings& settings) {
  HaltingWork work;
  for (const auto& configured : settings.routes)
    work.add(configured.route);
  const auto stored = POSTRIDER_TRY(runtime::read_stored_routes(tables));
  for (const auto& [owner, group] : stored) {
    for (const auto& route : group.routes)
      work.add(route);
    for (const auto& version : group.versions)
      work.add(version.route);
  }
  for (const auto* const statement : {"halting_dead_jobs", "halting_open_jobs"}) {
    const auto rows = POSTRIDER_TRY(
        tables.select<std::string, std::string>(statement, {{":rows", max_halting_jobs_read}}));
    for (const auto& [queue, transport] : rows) {
      work.queues.insert(queue);
      work.needs_relay = work.needs_relay || transport == to_string(JobTransport::broker);
    }
  }
  return work;
}

Result<std::vector<ListedWorker>> read_older_workers(const Session& session) {
  auto workers = POSTRIDER_TRY(
      session.backend().job_operations()->workers(false, std::nullopt, session.deadline()));
  std::erase_if(workers, [](const ListedWorker& worker) {
    return worker.last_seen_age > max_older_worker_silence ||
           store::version_number(WorkerVersion::parse(worker.info.version).version) >=
               store::version_number(first_halting_version);
  });
  return workers;
}

void add_older_worker(const WorkerInfo& worker, const HaltingWork& work,
                      std::vector<Finding>& findings) {
  const auto queue = std::ranges::find_first_of(worker.queues, work.queues);
  if (queue == worker.queues.end()) return;
  findings.push_back(
      {"older_worker", FindingSeverity::warning, "worker " + worker.name,
       fmt::format("The worker {} has version {} and serves the queue {}, which has jobs with "
                   "on_failed = \"halt\".",
                   worker.name, WorkerVersion::parse(worker.version).version, *queue),
       "It can run jobs that should wait behind a halted dead letter.",
       fmt::format("Upgrade it to {} or later, or stop it.", first_halting_version)});
}

/// `name` is empty for a relay that stands by.
Finding older_relay_finding(const std::string& name) {
  return {
      "older_relay",
      FindingSeverity::warning,
      name.empty() ? "relay" : "relay " + name,
      fmt::format("{} is older than {}, and does not know on_failed = \"halt\" for jobs.",
                  name.empty() ? "A running relay" : "The process " + name + " reads events, but",
                  first_halting_version),
      "Later jobs can pass the halted dead letters of the jobs that it makes or hands out.",
      "Upgrade it, or stop it."};
}

Finding missing_index_finding(const HaltingWork& work) {
  return {"halt_needs_migration",
          FindingSeverity::warning,
          "schema",
          fmt::format("Jobs have on_failed = \"halt\" in these queues, but the database lacks "
                      "migration 037: {}.",
                      fmt::join(work.queues, ", ")),
          "Workers need its index to find the halted keys.",
          "Run `postrider migrate`."};
}

Result<std::vector<Finding>> examine_halting(const Session& session) {
  std::vector<Finding> findings;
  auto tables = tables_of(session);
  const auto workers = POSTRIDER_TRY(read_older_workers(session));
  auto relays = POSTRIDER_TRY(tables.values<std::string>(
      "halting_older_relays", {{":version", store::version_number(first_halting_version)}}));
  const auto has_index = POSTRIDER_TRY(tables.first<std::int64_t>("halting_has_index"));
  if (workers.empty() && relays.empty() && has_index) return findings;
  const auto work = POSTRIDER_TRY(read_halting_work(tables, session.settings()));
  if (work.queues.empty()) return findings;
  if (!has_index) findings.push_back(missing_index_finding(work));
  for (const auto& worker : workers)
    add_older_worker(worker.info, work, findings);
  if (relays.size() > 1) std::erase(relays, "");  // The registration may be that of a named one.
  if (work.needs_relay)
    std::ranges::transform(relays, std::back_inserter(findings), older_relay_finding);
  return findings;
}

}  // namespace

Result<std::vector<Finding>> halting_findings(const Session& session) {
  auto findings = examine_halting(session);
  if (!findings && is_table_unavailable(findings.error())) return std::vector<Finding>();
  return findings;
}

}  // namespace postrider::cli
