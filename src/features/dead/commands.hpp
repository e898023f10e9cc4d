#pragma once
/// \file
/// The flags and the functions of this feature's commands, which commands.cpp declares.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/bulk_change.hpp"
#include "cli/console.hpp"
#include "cli/feature.hpp"
#include "cli/options.hpp"

namespace postrider::cli {

/// Which dead letters, and who acts why.
struct DeadOptions {
  std::vector<std::string> ids;
  std::optional<std::string> route;
  std::optional<std::string> type;
  std::optional<std::string> code;
  std::optional<bool> ambiguous;
  std::optional<std::int64_t> limit;
  std::string since;
  std::string until;
  std::string after;
  bool page = false;
  bool current_policy = false;
  BatchOptions batches;
  bool all = false;
  bool dry_run = false;
  bool yes = false;
  bool json = false;
  std::string reason;
  std::string operator_name;
};

CommandResult run_dead_list(const Call<DeadOptions>& options, Console& console);
CommandResult run_dead_show(const Call<DeadOptions>& options, Console& console);
CommandResult run_dead_retry(const Call<DeadOptions>& options, Console& console);
CommandResult run_dead_discard(const Call<DeadOptions>& options, Console& console);

[[nodiscard]] Feature dead_feature();

}  // namespace postrider::cli
