// Each script walks the words before the cursor as far as they are commands, and then offers what
// may follow.

#include <algorithm>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/command_line.hpp"
#include "cli/commands.hpp"

namespace postrider::cli {
namespace {

constexpr std::string_view bash_frame =
    R"(# bash completion of postrider; load it with: source <(postrider completion bash)
_postrider() {{
  local command=postrider word offers
  for word in "${{COMP_WORDS[@]:1:COMP_CWORD-1}}"; do
    case "$command $word" in
      {}) command+=" $word" ;;
    esac
  done
  case "$command:${{COMP_WORDS[COMP_CWORD-1]}}" in
{}  esac
  mapfile -t COMPREPLY < <(compgen -W "$offers" -- "${{COMP_WORDS[COMP_CWORD]}}")
}}
complete -o default -F _postrider postrider
)";

constexpr std::string_view zsh_frame = R"(#compdef postrider
# zsh completion of postrider; load it after compinit with: source <(postrider completion zsh)
_postrider() {{
  local command=postrider
  local -a subcommands specs
  while (( CURRENT > 2 )); do
    case "$command $words[2]" in
      {}) command+=" $words[2]"; shift words; (( CURRENT-- )) ;;
      *) break ;;
    esac
  done
  case $command in
{}  esac
  _arguments $specs '1: :{{_describe command subcommands}}' '*: :_default'
}}
if [[ $funcstack[1] == _postrider ]]; then _postrider "$@"; else compdef _postrider postrider; fi
)";

constexpr std::string_view fish_frame =
    R"(# fish completion of postrider; load it with: postrider completion fish | source
function __postrider_in
  set -l found postrider
  for word in (commandline -opc)[2..]
    contains -- "$found $word" {}; and set found "$found $word"
  end
  test "$found" = "$argv"
end
complete -c postrider -f
{})";

std::string backslashed(std::string_view text, std::string_view special) {
  std::string escaped;
  for (const char c : text) {
    if (special.find(c) != special.npos) escaped += '\\';
    escaped += c;
  }
  return escaped;
}

std::string zsh_word(std::string_view text) {
  return fmt::format("\"{}\"", backslashed(text, "\\\"$`"));
}

std::string fish_word(std::string_view text) {
  return fmt::format("'{}'", backslashed(text, "\\'"));
}

/// "table json" for a value of the type table|json; empty for one that is no choice.
std::string choice_words(const OptionHelp& option) {
  auto words = option.type_name;
  std::ranges::replace(words, '|', ' ');
  return words == option.type_name ? "" : words;
}

std::string bash_rules(const CommandHelp& command) {
  std::string rules;
  std::vector<std::string> offers;
  for (const auto& option : options_in_order(command)) {
    if (option.positional) continue;
    offers.push_back("--" + option.name);
    if (option.type_name.empty()) continue;
    rules += fmt::format("    '{}:--{}') offers='{}' ;;\n", command.invocation, option.name,
                         choice_words(option));
  }
  for (const auto& inner : command.subcommands)
    offers.push_back(inner.name);
  return rules +
         fmt::format("    '{}:'*) offers='{}' ;;\n", command.invocation, fmt::join(offers, " "));
}

std::string zsh_spec(const OptionHelp& option) {
  const auto name = fmt::format("{}--{}", option.repeated ? "*" : "", option.name);
  const auto purpose = backslashed(option.purpose, "\\[]:");
  if (option.type_name.empty()) return fmt::format("{}[{}]", name, purpose);
  std::string action = option.type_name == "FILE" ? "_files" : "";
  if (const auto words = choice_words(option); !words.empty()) action = fmt::format("({})", words);
  return fmt::format("{}=[{}]:{}:{}", name, purpose, backslashed(option.type_name, ":"), action);
}

std::string zsh_rules(const CommandHelp& command) {
  auto rules = fmt::format("    '{}')\n", command.invocation);
  for (const auto& inner : command.subcommands)
    rules += fmt::format("      subcommands+={}:{}\n", inner.name, zsh_word(inner.purpose));
  for (const auto& option : options_in_order(command)) {
    if (!option.positional) rules += fmt::format("      specs+={}\n", zsh_word(zsh_spec(option)));
  }
  return rules + "      ;;\n";
}

std::string fish_value(const OptionHelp& option) {
  if (option.type_name.empty()) return "";
  return option.type_name == "FILE" ? " -rF" : fmt::format(" -xa '{}'", choice_words(option));
}

std::string fish_rules(const CommandHelp& command) {
  const auto when = fmt::format("complete -c postrider -n '__postrider_in {}'", command.invocation);
  std::string rules;
  for (const auto& inner : command.subcommands)
    rules += fmt::format("{} -a {} -d {}\n", when, inner.name, fish_word(inner.purpose));
  for (const auto& option : options_in_order(command)) {
    if (option.positional) continue;
    rules += fmt::format("{} -l {}{} -d {}\n", when, option.name, fish_value(option),
                         fish_word(option.purpose));
  }
  return rules;
}

struct Shell {
  std::string_view frame;      ///< takes the list of all commands, then their rules
  std::string_view separator;  ///< of that list
  std::string (*rules)(const CommandHelp& command);
};

Shell shell_of(std::string_view command) {
  if (command == "completion zsh") return {zsh_frame, "|", zsh_rules};
  if (command == "completion fish") return {fish_frame, " ", fish_rules};
  return {bash_frame, "|", bash_rules};
}

}  // namespace

CommandResult run_completion(const Call<CompletionOptions>& options, Console& console) {
  const auto shell = shell_of(options.command);
  std::vector<std::string> invocations;
  std::string rules;
  for (const auto& [name, command] : command_help()) {
    invocations.push_back(fmt::format("'{}'", command.invocation));
    rules += shell.rules(command);
  }
  console.print(
      fmt::format(fmt::runtime(shell.frame), fmt::join(invocations, shell.separator), rules));
  return ExitCode::ok;
}

}  // namespace postrider::cli
