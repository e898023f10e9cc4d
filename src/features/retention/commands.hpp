#pragma once
/// \file
/// The flags and the functions of this feature's commands, which commands.cpp declares.

#include <optional>
#include <string>

#include "cli/console.hpp"
#include "cli/feature.hpp"
#include "cli/options.hpp"
#include "features/jobs/commands.hpp"

namespace postrider::cli {

/// What is purged: all that is named, or everything when nothing is.
struct PurgeOptions {
  bool events = false;
  bool keys = false;
  bool receipts = false;
  bool workers = false;
  std::optional<std::string> older_than;  ///< none: each by its own retention
  bool dry_run = false;
  bool json = false;
  std::string reason;
  std::string operator_name;
};

struct EraseOptions {
  std::optional<std::string> aggregate;
  std::optional<std::string> saga;
  std::optional<std::string> older_than;
  JobSearchOptions jobs;  ///< Only its ids and its filters are used.
  bool discard_dead = false;
  bool dry_run = false;
  bool json = false;
  bool yes = false;
  std::string reason;
  std::string operator_name;
};

CommandResult run_erase(const Call<EraseOptions>& options, Console& console);
CommandResult run_purge(const Call<PurgeOptions>& options, Console& console);

[[nodiscard]] Feature retention_feature();

}  // namespace postrider::cli
