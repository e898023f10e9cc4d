#include <variant>

#include "base/allocator.hpp"
#include "base/shortage.hpp"
#include "cli/command_line.hpp"
#include "daemon/hardening.hpp"
#include "program/all_features.hpp"

namespace postrider::cli {
namespace {

ExitCode run(int count, char** arguments) {
  Console console;
  install_feature_groups(all_features());
  auto parsed = parse_command_line(count, arguments);
  conceal_passwords({arguments, static_cast<std::size_t>(count)});
  if (const auto* help = std::get_if<HelpText>(&parsed)) {
    console.print(help->text);
    // A service whose command was forgotten must not seem to have succeeded.
    return count == 1 ? ExitCode::usage : ExitCode::ok;
  }
  if (const auto* fault = std::get_if<UsageError>(&parsed)) {
    console.complain("usage", fault->message);
    return ExitCode::usage;
  }
  auto& command = std::get<ParsedCommand>(parsed);
  return command.run(command.arguments, console);
}

}  // namespace
}  // namespace postrider::cli

int main(int count, char** arguments) {
  postrider::exit_on_shortage();
  postrider::keep_freed_memory();
  return static_cast<int>(postrider::cli::run(count, arguments));
}
