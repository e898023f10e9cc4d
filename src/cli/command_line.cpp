// What a command line says, and what is said of one that cannot be understood.

#include "cli/command_line.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>

#include "cli/command_tree.hpp"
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
  if (!why.ends_with('.')) why += '.';
  return {why + " Run `postrider" + (command.empty() ? "" : " " + command) + " --help`."};
}

// What CLI11 cannot express. The source package has --sleep for the permanent process only.
std::string contradiction(const Options& options) {
  if (options.command == "relay" && options.relay.sleep && !options.relay.loop &&
      !options.relay.drain) {
    return "--sleep requires --loop or --drain, because a single pass does not poll";
  }
  if (options.command == "emit" && !options.emit.jsonl && options.emit.type.empty()) {
    return "emit needs --type or --jsonl";
  }
  const auto& handler = options.worker;
  const int handlers = int{!handler.exec.empty()} + int{!handler.http.empty()} +
                       int{!handler.stdio.empty()} + int{!options.receive.sagas.empty()};
  if (options.command == "worker" && handlers != 1) {
    return "worker needs --exec CMD or --http URL or --stdio CMD, and only one of them";
  }
  if (options.command == "receive" && handlers != 1) {
    return "receive needs --exec CMD, --http URL, --stdio CMD or --sagas FILE, and only one of "
           "them";
  }
  if (handler.exec_retry_all && handler.exec.empty()) return "--exec-retry-all requires --exec";
  const auto& purge = options.purge;
  if (options.command == "purge" && purge.older_than && !purge.events && !purge.keys &&
      !purge.receipts && !purge.workers) {
    return "--older-than needs --events, --keys, --receipts or --workers, because each has its own "
           "retention period";
  }
  return {};
}

// Everything after --exec or --stdio is the handler's command, whatever it looks like. The parser
// keeps such a flag if it lacks its command, and `--stdio -`.
std::size_t end_of_own_words(const std::vector<std::string>& words) {
  if (words.size() < 2 || (words[1] != "worker" && words[1] != "receive")) return words.size();
  for (std::size_t at = 2; at + 1 < words.size(); ++at) {
    if (words[at] == "--exec" || (words[at] == "--stdio" && words[at + 1] != "-")) return at;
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

std::variant<Options, HelpText, UsageError> parse_command_line(int count,
                                                               const char* const* arguments) {
  Options options;
  const auto app = make_app(options);
  read_numbers_as_decimal(*app);
  // The old spelling that everybody tries first.
  if (count == 2 && std::string_view(arguments[1]) == "--version") {
    options.command = "version";
    return options;
  }
  const std::vector<std::string> words(arguments, arguments + count);
  const auto own = end_of_own_words(words);
  try {
    app->parse(static_cast<int>(own), arguments);
  } catch (const CLI::CallForHelp&) {
    return help_of(*app);
  } catch (const CLI::ParseError& error) {
    return usage_error(error.what(), innermost(*app).second);
  }
  options.command = innermost(*app).second;
  if (own < words.size()) {
    auto& handler = words[own] == "--exec" ? options.worker.exec : options.worker.stdio;
    handler.assign(words.begin() + static_cast<std::ptrdiff_t>(own) + 1, words.end());
  }
  if (const auto fault = contradiction(options); !fault.empty()) {
    return usage_error(fault, options.command);
  }
  return options;
}

std::vector<OptionHelp> options_in_order(const CommandHelp& command) {
  std::vector<OptionHelp> ordered(command.options.size());
  for (const auto& [name, option] : command.options)
    ordered[option.position] = option;
  return ordered;
}

const std::map<std::string, CommandHelp>& command_help() {
  static const auto all = [] {
    Options options;
    return collect_help(*make_app(options), "");
  }();
  return all;
}

}  // namespace postrider::cli
