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

struct AuditOptions {
  std::string since;
  std::string until;
  bool seal = false;
  std::optional<std::string> verify;  ///< a seal
  std::optional<std::int64_t> after;
  std::int64_t limit = 100;
  bool json = false;
};

struct TokenOptions {
  std::string name;
  std::string role = "viewer";
  std::optional<std::string> expires_in;
  bool json = false;
};

CommandResult run_token(const Call<TokenOptions>& options, Console& console);
CommandResult run_audit(const Call<AuditOptions>& options, Console& console);

[[nodiscard]] Feature access_feature();

}  // namespace postrider::cli
