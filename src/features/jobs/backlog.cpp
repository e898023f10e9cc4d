#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/worker_version.hpp"
#include "cli/table.hpp"
#include "config/suggestion.hpp"
#include "core/routes/places.hpp"
#include "features/common/backlog_source.hpp"
#include "features/jobs/commands.hpp"
#include "runtime/routes/registry_tables.hpp"
#include "runtime/routes/stored_routes.hpp"
#include "store/common/strings_codec.hpp"
#include "values/subscriber.hpp"

namespace postrider::cli {
namespace {

constexpr milliseconds refusal_interval = std::chrono::seconds(15);
/// Fewer refusals are normal during a rolling deployment.
constexpr std::int64_t refusals_until_stuck = 4;
constexpr milliseconds refusal_window = std::chrono::minutes(1);
/// A worker that has been silent for longer does not count, even before it is declared dead.
constexpr milliseconds max_heartbeat_age = std::chrono::minutes(1);

std::string advice_for_unknown_job(const std::string& job, const std::string& queue,
                                   const JobStatus& status) {
  if (job.starts_with("saga.")) {
    return "Deploy the code of this saga. If nobody needs it, end each instance that "
           "`postrider saga list` shows with `postrider saga abandon`.";
  }
  std::vector<std::string> known;
  for (const auto& counts : status.jobs) {
    if (counts.completed > 0 && counts.job != job) known.push_back(counts.job);
  }
  const auto near = config::nearest(job, known);
  // Only the first job of a serial key has been refused, so its code would not find the others.
  return fmt::format(
      "{}Deploy its handler. If nobody needs these jobs, run `postrider job cancel --job {} "
      "--queue {} --status pending`.",
      near ? "Did you mean " + *near + "? " : "", job, queue);
}

observe::Backlog refused_backlog(const std::string& job, std::string_view code,
                                 const std::string& queue, const JobStatus& status) {
  if (code == job_code::no_handler) {
    return {.feature = "unknown_jobs",
            .name = job,
            .last_failure =
                fmt::format("The workers of the queue {} have no handler for this job.", queue),
            .advice = advice_for_unknown_job(job, queue, status)};
  }
  if (code == "newer_saga") {
    return {.feature = "refused_jobs",
            .name = job,
            .last_failure = fmt::format(
                "The workers of the queue {} put this saga off with the code newer_saga, because "
                "newer code has run it.",
                queue),
            .advice =
                "Deploy that code again, and keep its version and patched steps until these "
                "sagas have finished."};
  }
  const bool unreadable = code == job_code::invalid_payload;
  if (!unreadable && code != job_code::database_failed) {
    return {.feature = "refused_jobs",
            .name = job,
            .last_failure = fmt::format(
                "The workers of the queue {} put this job off with the code {}.", queue, code),
            .advice = fmt::format("See their log, and `postrider job list --job {} --code {}`.",
                                  job, code)};
  }
  return {.feature = unreadable ? "unreadable_jobs" : "released_jobs",
          .name = job,
          .last_failure = fmt::format(
              "The workers of the queue {} {}.", queue,
              unreadable ? "cannot read this job's payload" : "lose the database in this job"),
          .advice = fmt::format("{} See `postrider job list --job {}`.",
                                unreadable ? "Deploy a handler that can."
                                           : "Check the address that its handler connects to, and "
                                             "the limits of the database and its pooler.",
                                job)};
}

/// Returns the type or pattern by which a route takes `type`, which is what can be forgotten.
std::string pattern_that_takes(Tables& tables, const std::string& route, const std::string& type) {
  const auto stored = runtime::read_stored_routes(tables);
  if (!stored) return type;
  for (const auto& definition : definitions_in_force(*stored)) {
    if (definition.name != route) continue;
    for (const auto& pattern : definition.events) {
      Route single;
      single.events = {pattern};
      if (matches(single, type)) return pattern;
    }
  }
  return type;
}

/// A subscriber's workers also refuse the types that only another version of it has registered.
/// Returns whether that is the reason.
bool name_refused_type(BacklogSource& source, observe::Backlog& backlog) {
  // The role `monitor` may not read types, and keeps the general advice.
  const auto rows = source.tables.select<std::string, std::string>(
      "jobs_refused_type", {{":job", backlog.name},
                            {":since", source.now - refusal_window},
                            {":until", source.now + refusal_window}});
  if (!rows || rows->empty()) return false;
  const auto& [route, type] = rows->front();
  backlog.last_failure = fmt::format(
      "No running version of this subscriber takes the type {}, so later events of those "
      "aggregates wait too.",
      type);
  backlog.advice = fmt::format(
      "Start the version that takes it, or if that is withdrawn, run `postrider route forget {} "
      "--type {}`.",
      route, shell_word(pattern_that_takes(source.tables, route, type)));
  return true;
}

/// A worker that lacks a subscriber leaves its jobs to the others, so they must not be cancelled.
/// Returns whether the refusals are worth a report.
bool explain_unknown_job(BacklogSource& source, std::int64_t refusals, observe::Backlog& backlog) {
  if (name_refused_type(source, backlog)) return true;
  const auto stored = runtime::read_stored_routes(source.tables);
  const auto registry = runtime::read_registry(source.tables);
  const auto route = subscriber_route_name(backlog.name);
  if (!stored || !is_stored_route(*stored, route)) return true;
  if (registry && !core::holders_of(*registry, route).empty()) {
    // These jobs only wait for a busy worker. Each refusal makes one due anew, and hides its age.
    backlog.oldest_age = refusals * refusal_interval;
    backlog.last_failure.clear();
    backlog.advice = fmt::format(
        "The workers that have this subscriber are busy, or do not serve its queue. `postrider "
        "route show {}` names them.",
        shell_word(backlog.name));
    return std::exchange(backlog.blocked, false);
  }
  backlog.last_failure =
      "Workers that lack this subscriber or a type of it keep refusing its jobs.";
  backlog.advice = fmt::format(
      "Start a worker that has it. `postrider route show {}` shows its workers, and whether it is "
      "paused.",
      shell_word(backlog.name));
  return backlog.blocked;
}

/// Reports jobs that use no attempt and do not get done, whatever the reason.
Result<Backlogs> read_refused_jobs(BacklogSource& source) {
  const auto rows = POSTRIDER_TRY(
      source.tables.select<std::string, std::string, std::string, std::int64_t, std::int64_t>(
          "jobs_refused",
          {{":since", source.now - refusal_window}, {":until", source.now + refusal_window}}));
  Backlogs backlogs;
  std::map<std::string, std::int64_t> unknown_refusals;
  for (const auto& [job, code, queue, waiting, refusals] : rows) {
    if (code == job_code::no_handler) unknown_refusals[job] = refusals;
    auto made = refused_backlog(job, code, queue, source.jobs);
    const auto same = std::ranges::find_if(backlogs, [&](const observe::Backlog& each) {
      return each.feature == made.feature && each.name == made.name;
    });
    auto& backlog = same != backlogs.end() ? *same : backlogs.emplace_back(std::move(made));
    backlog.waiting += waiting;
    backlog.blocked |= refusals >= refusals_until_stuck;
  }
  Backlogs reported;
  for (auto& backlog : backlogs) {
    if (backlog.feature != "unknown_jobs" ||
        explain_unknown_job(source, unknown_refusals[backlog.name], backlog))
      reported.push_back(std::move(backlog));
  }
  return reported;
}

Result<void> add_failing_jobs(BacklogSource& source, Backlogs& backlogs) {
  constexpr std::int64_t failures_until_reported = 6;  // By default, they take 13 minutes.
  const auto rows =
      POSTRIDER_TRY(source.tables.select<std::string, std::int64_t, std::int64_t, std::string>(
          "jobs_failing", {{":since", source.now - refusal_window},
                           {":until", source.now + default_retry_delays().back() + refusal_window},
                           {":attempts", failures_until_reported}}));
  for (const auto& [job, waiting, attempts, code] : rows) {
    backlogs.push_back(
        {.feature = "failing_jobs",
         .name = job,
         .waiting = waiting,
         .blocked = true,
         .last_failure = fmt::format("This job has failed {} times ({}), and is still retried.",
                                     attempts, code),
         .advice = fmt::format("`postrider job list --job {} --status pending` shows the jobs. Fix "
                               "the cause, and `postrider job retry ID` runs one at once.",
                               job)});
  }
  return {};
}

using QueueBacklogs = std::map<std::string, observe::Backlog>;

Result<void> add_queue_counts(BacklogSource& source, QueueBacklogs& queues) {
  for (const auto& counts : source.jobs.jobs) {
    auto& backlog = queues[counts.queue];
    backlog.waiting += counts.due;
    backlog.failed += counts.failed;
    backlog.oldest_age = std::max(backlog.oldest_age, counts.oldest_due_age);
  }
  Result<void> read;
  for (auto& [queue, backlog] : queues) {
    if (backlog.failed == 0) continue;
    const auto rows =
        source.tables.select<std::string, std::string>("jobs_last_failure", {{":queue", queue}});
    if (!rows) {
      read = rows.error();
      continue;
    }
    for (const auto& [job, code] : *rows)
      backlog.last_failure = fmt::format("The job {} has failed ({}).", job, code);
  }
  return read;
}

struct LiveWorker {
  std::string queues;
  std::string name;
  std::string version;
};

auto live_worker_columns(LiveWorker& row) {
  return std::tie(row.queues, row.name, row.version);
}

/// Such a handler keeps its slot, and its job is neither retried nor late.
void add_stuck_handlers(const std::vector<LiveWorker>& workers, Backlogs& backlogs) {
  std::map<std::string, std::size_t> by_name;
  for (const auto& worker : workers) {
    if (const auto stuck = WorkerVersion::parse(worker.version).stuck; stuck > 0)
      by_name[worker.name] += stuck;
  }
  for (const auto& [name, stuck] : by_name) {
    backlogs.push_back(
        {.feature = "stuck_handlers",
         .name = name,
         .waiting = static_cast<std::int64_t>(stuck),
         .blocked = true,
         .last_failure = "A handler of this worker was asked to stop, but is still running.",
         .advice = "Find its process in `postrider worker list`, and restart it."});
  }
}

void add_queue_workers(const std::vector<LiveWorker>& live, QueueBacklogs& queues) {
  for (const auto& worker : live) {
    const auto names = store::decode_strings(worker.queues);
    if (!names) continue;
    for (const auto& name : *names) {
      auto& workers = queues[name].workers;
      workers = workers.value_or(0) + 1;
    }
  }
}

Result<void> mark_unattended_queues(BacklogSource& source, QueueBacklogs& queues) {
  const auto may_be_unattended = [](const auto& entry) {
    return entry.second.waiting > 0 && !entry.second.workers;
  };
  if (std::ranges::none_of(queues, may_be_unattended)) return {};
  const auto rows = POSTRIDER_TRY(source.tables.select<std::string, std::int64_t, Timestamp>(
      "jobs_due_by_queue", {{":now", source.now}}));
  for (const auto& [queue, due, oldest] : rows) {
    auto& backlog = queues[queue];
    if (backlog.workers) continue;
    backlog.unattended = true;
    backlog.waiting = due;
    backlog.oldest_age = source.age_of(oldest);
  }
  return {};
}

Result<Backlogs> read_queue_backlogs(BacklogSource& source) {
  QueueBacklogs queues;
  POSTRIDER_TRY(add_queue_counts(source, queues));
  for (const auto& state : source.jobs.queues)
    queues[state.queue].paused = state.paused_at.has_value();
  const auto workers = POSTRIDER_TRY(source.tables.select(
      "workers_live_queues", {{":since", source.now - max_heartbeat_age}}, live_worker_columns));
  add_queue_workers(workers, queues);
  POSTRIDER_TRY(mark_unattended_queues(source, queues));
  Backlogs backlogs;
  for (auto& [queue, backlog] : queues) {
    backlog.feature = "jobs";
    backlog.name = queue;
    backlog.workers = backlog.workers.value_or(0);
    backlog.advice =
        backlog.unattended
            ? "Start a worker for it, or compare its name with `postrider worker list`."
            : "See `postrider job list` and `postrider worker list`.";
    backlogs.push_back(std::move(backlog));
  }
  add_stuck_handlers(workers, backlogs);
  return backlogs;
}

}  // namespace

Result<Backlogs> read_job_backlogs(BacklogSource& source) {
  auto backlogs = read_queue_backlogs(source);
  auto refused = POSTRIDER_TRY(read_refused_jobs(source));
  POSTRIDER_TRY(add_failing_jobs(source, refused));
  if (!backlogs) return backlogs;
  backlogs->insert(backlogs->end(), refused.begin(), refused.end());
  return backlogs;
}

}  // namespace postrider::cli
