#pragma once
/// \file
/// The flags and the functions of this feature's commands, which commands.cpp declares.

#include <optional>
#include <string>

#include "cli/console.hpp"
#include "cli/feature.hpp"
#include "cli/options.hpp"

namespace postrider::cli {

struct IdentityOptions {
  std::string action = "show";
  std::optional<std::string> id;
  std::string open_work;
  std::string step_header;
  bool with_adoptions = false;
  bool json = false;
  std::string reason;
  std::string operator_name;
};

CommandResult run_identity(const Call<IdentityOptions>& options, Console& console);

[[nodiscard]] Feature identity_feature();

}  // namespace postrider::cli
