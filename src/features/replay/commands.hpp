#pragma once
/// \file
/// The flags and the functions of this feature's commands, which commands.cpp declares.

#include <cstdint>
#include <string>

#include "cli/console.hpp"
#include "cli/feature.hpp"
#include "cli/options.hpp"
#include "features/common/paging.hpp"

namespace postrider::cli {

/// All commands that begin with `replay`.
struct ReplayOptions {
  std::int64_t id = 0;
  std::string route;
  std::string since;
  std::string until;
  std::string type;
  std::string aggregate;
  bool archive = false;
  bool include_discarded = false;
  bool include_empty = false;
  bool include_purged = false;
  bool out_of_order = false;
  bool skip_failed = false;
  std::int64_t rate = 1000;
  std::int64_t limit = 100;
  Paging paging;
  bool dry_run = false;
  bool yes = false;
  bool wait = false;
  bool json = false;
  std::string reason;
  std::string operator_name;
};

struct RebuildOptions {
  std::string name;
  std::string since;
  bool live = false;
  bool dry_run = false;
  bool yes = false;
  bool json = false;
  std::string reason;
  std::string operator_name;
};

CommandResult run_rebuild(const Call<RebuildOptions>& options, Console& console);
CommandResult run_replay(const Call<ReplayOptions>& options, Console& console);
CommandResult run_replay_list(const Call<ReplayOptions>& options, Console& console);
CommandResult run_replay_show(const Call<ReplayOptions>& options, Console& console);
CommandResult run_replay_cancel(const Call<ReplayOptions>& options, Console& console);
CommandResult run_replay_resume(const Call<ReplayOptions>& options, Console& console);

[[nodiscard]] Result<std::vector<observe::Backlog>> read_replay_backlogs(BacklogSource& source);
[[nodiscard]] Feature replay_feature();

}  // namespace postrider::cli
