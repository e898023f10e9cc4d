#pragma once
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "cli/options.hpp"

namespace postrider::cli {

/// A command line that asks for text and no more: help.
struct HelpText {
  std::string text;
};
/// A command line that cannot be understood.
struct UsageError {
  std::string message;  ///< ends with what to do
};

struct ParsedCommand {
  Arguments arguments;
  Run run;
};

[[nodiscard]] std::variant<ParsedCommand, HelpText, UsageError> parse_command_line(
    int count, const char* const* arguments);

/// What the help says about one option or positional argument.
struct OptionHelp {
  std::string name;          ///< without the leading dashes
  std::size_t position = 0;  ///< in the order of definition
  std::string purpose;
  std::string type_name;  ///< "N", "DURATION", …; empty for a flag
  bool positional = false;
  bool repeated = false;
  bool required = false;
};
struct SubcommandHelp {
  std::string name;
  std::string purpose;
};
struct CommandHelp {
  std::string invocation;  ///< "postrider dead retry"
  std::string purpose;
  std::string examples;  ///< preformatted, with the notes that follow them
  std::vector<SubcommandHelp> subcommands;
  std::map<std::string, OptionHelp> options;  ///< by name
};
/// By command: "dead retry"; "" is the program itself.
[[nodiscard]] const std::map<std::string, CommandHelp>& command_help();
[[nodiscard]] std::vector<OptionHelp> options_in_order(const CommandHelp& command);

}  // namespace postrider::cli
