#pragma once
/// \file
/// The commands that describe the program itself.

#include "cli/console.hpp"
#include "cli/options.hpp"

namespace postrider::cli {

struct VersionOptions {
  bool json = false;
};

CommandResult run_version(const Call<VersionOptions>& options, Console& console);

struct CompletionOptions {};

CommandResult run_completion(const Call<CompletionOptions>& options, Console& console);

}  // namespace postrider::cli
