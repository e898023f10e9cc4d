#include "cli/guesses.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/command_tree.hpp"
#include "config/suggestion.hpp"

namespace postrider::cli {
namespace {

using Synonym = std::pair<std::string_view, std::string_view>;
constexpr auto synonyms = std::to_array<Synonym>({{"running", "dispatched"},
                                                  {"active", "dispatched"},
                                                  {"executing", "dispatched"},
                                                  {"waiting", "pending"},
                                                  {"queued", "pending"},
                                                  {"succeeded", "completed"},
                                                  {"done", "completed"},
                                                  {"dead", "failed"},
                                                  {"canceled", "cancelled"},
                                                  {"retry-step", "retry"}});

std::vector<const CLI::App*> commands_below(const CLI::App& command) {
  return command.get_subcommands([](const CLI::App*) { return true; });
}

const CLI::App* command_named(const CLI::App& parent, std::string_view name) {
  const auto all = commands_below(parent);
  const auto found =
      std::ranges::find_if(all, [&](const CLI::App* each) { return each->get_name() == name; });
  return found == all.end() ? nullptr : *found;
}

// Only a group has a plural, so that `relays` does not start a relay.
const CLI::App* group_named_in_plural(const CommandTree& tree, std::string_view word) {
  if (!word.ends_with('s')) return nullptr;
  const auto* command = command_named(tree.app, word.substr(0, word.size() - 1));
  return tree.behaviours.contains(command) ? nullptr : command;
}

bool is_listing(const CLI::App& command) {
  return command.get_option_no_throw("--after") != nullptr &&
         command_named(command, "list") == nullptr;
}

// Any other word may be a URL with a password, or hold a terminal's control characters.
bool can_be_quoted(std::string_view word) {
  return word.find_first_not_of(
             "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.") ==
         std::string_view::npos;
}

std::string quoted_command(const CLI::App& command) {
  return fmt::format("`postrider {}`", full_name(command));
}

// The nearest name beside the unknown word, or else every command below it that has this name.
std::vector<std::string> commands_like(const CLI::App& parent, const std::string& word) {
  std::vector<std::string> names;
  std::vector<std::string> deeper;
  for (const auto* command : commands_below(parent)) {
    names.push_back(command->get_name());
    if (const auto* inner = command_named(*command, word)) deeper.push_back(quoted_command(*inner));
  }
  if (!deeper.empty()) return deeper;
  const auto near = config::nearest(word, names);
  if (!near) return {};
  return {quoted_command(*command_named(parent, *near))};
}

std::string unknown_command(const CLI::App& parent, const std::string& word) {
  const auto meant = commands_like(parent, word);
  return fmt::format(
      "There is no command '{}'.{}", word,
      meant.empty() ? "" : fmt::format(" Did you mean {}?", fmt::join(meant, " or ")));
}

std::string unknown_option(const CLI::App& command, const std::string& word) {
  const auto name = word.substr(0, word.find('='));  // Its value may be a secret.
  if (command.get_option_no_throw(name) != nullptr)
    return fmt::format("Put {} after {}.", name, quoted_command(command));
  std::vector<std::string> names;
  for (const auto* option : command.get_options())
    names.insert(names.end(), option->get_lnames().begin(), option->get_lnames().end());
  const auto near = config::nearest(std::string_view(name).substr(2), names);
  return fmt::format("There is no option {}.{}", name,
                     near ? fmt::format(" Did you mean --{}?", *near) : "");
}

}  // namespace

std::vector<std::string> respell(std::vector<std::string> words, const CommandTree& tree) {
  const bool wants_help = words.size() > 1 && words[1] == "help";
  if (wants_help) words.erase(words.begin() + 1);
  if (words.size() > 2 && words[1].starts_with("saga") && words[2] == "retry-step")
    words[2] = "retry";
  if (words.size() > 1) {
    const auto* command = command_named(tree.app, words[1]);
    if (const auto* group = command == nullptr ? group_named_in_plural(tree, words[1]) : nullptr) {
      words[1] = group->get_name();
      const bool names_no_command = words.size() == 2 || words[2].starts_with('-');
      if (names_no_command && !wants_help && command_named(*group, "list") != nullptr)
        words.insert(words.begin() + 2, "list");
    } else if (command != nullptr && words.size() > 2 && words[2] == "list" &&
               is_listing(*command)) {
      words.erase(words.begin() + 2);
    }
  }
  if (wants_help)
    words.insert(
        std::ranges::find_if(words, [](const auto& word) { return word.starts_with("--"); }),
        "--help");
  return words;
}

std::string own_term(const std::string& word, const std::set<std::string>& allowed) {
  if (allowed.contains(word)) return word;
  const auto* const synonym = std::ranges::find(synonyms, word, &Synonym::first);
  if (synonym == synonyms.end() || !allowed.contains(std::string(synonym->second))) return word;
  return std::string(synonym->second);
}

std::string describe_unknown_word(const CommandTree& tree) {
  std::vector<const CLI::App*> path{&tree.app};
  while (!path.back()->get_subcommands().empty())
    path.push_back(path.back()->get_subcommands().front());
  for (const auto* command : path) {
    const auto unknown = command->remaining();
    if (unknown.empty()) continue;
    const auto& word = unknown.front();
    if (!can_be_quoted(word.starts_with("--") ? word.substr(0, word.find('=')) : word))
      return "An argument is not expected here. A database's URL must follow --store.";
    if (word.starts_with("--") && word.size() > 2) return unknown_option(*path.back(), word);
    if (word.starts_with('-') || commands_below(*command).empty()) return {};
    return unknown_command(*command, word);
  }
  return {};
}

}  // namespace postrider::cli
