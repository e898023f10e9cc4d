#pragma once
/// \file
/// The flags and the functions of this feature's commands, which commands.cpp declares.

#include <string>

#include "cli/console.hpp"
#include "cli/feature.hpp"
#include "cli/options.hpp"

namespace postrider::cli {

struct InitOptions {
  std::string store = "sqlite:app.db";
  std::string to = "file:events.jsonl";
  bool force = false;
  bool json = false;
};

struct ConfigOptions {
  bool json = false;
};

CommandResult run_init(const Call<InitOptions>& options, Console& console);
CommandResult run_config_show(const Call<ConfigOptions>& options, Console& console);
CommandResult run_config_check(const Call<ConfigOptions>& options, Console& console);

[[nodiscard]] Feature config_feature();

}  // namespace postrider::cli
