#pragma once
/// \file
/// The flags and the functions of this feature's commands, which commands.cpp declares.

#include <string>

#include "cli/console.hpp"
#include "cli/feature.hpp"
#include "cli/options.hpp"

namespace postrider::cli {

/// All that begin with `schedule`.
struct ScheduleOptions {
  std::string name;
  bool json = false;
  std::string reason;
  std::string operator_name;
};

ExitCode run_schedule_list(const Call<ScheduleOptions>& options, Console& console);
ExitCode run_schedule_run(const Call<ScheduleOptions>& options, Console& console);
ExitCode run_schedule_pause(const Call<ScheduleOptions>& options, Console& console);
ExitCode run_schedule_resume(const Call<ScheduleOptions>& options, Console& console);
ExitCode run_schedule_forget(const Call<ScheduleOptions>& options, Console& console);

[[nodiscard]] Result<std::vector<observe::Backlog>> read_schedule_backlogs(BacklogSource& source);
[[nodiscard]] Feature schedules_feature();

}  // namespace postrider::cli
