#include <algorithm>
#include <string>

#include <fmt/format.h>

#include "config/suggestion.hpp"
#include "features/common/backlog_source.hpp"
#include "features/jobs/commands.hpp"

namespace postrider::cli {
namespace {

/// A job is refused every 15 seconds. Fewer refusals are normal during a rolling deployment.
constexpr std::int64_t refusals_until_stuck = 4;
constexpr milliseconds refusal_window = std::chrono::minutes(1);

std::string advice_for_unknown_job(const std::string& job, const JobStatus* status) {
  std::vector<std::string> known;
  for (const auto& counts : status != nullptr ? status->jobs : std::vector<JobCounts>()) {
    if (counts.completed > 0 && counts.job != job) known.push_back(counts.job);
  }
  const auto near = config::nearest(job, known);
  return fmt::format("{}Deploy its handler, or cancel what `postrider job list --job {}` shows.",
                     near ? "Did you mean " + *near + "? " : "", job);
}

/// Reports jobs whose name is misspelt, or whose handler has not been deployed.
Result<Backlogs> read_jobs_without_handler(BacklogSource& source) {
  const auto rows =
      POSTRIDER_TRY(source.tables.select<std::string, std::string, std::int64_t, std::int64_t>(
          "jobs_without_handler",
          {{":since", source.now - refusal_window}, {":until", source.now + refusal_window}}));
  Backlogs backlogs;
  for (const auto& [job, queue, waiting, refusals] : rows) {
    backlogs.push_back({.feature = "unknown_jobs",
                        .name = job,
                        .waiting = waiting,
                        .blocked = refusals >= refusals_until_stuck,
                        .last_failure = fmt::format(
                            "The workers of the queue {} have no handler for this job.", queue),
                        .advice = advice_for_unknown_job(job, source.jobs)});
  }
  return backlogs;
}

Result<Backlogs> read_queue_backlogs(BacklogSource& source) {
  Backlogs backlogs;
  if (source.jobs == nullptr) return backlogs;
  for (const auto& counts : source.jobs->jobs) {
    if (backlogs.empty() || backlogs.back().name != counts.queue) {
      const bool paused = std::ranges::any_of(source.jobs->queues, [&](const QueueState& queue) {
        return queue.queue == counts.queue && queue.paused_at.has_value();
      });
      backlogs.push_back({.feature = "jobs",
                          .name = counts.queue,
                          .paused = paused,
                          .advice = "See `postrider job list` and `postrider worker list`.",
                          .has_own_checks = true});
    }
    auto& backlog = backlogs.back();
    backlog.waiting += counts.due;
    backlog.failed += counts.failed;
    backlog.oldest_age = std::max(backlog.oldest_age, counts.oldest_due_age);
  }
  for (auto& backlog : backlogs) {
    if (backlog.failed == 0) continue;
    const auto rows = POSTRIDER_TRY(source.tables.select<std::string, std::string>(
        "jobs_last_failure", {{":queue", backlog.name}}));
    for (const auto& [job, code] : rows)
      backlog.last_failure = fmt::format("The job {} has failed ({}).", job, code);
  }
  return backlogs;
}

}  // namespace

Result<Backlogs> read_job_backlogs(BacklogSource& source) {
  auto backlogs = read_queue_backlogs(source);
  if (!backlogs) return backlogs;
  auto unknown = POSTRIDER_TRY(read_jobs_without_handler(source));
  backlogs->insert(backlogs->end(), unknown.begin(), unknown.end());
  return backlogs;
}

}  // namespace postrider::cli
