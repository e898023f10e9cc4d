#pragma once
/// \file
/// The flags and the functions of this feature's commands, which commands.cpp declares.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <postrider/job_operations.hpp>

#include "base/text.hpp"
#include "cli/bulk_change.hpp"
#include "cli/console.hpp"
#include "cli/feature.hpp"
#include "cli/options.hpp"
#include "features/common/paging.hpp"

namespace postrider::cli {

class Command;

/// The commands that enqueue a job, or that name one.
struct JobOptions {
  std::string name;  ///< of the job
  std::string id;
  std::string target_queue = "default";
  EventOptions event;  ///< with the due time
  std::optional<std::string> payloads;
  std::optional<std::string> backoff;
  std::optional<int> max_attempts;
  std::optional<int> jitter;
  bool replace = false;
  std::optional<std::string> wait;
  std::optional<std::string> retry_delays;
  std::optional<std::string> timeout;
  std::optional<std::string> timeout_limit;
  std::optional<int> priority;
  std::string serial_key;
  std::optional<int> serial_limit;
  std::string on_failed;
  std::string unique_key;
  std::string fairness_key;
  std::optional<std::string> expires_after;
  std::string on_worker_death;
  std::optional<int> max_deaths;
  JobHooks hooks;
  bool json = false;
  std::string reason;
  std::string operator_name;
};

/// The commands that select jobs: `job list`, and those that change many jobs.
struct JobSearchOptions {
  using Filter = std::optional<std::string>;

  std::string id;                ///< the first id on the command line
  std::vector<std::string> ids;  ///< the others
  std::string id_list;           ///< those of `job list --ids`, separated by commas
  Filter queue;
  Filter job;
  Filter name;
  Filter key;
  Filter status;
  Filter code;
  Filter type;
  Filter schedule;
  Filter since;
  Filter until;
  Filter payload_contains;
  Filter error_contains;
  Filter cause;
  std::string after;
  std::string scan_timeout;
  std::optional<std::int64_t> limit;
  bool preview = false;
  bool by_cause = false;
  BatchOptions batches;
  bool all = false;
  bool dry_run = false;
  bool yes = false;
  bool json = false;
  std::string reason;
  std::string operator_name;

  [[nodiscard]] std::vector<std::string> all_ids() const {
    auto found = id_list.empty() ? ids : split(id_list, ',');
    if (!id.empty()) found.insert(found.begin(), id);
    return found;
  }
  /// Each filter with the name of its option.
  [[nodiscard]] std::vector<std::pair<std::string_view, const Filter*>> filters() const {
    return {{"queue", &queue},
            {"job", &job},
            {"name", &name},
            {"key", &key},
            {"status", &status},
            {"code", &code},
            {"type", &type},
            {"schedule", &schedule},
            {"since", &since},
            {"until", &until},
            {"payload-contains", &payload_contains},
            {"error-contains", &error_contains},
            {"cause", &cause}};
  }
};

struct QueueOptions {
  std::string name;
  std::string rate;  ///< "100/1m" or "off"
  bool in_advance = false;
  std::optional<std::int64_t> limit;
  Paging paging;
  bool json = false;
  std::string reason;
  std::string operator_name;
};

/// Adds the options that say how a job runs. `on_worker_death` is the default that the help names.
void add_job_policy_options(Command app, JobOptions& chosen, const std::string& on_worker_death);
/// Adds the options that `JobSearchOptions::filters` lists, apart from --cause.
void add_job_filters(Command app, JobSearchOptions& chosen);
/// Returns a checked request. An event without a type is called as its job.
[[nodiscard]] Result<EnqueueRequest> enqueue_request_of(const JobOptions& options);

CommandResult run_job_enqueue(const Call<JobOptions>& options, Console& console);
CommandResult run_job_list(const Call<JobSearchOptions>& options, Console& console);
/// Adds previews of payloads and errors, and records the call in the audit log.
CommandResult run_job_search_for_api(const Call<JobSearchOptions>& options, Console& console);
CommandResult run_job_errors(const Call<JobOptions>& options, Console& console);
CommandResult run_job_show(const Call<JobOptions>& options, Console& console);
CommandResult run_job_result(const Call<JobOptions>& options, Console& console);
CommandResult run_job_result_for_api(const Call<JobOptions>& options, Console& console);
CommandResult run_job_retry(const Call<JobSearchOptions>& options, Console& console);
CommandResult run_job_discard(const Call<JobSearchOptions>& options, Console& console);
CommandResult run_job_rerun(const Call<JobSearchOptions>& options, Console& console);
/// Reports on the job if only one id is given, and is `run_jobs_cancel` otherwise.
CommandResult run_job_cancel(const Call<JobSearchOptions>& options, Console& console);
CommandResult run_jobs_cancel(const Call<JobSearchOptions>& options, Console& console);
CommandResult run_job_reschedule(const Call<JobOptions>& options, Console& console);
CommandResult run_queue_list(const Call<QueueOptions>& options, Console& console);
CommandResult run_queue_pause(const Call<QueueOptions>& options, Console& console);
CommandResult run_queue_resume(const Call<QueueOptions>& options, Console& console);
CommandResult run_queue_limit(const Call<QueueOptions>& options, Console& console);

[[nodiscard]] Result<std::vector<observe::Backlog>> read_job_backlogs(BacklogSource& source);
[[nodiscard]] Feature jobs_feature();

}  // namespace postrider::cli
