// What a command line says, and what is said of one that cannot be understood.

#include "cli/command_line.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>

#include "cli/command_tree.hpp"
#include "cli/guesses.hpp"
#include "config/typed_text.hpp"

namespace postrider::cli {
namespace {

using CLI::App;

// The command that was given as far as it was understood: "dead retry".
std::pair<App*, std::string> innermost(App& app) {
  auto* current = &app;
  std::string words;
  while (!current->get_subcommands().empty()) {
    current = current->get_subcommands().front();
    words.append(words.empty() ? "" : " ").append(current->get_name());
  }
  return {current, words};
}

// CLI11 puts the words before the innermost command's own name.
HelpText help_of(App& app) {
  const auto [inner, words] = innermost(app);
  if (words.empty()) return {inner->help()};
  const auto last = words.rfind(' ');
  return {
      inner->help(last == std::string::npos ? "postrider" : "postrider " + words.substr(0, last))};
}

std::string one_line(std::string text) {
  std::replace(text.begin(), text.end(), '\n', ' ');
  return text;
}

UsageError usage_error(const std::string& what, const std::string& command) {
  auto why = one_line(what);
  if (!why.ends_with('.') && !why.ends_with('?')) why += '.';
  return {why + " Run `postrider" + (command.empty() ? "" : " " + command) + " --help`."};
}

// Everything after --exec or --stdio is the handler's command, whatever it looks like. The parser
// keeps such a flag if it lacks its command, and `--stdio -`.
std::size_t end_of_own_words(const std::vector<std::string>& words, const CommandTree& tree) {
  for (const auto& [command, behaviour] : tree.behaviours) {
    if (words.size() < 2 || full_name(*command) != words[1]) continue;
    for (std::size_t at = 2; at + 1 < words.size(); ++at) {
      if (behaviour.command_lines.contains(words[at]) && words[at + 1] != "-") return at;
    }
  }
  return words.size();
}

// CLI11 would read 010 as the octal number 8, and call 1,000 out of range.
std::string as_decimal(std::string text) {
  if (const auto number = config::parse_integer(text)) return std::to_string(*number);
  if (text.find_first_of(",. ") == std::string::npos) return text;
  throw CLI::ValidationError("the value is not a whole number. Write digits without separators");
}

void read_numbers_as_decimal(App& app) {
  for (auto* inner : app.get_subcommands([](const App*) { return true; }))
    read_numbers_as_decimal(*inner);
  for (auto* option : app.get_options()) {
    const auto type = option->get_type_name();
    if (type == "N" || type == "SEQ") option->transform(as_decimal);
  }
}

std::map<std::string, OptionHelp> collect_options(App& app) {
  std::map<std::string, OptionHelp> all;
  for (const auto* option : app.get_options()) {
    const auto& name = option->get_single_name();
    const auto most_values = option->get_items_expected_max();
    all.emplace(
        name, OptionHelp{name, all.size(), option->get_description(),
                         most_values == 0 ? "" : option->get_type_name(), option->get_positional(),
                         most_values > 1, option->get_required()});
  }
  return all;
}

std::map<std::string, CommandHelp> collect_help(App& app, const std::string& command) {
  CommandHelp help{command.empty() ? "postrider" : "postrider " + command,
                   app.get_description(),
                   app.get_footer(),
                   {},
                   collect_options(app)};
  constexpr std::string_view heading = "Examples:\n";
  if (help.examples.starts_with(heading)) help.examples.erase(0, heading.size());
  std::map<std::string, CommandHelp> all;
  for (auto* inner : app.get_subcommands([](const App*) { return true; })) {
    help.subcommands.push_back({inner->get_name(), inner->get_description()});
    all.merge(collect_help(*inner, (command.empty() ? "" : command + " ") + inner->get_name()));
  }
  all.emplace(command, std::move(help));
  return all;
}

}  // namespace

std::variant<ParsedCommand, HelpText, UsageError> parse_command_line(int count,
                                                                     const char* const* arguments) {
  // The old spelling that everybody tries first.
  if (count == 2 && std::string_view(arguments[1]) == "--version") {
    const std::array version{arguments[0], "version"};
    return parse_command_line(2, version.data());
  }
  CommandTree tree;
  read_numbers_as_decimal(tree.app);
  if (count == 1) return help_of(tree.app);
  const auto words = respell({arguments, arguments + count}, tree);
  const auto own = end_of_own_words(words, tree);
  try {
    // CLI11 takes the words in reverse, without the program's name.
    tree.app.parse(std::vector<std::string>(words.rend() - static_cast<std::ptrdiff_t>(own),
                                            words.rend() - 1));
  } catch (const CLI::CallForHelp&) {
    return help_of(tree.app);
  } catch (const CLI::ParseError& error) {
    const auto unknown = describe_unknown_word(tree);
    return usage_error(unknown.empty() ? error.what() : unknown, innermost(tree.app).second);
  }
  const auto [command, name] = innermost(tree.app);
  tree.arguments.invocation.command = name;
  if (own < words.size()) {
    tree.behaviours.at(tree.app.get_subcommand(words[1]))
        .command_lines.at(words[own])
        ->assign(words.begin() + static_cast<std::ptrdiff_t>(own) + 1, words.end());
  }
  const auto& behaviour = tree.behaviours.at(command);
  if (const auto fault = behaviour.find_fault ? behaviour.find_fault() : ""; !fault.empty()) {
    return usage_error(fault, name);
  }
  return ParsedCommand{tree.arguments, behaviour.run};
}

std::vector<OptionHelp> options_in_order(const CommandHelp& command) {
  std::vector<OptionHelp> ordered(command.options.size());
  for (const auto& [name, option] : command.options)
    ordered[option.position] = option;
  return ordered;
}

const std::map<std::string, CommandHelp>& command_help() {
  static const auto all = [] {
    CommandTree tree;
    return collect_help(tree.app, "");
  }();
  return all;
}

}  // namespace postrider::cli
