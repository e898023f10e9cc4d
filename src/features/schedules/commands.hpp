#pragma once
/// \file
/// The flags and the functions of this feature's commands, which commands.cpp declares.

#include <cstdint>
#include <optional>
#include <string>

#include "cli/console.hpp"
#include "cli/feature.hpp"
#include "cli/options.hpp"
#include "cli/session.hpp"
#include "features/jobs/commands.hpp"

namespace postrider::cli {

/// All that begin with `schedule`.
struct ScheduleOptions {
  std::string name;  ///< For `schedule list` it is a part of the name.
  std::optional<std::int64_t> limit;
  Paging paging;
  std::string scan_timeout;
  bool json = false;
  std::string reason;
  std::string operator_name;
};

/// `schedule set`. `name` is that of the job.
struct NewScheduleOptions : JobOptions {
  std::string schedule;
  std::string cron;
  std::string time_zone = "UTC";
};

/// Applies "pause", "resume" or "delete" to a job schedule, and returns whether that changed it.
[[nodiscard]] Result<bool> change_job_schedule(const Session& session, const std::string& verb,
                                               const ScheduleOptions& chosen);
CommandResult run_job_schedule_now(const Session& session, const ScheduleOptions& chosen,
                                   Console& console);

CommandResult run_schedule_set(const Call<NewScheduleOptions>& options, Console& console);
CommandResult run_schedule_delete(const Call<ScheduleOptions>& options, Console& console);
CommandResult run_schedule_list(const Call<ScheduleOptions>& options, Console& console);
CommandResult run_schedule_show(const Call<ScheduleOptions>& options, Console& console);
CommandResult run_schedule_run(const Call<ScheduleOptions>& options, Console& console);
CommandResult run_schedule_pause(const Call<ScheduleOptions>& options, Console& console);
CommandResult run_schedule_resume(const Call<ScheduleOptions>& options, Console& console);
CommandResult run_schedule_forget(const Call<ScheduleOptions>& options, Console& console);

[[nodiscard]] Result<std::vector<observe::Backlog>> read_schedule_backlogs(BacklogSource& source);
[[nodiscard]] Result<std::vector<observe::Backlog>> read_clock_backlogs(BacklogSource& source);
[[nodiscard]] Feature schedules_feature();

}  // namespace postrider::cli
