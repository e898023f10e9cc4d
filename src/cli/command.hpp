#pragma once
/// \file
/// Declares a command once: its flags, its help, the function that runs it, and its endpoints in
/// the admin API. The parser, the manual, shell completion and the API all read this declaration.

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/api_endpoints.hpp"
#include "cli/options.hpp"

namespace CLI {  // NOLINT(readability-identifier-naming): the name is CLI11's.
class App;
class Option;
}  // namespace CLI

namespace postrider::cli {

struct CommandTree;

/// An inclusive range of whole numbers.
struct Bounds {
  std::int64_t minimum;
  std::int64_t maximum;
};

/// The limit of a count that has no natural one.
inline constexpr std::int64_t most_count = 1'000'000'000'000;

/// A flag, option or positional argument of a command. Each function returns the same flag.
class Flag {
 public:
  explicit Flag(CLI::Option* option) : option_(option) {}

  Flag required();
  Flag between(Bounds bounds);
  Flag one_of(const std::set<std::string>& words);
  /// Refuses what a route would refuse as a pattern of event types.
  Flag type_pattern();
  /// Takes one value each time that it is given.
  Flag repeatable();
  /// Takes exactly one value, although it is stored in a list.
  Flag single();
  Flag needs(Flag other);
  Flag excludes(std::initializer_list<Flag> others);
  Flag excludes(Flag other) { return excludes({other}); }

 private:
  CLI::Option* option_;
};

/// A handle on a command that is being declared. A command without `runs` only groups others.
///
/// A name without leading dashes is a positional argument. `type` is the value's name in the help.
/// The values are fields of `flags`, which lives as long as the declaration.
class Command {
 public:
  template <class Flags>
  using Function = CommandResult (*)(const Call<Flags>& options, Console& console);
  /// The options that a client of the API may set, with '_' for '-'. See `Endpoint::parameters`.
  using Parameters = std::vector<std::string>;

  Command(CommandTree& tree, CLI::App& app) : tree_(&tree), app_(&app) {}

  /// Adds a command below this one.
  Command command(const std::string& name, const std::string& purpose, const std::string& examples);
  /// Requires: an earlier feature has declared this command.
  Command find(const std::string& name);
  /// Requires: this command has the flag.
  Flag find_flag(const std::string& name);

  template <class Flags>
  [[nodiscard]] Flags& flags() {
    return arguments().flags<Flags>();
  }
  [[nodiscard]] DatabaseOptions& database() { return arguments().invocation.database; }

  Flag flag(const std::string& name, bool& value, const std::string& purpose);
  /// `Value` is a string or an integer, alone, optional or in a vector.
  template <class Value>
  Flag option(const std::string& name, const std::string& type, Value& value,
              const std::string& purpose);
  template <class Value>
  Flag number(const std::string& name, Value& value, Bounds bounds, const std::string& purpose) {
    return option(name, "N", value, purpose).between(bounds);
  }
  /// `words` are the allowed values, as in "table|json".
  Flag choice(const std::string& name, const std::string& words, std::string& value,
              const std::string& purpose);
  Flag yes_or_no(const std::string& name, std::optional<bool>& value, const std::string& purpose);
  /// Takes all the words that follow it, whatever they look like, unless the first is "-".
  Flag command_line(const std::string& name, std::vector<std::string>& words,
                    const std::string& purpose);

  /// Adds --config, --store, --schema and --prefix.
  void add_database();
  /// Adds --to, which stands in for a configuration file.
  void add_to();
  void add_format(bool& json);
  void add_operator(std::string& reason, std::string& name);
  /// Adds --type. Compare its value with `type_matches`, in C++ or in SQL.
  template <class Value>
  Flag add_type_filter(Value& value) {
    return option("--type", "TYPE", value, "Filter by type, or by a pattern such as order.*")
        .type_pattern();
  }
  /// Adds --since and --until. `what` names the time that they apply to, such as "Written".
  void add_time_window(std::string& since, std::string& until, const std::string& what);

  /// `find_fault` returns what is wrong with a combination of flags, or an empty string.
  void refuses(std::function<std::string()> find_fault);

  template <class Flags>
  Command runs(Function<Flags> function) {
    return set_run(bind(function));
  }

  /// Both offer the command in the admin API, to tokens with `role`. Requires: `runs` came first.
  Command get(std::string path, admin::Role role, Parameters parameters = {});
  Command post(std::string path, admin::Role role, Parameters parameters = {});
  /// The endpoint runs `function` instead of the command's own.
  template <class Flags>
  Command post(const std::string& path, admin::Role role, const Parameters& parameters,
               Function<Flags> function, const std::string& summary = {}) {
    return add_endpoint({.method = "POST",
                         .path = path,
                         .role = role,
                         .run = bind(function),
                         .parameters = parameters,
                         .summary = summary});
  }
  /// For an endpoint of the kind `command`, this fills in the command and its function.
  Command add_endpoint(Endpoint endpoint);
  /// With many stores, the last endpoint is also offered without the name of one.
  Command without_store();

 private:
  template <class Flags>
  static Run bind(Function<Flags> function) {
    return [function](Arguments& given, Console& console) {
      console.set_command(given.invocation.command);
      return console.report(function({given.invocation, given.flags<Flags>()}, console));
    };
  }

  Arguments& arguments();
  Command set_run(Run run);

  CommandTree* tree_;
  CLI::App* app_;
};

}  // namespace postrider::cli
