#pragma once
/// \file
/// The declarations of all commands, as the parser needs them. Only the frame sees CLI11.

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>

#include "cli/api_endpoints.hpp"
#include "cli/options.hpp"

namespace postrider::cli {

/// Parsing with `app` fills `arguments`, so each command line needs a tree of its own.
struct CommandTree {
  struct Behaviour {
    Run run;
    std::function<std::string()> find_fault;
    std::map<std::string, std::vector<std::string>*> command_lines;  ///< by the flag's name
  };

  /// Lets each installed feature declare its commands.
  CommandTree();

  CLI::App app;
  Arguments arguments;
  std::map<const CLI::App*, Behaviour> behaviours;
  std::vector<Endpoint> endpoints;
};

/// Returns "dead retry" for that command, and an empty string for the program itself.
[[nodiscard]] std::string full_name(const CLI::App& command);

}  // namespace postrider::cli
