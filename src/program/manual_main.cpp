// postrider-manual, a tool of the build: writes the definitions of all commands and configuration
// keys as man pages, or as the reference in docs/.
//
//   postrider-manual man|markdown FOLDER

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "cli/command_line.hpp"
#include "cli/exit_code.hpp"
#include "config/keys.hpp"
#include "program/all_features.hpp"

namespace postrider::cli {
namespace {

struct Term {
  std::string name;
  std::string meaning;
  friend bool operator==(const Term&, const Term&) = default;
};
using Terms = std::vector<Term>;
using Files = std::map<std::string, std::string>;

std::string replaced(std::string_view text, const std::map<char, std::string_view>& replacements) {
  std::string result;
  for (const char c : text)
    result += replacements.contains(c) ? replacements.at(c) : std::string_view(&c, 1);
  return result;
}

// ---- What is said

std::string spelling(const OptionHelp& option) {
  if (option.positional) return option.name + (option.repeated ? "..." : "");
  return fmt::format("--{}{}{}", option.name, option.type_name.empty() ? "" : " ",
                     option.type_name);
}

std::string synopsis(const CommandHelp& command) {
  auto text = command.invocation + (command.subcommands.empty() ? "" : " [COMMAND]") + " [OPTIONS]";
  for (const auto& option : options_in_order(command)) {
    if (option.required) text += fmt::format(" {}", spelling(option));
    if (!option.required && option.positional) text += fmt::format(" [{}]", spelling(option));
  }
  return text;
}

Terms option_terms(const CommandHelp& command) {
  Terms terms;
  for (const auto& option : options_in_order(command)) {
    if (option.name != "help") terms.push_back({spelling(option), option.purpose});
  }
  return terms;
}

std::string purpose_of(const config::Key& key) {
  return key.purpose + (key.purpose.ends_with('.') ? "" : ".") + (key.required ? " Required." : "");
}

std::string meaning_of(const config::Key& key) {
  auto text = purpose_of(key);
  const auto add = [&](std::string_view label, const std::string& value) {
    if (!value.empty()) text += fmt::format(" {}: {}.", label, value);
  };
  add("Values", config::range_text(key));
  add("Default", key.default_value);
  add("Environment", config::environment_name(key));
  return text;
}

std::map<std::string, std::vector<config::Key>> keys_by_section() {
  std::map<std::string, std::vector<config::Key>> sections;
  for (const auto& key : config::all_keys())
    sections[key.section.empty() ? "Top level" : key.section].push_back(key);
  return sections;
}

// ---- As man pages

/// Lines of text, none of which roff takes for a request. Options and quotes can be copied.
std::string roff(const std::string& text) {
  std::istringstream lines(
      replaced(text, {{'\\', "\\e"}, {'-', "\\-"}, {'\'', "\\(aq"}, {'`', "\\(ga"}}));
  std::string result;
  for (std::string line; std::getline(lines, line);)
    result += fmt::format("{}{}\n", line.starts_with('.') ? "\\&" : "", line);
  return result;
}

std::string man_head(const std::string& name, int section, const std::string& purpose) {
  return fmt::format(".TH {} {} \"\" \"Postrider {}\"\n.nh\n.ad l\n.SH NAME\n{}", name, section,
                     POSTRIDER_VERSION, roff(name + " - " + purpose));
}

std::string man_list(const std::string& heading, const Terms& terms) {
  if (terms.empty()) return "";
  auto text = heading + "\n";
  for (const auto& term : terms)
    text += fmt::format(".TP\n.B {}{}", roff(term.name), roff(term.meaning));
  return text;
}

std::string man_name(const CommandHelp& command) {
  return replaced(command.invocation, {{' ', "-"}});
}

std::string command_page(const CommandHelp& command) {
  Terms subcommands;
  for (const auto& inner : command.subcommands)
    subcommands.push_back({fmt::format("{}-{}(1)", man_name(command), inner.name), inner.purpose});
  return fmt::format(
      "{}.SH SYNOPSIS\n{}{}{}.SH EXAMPLES\n.nf\n{}.fi\n"
      ".SH SEE ALSO\n.BR postrider (1),\n.BR postrider.toml (5)\n",
      man_head(man_name(command), 1, command.purpose), roff(synopsis(command)),
      man_list(".SH COMMANDS", subcommands), man_list(".SH OPTIONS", option_terms(command)),
      roff(command.examples));
}

std::string configuration_page() {
  auto text = man_head("postrider.toml", 5, "Configuration of Postrider") + ".SH DESCRIPTION\n" +
              roff(
                  "The configuration is a TOML file. Postrider reads the file that --config or "
                  "POSTRIDER_CONFIG names, or postrider.toml in the working directory. Flags "
                  "override environment variables, which override the file. Routes and schedules "
                  "are arrays of tables: [[routes]] and [[schedules]].");
  for (const auto& [section, keys] : keys_by_section()) {
    Terms terms;
    for (const auto& key : keys)
      terms.push_back({key.name, meaning_of(key)});
    text += man_list(".SS " + section, terms);
  }
  return text + ".SH SEE ALSO\n.BR postrider (1)\n";
}

Files man_pages() {
  Files files{{"man5/postrider.toml.5", configuration_page()}};
  for (const auto& [name, command] : command_help())
    files[fmt::format("man1/{}.1", man_name(command))] = command_page(command);
  return files;
}

// ---- As Markdown

std::string markdown_head(std::string_view title, std::string_view guide) {
  return fmt::format(
      "# {}\n\nGenerated from the source by `make reference`. Explanations are in "
      "[the guide](../operate/{}).\n",
      title, guide);
}

std::string markdown_cell(std::string_view text) {
  return replaced(text, {{'|', "\\|"}, {'*', "\\*"}, {'<', "\\<"}});
}

std::string markdown_table(std::string_view heading, const Terms& terms) {
  if (terms.empty()) return "";
  auto text = fmt::format("\n| {} | meaning |\n| --- | --- |\n", heading);
  for (const auto& term : terms) {
    text += fmt::format("| `{}` | {} |\n", replaced(term.name, {{'|', "\\|"}}),
                        markdown_cell(term.meaning));
  }
  return text;
}

/// The options that many commands have with the same meaning. The page explains them once.
Terms common_options() {
  constexpr int many = 30;
  Terms seen;
  Terms common;
  for (const auto& [name, command] : command_help()) {
    for (const auto& term : option_terms(command)) {
      seen.push_back(term);
      if (std::count(seen.begin(), seen.end(), term) == many) common.push_back(term);
    }
  }
  return common;
}

std::string markdown_options(const CommandHelp& command, const Terms& common) {
  Terms own;
  std::string names;
  for (const auto& term : option_terms(command)) {
    if (std::find(common.begin(), common.end(), term) == common.end()) {
      own.push_back(term);
    } else {
      names += fmt::format("{}`{}`", names.empty() ? "" : ", ",
                           term.name.substr(0, term.name.find(' ')));
    }
  }
  return markdown_table("argument", own) +
         (names.empty() ? "" : fmt::format("\n[Common options](#common-options): {}.\n", names));
}

constexpr std::string_view rules_of_keys = R"(
A string cannot be empty, and has at most 4,096 bytes unless its row gives another maximum.

You can also set a key in the environment: `relay.batch` is `POSTRIDER_RELAY_BATCH`. The keys of
schedules have no variables, and those of routes
[apply only to `POSTRIDER_TO`](../operate/configuration.md#without-a-file).
)";

/// The key's range, without what `rules_of_keys` says.
std::string short_range(const config::Key& key) {
  constexpr int usual_bytes = 4096;
  if (key.type == config::KeyType::integer) return fmt::format("{} to {}", key.least, key.most);
  if (key.type != config::KeyType::text || key.least != 1 || key.identifier)
    return config::range_text(key);
  return key.most == usual_bytes ? "a string" : fmt::format("a string of up to {} bytes", key.most);
}

std::string markdown_keys() {
  auto text = markdown_head("Configuration keys", "configuration.md") + std::string(rules_of_keys);
  for (const auto& [section, keys] : keys_by_section()) {
    text += fmt::format("\n## {}\n\n| key | meaning | values |\n| --- | --- | --- |\n", section);
    for (const auto& key : keys) {
      text += fmt::format(
          "| `{}` | {} | {}{} |\n", key.name, markdown_cell(purpose_of(key)), short_range(key),
          key.default_value.empty() ? "" : fmt::format("; default `{}`", key.default_value));
    }
  }
  return text;
}

Files markdown_pages() {
  const auto common = common_options();
  auto commands = markdown_head("Commands and options", "cli.md") +
                  "\n## Common options\n\nEach command lists which of these it accepts.\n" +
                  markdown_table("option", common);
  for (const auto& [name, command] : command_help()) {
    if (name.empty()) continue;
    commands += fmt::format("\n## {}\n\n{}.\n\n```text\n{}\n```\n{}", name, command.purpose,
                            synopsis(command), markdown_options(command, common));
  }
  return {{"commands.md", commands}, {"configuration.md", markdown_keys()}};
}

ExitCode write_manual(const std::vector<std::string>& words) {
  if (words.size() != 3 || (words[1] != "man" && words[1] != "markdown")) {
    fmt::print(stderr, "usage: postrider-manual man|markdown FOLDER\n");
    return ExitCode::usage;
  }
  install_feature_groups(all_features());
  for (const auto& [name, content] : words[1] == "man" ? man_pages() : markdown_pages()) {
    const auto path = std::filesystem::path(words[2]) / name;
    std::error_code error;
    std::filesystem::create_directories(path.parent_path(), error);
    if (error || !(std::ofstream(path) << content << std::flush)) {
      fmt::print(stderr, "postrider-manual: cannot write {}. Check the folder.\n", path.string());
      return ExitCode::io;
    }
  }
  return ExitCode::ok;
}

}  // namespace
}  // namespace postrider::cli

int main(int count, char** arguments) {
  return static_cast<int>(postrider::cli::write_manual({arguments, arguments + count}));
}
