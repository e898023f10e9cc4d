#pragma once
/// \file
/// The flags and the functions of this feature's commands, which commands.cpp declares.

#include <optional>
#include <string>

#include "cli/console.hpp"
#include "cli/feature.hpp"
#include "cli/options.hpp"
#include "features/adoption/adopt.hpp"

namespace postrider::cli {

struct MigrateOptions : AdoptOptions {
  bool grants = false;
  bool status = false;
  std::optional<int> down_to;
  bool even_with_rows = false;
  std::optional<std::string> write;  ///< a folder, or a path with {number} and {name}
  std::optional<int> from_step;
  std::optional<int> to_step;
  bool without_view = false;
  bool second_set = false;
  bool json = false;
};

struct SourceCommandOptions {
  std::string name;
  bool json = false;
  std::string reason;
  std::string operator_name;
};

CommandResult run_insert_mode(const Call<SourceCommandOptions>& options, Console& console);
CommandResult run_migrate(const Call<MigrateOptions>& options, Console& console);
CommandResult run_source_create(const Call<SourceCommandOptions>& options, Console& console);
CommandResult run_source_drop(const Call<SourceCommandOptions>& options, Console& console);

/// For the admin API, which records these calls in the audit log.
CommandResult run_migrate_for_api(const Call<MigrateOptions>& options, Console& console);

[[nodiscard]] Feature schema_feature();

}  // namespace postrider::cli
