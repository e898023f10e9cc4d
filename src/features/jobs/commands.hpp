#pragma once
/// \file
/// The flags and the functions of this feature's commands, which commands.cpp declares.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <postrider/job_operations.hpp>

#include "cli/console.hpp"
#include "cli/feature.hpp"
#include "cli/options.hpp"

namespace postrider::cli {

class Command;

/// All that begin with `job`.
struct JobOptions {
  std::string name;   ///< of the job
  std::string id;     ///< of its delivery
  std::string queue;  ///< of `job list`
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
  std::string unique_key;
  std::string on_worker_death;
  std::optional<int> max_deaths;
  JobHooks hooks;
  std::string status;
  std::string since;
  std::string until;
  std::string after;
  std::int64_t limit = 100;
  bool json = false;
  std::string reason;
  std::string operator_name;
};

struct QueueOptions {
  std::string name;
  std::string rate;  ///< "100/1m" or "off"
  bool json = false;
  std::string reason;
  std::string operator_name;
};

/// Adds the options that say how a job runs. `on_worker_death` is the default that the help names.
void add_job_policy_options(Command app, JobOptions& chosen, const std::string& on_worker_death);
/// Returns a checked request. An event without a type is called as its job.
[[nodiscard]] Result<EnqueueRequest> enqueue_request_of(const JobOptions& options);

ExitCode run_job_enqueue(const Call<JobOptions>& options, Console& console);
ExitCode run_job_list(const Call<JobOptions>& options, Console& console);
ExitCode run_job_show(const Call<JobOptions>& options, Console& console);
ExitCode run_job_result(const Call<JobOptions>& options, Console& console);
ExitCode run_job_result_for_api(const Call<JobOptions>& options, Console& console);
ExitCode run_job_cancel(const Call<JobOptions>& options, Console& console);
ExitCode run_job_reschedule(const Call<JobOptions>& options, Console& console);
ExitCode run_queue_list(const Call<QueueOptions>& options, Console& console);
ExitCode run_queue_pause(const Call<QueueOptions>& options, Console& console);
ExitCode run_queue_resume(const Call<QueueOptions>& options, Console& console);
ExitCode run_queue_limit(const Call<QueueOptions>& options, Console& console);

[[nodiscard]] Result<std::vector<observe::Backlog>> read_job_backlogs(BacklogSource& source);
[[nodiscard]] Feature jobs_feature();

}  // namespace postrider::cli
