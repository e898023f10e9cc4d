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

struct SimulateOptions {
  std::uint64_t seeds = 2000;
  std::uint64_t first_seed = 1;
  std::optional<std::uint64_t> seed;  ///< this one only, with its time line
  std::string world;
  std::string mutant;
  bool json = false;
};

CommandResult run_simulate(const Call<SimulateOptions>& options, Console& console);
/// With --requeue or --accept-loss.
CommandResult run_loss_repair(const Call<VerifyOptions>& options, Console& console);
CommandResult run_verify(const Call<VerifyOptions>& options, Console& console);

[[nodiscard]] Feature verify_feature();

}  // namespace postrider::cli
