#pragma once
/// \file
/// The table of the admin API. Routing, access control and the OpenAPI document all read it.

#include <string>
#include <string_view>
#include <vector>

#include "admin/token.hpp"
#include "cli/command_line.hpp"
#include "cli/console.hpp"

namespace postrider::cli {

struct Endpoint {
  enum class Kind {
    command,  ///< runs `command`
    payload,  ///< the same with --payload, once the view is in the audit
    overview,
    history,
    metrics,
    openapi,
  };

  std::string method;
  std::string path;  ///< a segment in braces is the positional argument of that name
  admin::Role role;
  std::string command;
  ExitCode (*run)(const Options& options, Console& console);
  /// The options of the command that a client may set, with '_' for '-'. An allow-list: others,
  /// such as --store and --config, would give it the daemon's files and network.
  std::vector<std::string> parameters = {};
  Kind kind = Kind::command;
  std::string summary = {};  ///< empty: the purpose of the command
};

[[nodiscard]] const std::vector<Endpoint>& api_endpoints();
/// The first whose path fits, or null.
[[nodiscard]] const Endpoint* find_endpoint(std::string_view path);

/// "dry-run" for "dry_run".
[[nodiscard]] std::string option_name(std::string parameter);
/// Requires: `parameter` is one of the endpoint's, or named in its path.
[[nodiscard]] const OptionHelp& help_of(const Endpoint& endpoint, const std::string& parameter);

}  // namespace postrider::cli
