#include <algorithm>
#include <string>

#include <fmt/format.h>

#include "features/common/backlog_source.hpp"
#include "features/common/statements.hpp"
#include "features/jobs/commands.hpp"

namespace postrider::cli {

Result<Backlogs> read_job_backlogs(BacklogSource& source) {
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
    const auto rows = source.tables.select("jobs_last_failure", {{":queue", backlog.name}},
                                           {SqlType::text, SqlType::text});
    if (!rows) return rows.error();
    for (const auto& row : *rows) {
      backlog.last_failure =
          fmt::format("The job {} has failed ({}).", maintenance::text_of(row[0]),
                      maintenance::text_of(row[1]));
    }
  }
  return backlogs;
}

}  // namespace postrider::cli
