#pragma once
/// \file
/// The flags and the functions of this feature's commands, which commands.cpp declares.

#include <cstdint>
#include <optional>
#include <string>

#include "cli/console.hpp"
#include "cli/feature.hpp"
#include "cli/options.hpp"

namespace postrider::cli {

struct StatusOptions {
  bool json = false;
  bool exact = false;
  bool estimate = false;
};

struct CheckOptions {
  std::optional<std::string> max_unrouted_age;
  std::optional<std::string> max_due_age;
  std::optional<std::string> max_blocked_age;
  std::optional<std::int64_t> max_failed;
  std::optional<std::int64_t> max_overdue;
  std::optional<std::string> max_down_age;
  std::optional<std::int64_t> max_stuck_sagas;
  std::optional<std::string> max_lock_wait;
  bool allow_paused = false;
  bool allow_read_only = false;
  bool allow_other_tables = false;
  bool json = false;
};

struct DoctorOptions {
  std::string as = "relay";
  bool deep = false;
  bool grants = false;
  bool strict = false;
  bool json = false;
};

struct TopOptions {
  std::optional<std::int64_t> iterations;
};

struct ServeOptions {
  std::string listen;
};

struct QueueHistoryOptions {
  std::string queue;
  std::string window = "1h";
  bool json = false;
};

CommandResult run_dashboard(const Call<ServeOptions>& options, Console& console);
CommandResult run_queue_history(const Call<QueueHistoryOptions>& options, Console& console);
CommandResult run_doctor(const Call<DoctorOptions>& options, Console& console);
CommandResult run_serve(const Call<ServeOptions>& options, Console& console);
CommandResult run_status(const Call<StatusOptions>& options, Console& console);
CommandResult run_top(const Call<TopOptions>& options, Console& console);
CommandResult run_check(const Call<CheckOptions>& options, Console& console);

[[nodiscard]] Feature status_feature();

}  // namespace postrider::cli
