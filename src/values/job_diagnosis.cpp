#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include <fmt/format.h>

#include <postrider/diagnosis.hpp>

#include "values/seconds_text.hpp"

namespace postrider {
namespace {

/// Older than this, a due job waits for more than a busy worker or the next start of one.
constexpr milliseconds unattended_job = std::chrono::minutes(1);
/// Twelve heartbeats by default: more than a slow database explains.
constexpr milliseconds silent_worker = std::chrono::minutes(1);

/// All jobs of one queue.
struct QueueWork {
  std::int64_t due = 0;
  std::int64_t overdue = 0;
  milliseconds oldest_due_age{0};
};

std::map<std::string, QueueWork> work_by_queue(const JobStatus& status) {
  std::map<std::string, QueueWork> queues;
  for (const auto& counts : status.jobs) {
    auto& work = queues[counts.queue];
    work.due += counts.due;
    work.overdue += counts.overdue;
    work.oldest_due_age =
        std::max(work.oldest_due_age, counts.oldest_due_age.value_or(milliseconds(0)));
  }
  return queues;
}

const QueueState* paused_state(const JobStatus& status, const std::string& queue) {
  const auto found = std::find_if(status.queues.begin(), status.queues.end(), [&](const auto& one) {
    return one.queue == queue && one.paused_at;
  });
  return found == status.queues.end() ? nullptr : &*found;
}

/// One that is about to stop takes nothing more.
bool serves(const ListedWorker& worker, const std::string& queue) {
  const auto& queues = worker.info.queues;
  return worker.info.state == WorkerState::running && worker.last_seen_age <= silent_worker &&
         std::find(queues.begin(), queues.end(), queue) != queues.end();
}

void add_waiting(const JobStatus& status, const std::vector<ListedWorker>& workers,
                 const std::string& queue, const QueueWork& work, std::vector<Finding>& findings) {
  if (work.due == 0) return;
  if (const auto* const paused = paused_state(status, queue)) {
    findings.push_back({"queue_paused", FindingSeverity::note, "queue " + queue,
                        fmt::format("{} has paused the queue, and {} of its jobs are due.",
                                    paused->paused_by, work.due),
                        "Workers fetch no jobs from it.",
                        fmt::format("To resume it, run `postrider queue resume {}`.", queue)});
    return;
  }
  if (work.oldest_due_age <= unattended_job) return;
  const bool served = std::any_of(workers.begin(), workers.end(),
                                  [&](const auto& worker) { return serves(worker, queue); });
  if (served) return;
  findings.push_back(
      {"queue_without_worker", FindingSeverity::warning, "queue " + queue,
       fmt::format("{} jobs are due, the oldest for {}, and no live worker serves the queue.",
                   work.due, seconds_text(work.oldest_due_age)),
       "They wait until one does.",
       fmt::format("Start your application's worker for it, or `postrider worker --queue {}` with "
                   "a handler. "
                   "If one runs, compare the name with `postrider worker list`.",
                   queue)});
}

void add_overdue(const std::string& queue, const QueueWork& work, std::vector<Finding>& findings) {
  if (work.overdue == 0) return;
  findings.push_back({"jobs_overdue", FindingSeverity::warning, "queue " + queue,
                      fmt::format("the deadline of {} running jobs has passed.", work.overdue),
                      "They are retried only after a worker or a relay has recorded the timeout.",
                      "If this persists, start a worker, and see `postrider worker list`."});
}

void add_silent(const ListedWorker& worker, std::vector<Finding>& findings) {
  const auto state = worker.info.state;
  const bool lives = state != WorkerState::stopped && state != WorkerState::dead;
  if (!lives || worker.last_seen_age <= silent_worker) return;
  findings.push_back(
      {"worker_silent", FindingSeverity::warning,
       fmt::format("worker {} ({}, process {})", worker.info.name, worker.info.host,
                   worker.info.pid),
       fmt::format("its last heartbeat is {} old, and it has {} running jobs.",
                   seconds_text(worker.last_seen_age), worker.running),
       "No other process has declared it dead, so its jobs wait for their deadlines.",
       "Start a worker or `postrider relay --loop`, which declares it dead after `dead_after`; if "
       "the worker runs, look at its log."});
}

}  // namespace

std::vector<Finding> diagnose_jobs(const JobStatus& status,
                                   const std::vector<ListedWorker>& workers) {
  std::vector<Finding> findings;
  for (const auto& [queue, work] : work_by_queue(status)) {
    add_waiting(status, workers, queue, work, findings);
    add_overdue(queue, work, findings);
  }
  for (const auto& worker : workers)
    add_silent(worker, findings);
  return findings;
}

}  // namespace postrider
