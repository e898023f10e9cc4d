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

struct RelayCommandOptions {
  bool loop = false;
  bool drain = false;
  std::string listen;
  std::optional<std::int64_t> max_passes;
  std::optional<std::int64_t> sleep;
  bool json = false;
  std::string log_format;
  std::string log_level;
  /// These two are not flags. They are set for the relay of a worker or a receiver.
  bool is_hosted = false;
  bool stdout_is_taken = false;
};

CommandResult run_relay(const Call<RelayCommandOptions>& options, Console& console);

[[nodiscard]] Feature relay_feature();

}  // namespace postrider::cli
