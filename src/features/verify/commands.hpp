#pragma once
/// \file
/// The flags and the functions of this feature's commands, which commands.cpp declares.

#include <optional>
#include <string>

#include "cli/console.hpp"
#include "cli/feature.hpp"
#include "cli/options.hpp"

namespace postrider::cli {

struct VerifyOptions {
  std::string history;
  std::string save;
  std::optional<std::string> requeue;
  std::string reason;
  std::string operator_name;
  bool accept_loss = false;
  bool offline = false;
  bool json = false;
};

/// With --requeue or --accept-loss.
CommandResult run_loss_repair(const Call<VerifyOptions>& options, Console& console);
CommandResult run_verify(const Call<VerifyOptions>& options, Console& console);

[[nodiscard]] Feature verify_feature();

}  // namespace postrider::cli
