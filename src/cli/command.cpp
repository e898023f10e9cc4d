#include "cli/command.hpp"

#include <CLI/CLI.hpp>

#include "admin/http.hpp"
#include "cli/command_tree.hpp"
#include "cli/guesses.hpp"
#include "cli/table.hpp"
#include "config/warnings.hpp"
#include "values/type_pattern.hpp"

namespace postrider::cli {

// The help says in words what is allowed, so CLI11's own descriptions are left out.
Flag Flag::between(Bounds bounds) {
  return Flag(option_->check(CLI::Range(bounds.minimum, bounds.maximum).description("")));
}

Flag Flag::one_of(const std::set<std::string>& words) {
  option_->transform([words](const std::string& word) { return own_term(word, words); });
  return Flag(option_->check(CLI::IsMember(words).description("")));
}

Flag Flag::type_pattern() {
  return Flag(option_->check([](const std::string& pattern) -> std::string {
    if (pattern.empty()) return {};  // Each command decides whether that is a filter.
    const auto misspelt = config::check_pattern_spelling("", pattern);
    if (misspelt && misspelt->severity == FindingSeverity::error) {
      return "the value is not one event type or pattern. Give a type such as order.placed, a "
             "prefix such as order.*, or *.";
    }
    return harmless(type_pattern_fault(pattern).value_or(""));
  }));
}

Flag Flag::required() {
  return Flag(option_->required());
}

Flag Flag::repeatable() {
  return Flag(option_->allow_extra_args(false));
}

Flag Flag::single() {
  return Flag(option_->expected(1));
}

Flag Flag::needs(Flag other) {
  return Flag(option_->needs(other.option_));
}

Flag Flag::excludes(std::initializer_list<Flag> others) {
  for (const auto other : others)
    option_->excludes(other.option_);
  return *this;
}

Arguments& Command::arguments() {
  return tree_->arguments;
}

Command Command::command(const std::string& name, const std::string& purpose,
                         const std::string& examples) {
  return {*tree_, *app_->add_subcommand(name, purpose)->footer("Examples:\n" + examples)};
}

Command Command::find(const std::string& name) {
  return {*tree_, *app_->get_subcommand(name)};
}

Flag Command::find_flag(const std::string& name) {
  return Flag(app_->get_option(name));
}

Flag Command::flag(const std::string& name, bool& value, const std::string& purpose) {
  return Flag(app_->add_flag(name, value, purpose));
}

template <class Value>
Flag Command::option(const std::string& name, const std::string& type, Value& value,
                     const std::string& purpose) {
  return Flag(app_->add_option(name, value, purpose)->type_name(type));
}

// CLI11 is slow to compile, so only this file instantiates it.
using Name = const std::string&;
template Flag Command::option(Name, Name, std::string&, Name);
template Flag Command::option(Name, Name, std::optional<std::string>&, Name);
template Flag Command::option(Name, Name, std::vector<std::string>&, Name);
template Flag Command::option(Name, Name, int&, Name);
template Flag Command::option(Name, Name, std::optional<int>&, Name);
template Flag Command::option(Name, Name, std::int64_t&, Name);
template Flag Command::option(Name, Name, std::optional<std::int64_t>&, Name);
template Flag Command::option(Name, Name, std::vector<std::int64_t>&, Name);
template Flag Command::option(Name, Name, std::uint64_t&, Name);
template Flag Command::option(Name, Name, std::optional<std::uint64_t>&, Name);

Flag Command::choice(const std::string& name, const std::string& words, std::string& value,
                     const std::string& purpose) {
  const auto allowed = admin::split(words, '|');
  return option(name, words, value, purpose).one_of({allowed.begin(), allowed.end()});
}

Flag Command::yes_or_no(const std::string& name, std::optional<bool>& value,
                        const std::string& purpose) {
  const auto set = [&value](const std::string& word) { value = word == "yes"; };
  return Flag(app_->add_option_function<std::string>(name, set, purpose)->type_name("yes|no"))
      .one_of({"yes", "no"});
}

Flag Command::command_line(const std::string& name, std::vector<std::string>& words,
                           const std::string& purpose) {
  tree_->behaviours[app_].command_lines[name] = &words;
  return option(name, "CMD...", words, purpose);
}

void Command::add_database() {
  const auto add = [this](const char* name, const char* type, std::string& value,
                          const char* purpose) {
    app_->add_option(name, value, purpose)->type_name(type)->group("Database");
  };
  auto& chosen = database();
  add("--config", "FILE", chosen.config, "Configuration file [default: postrider.toml]");
  add("--store", "STORE", chosen.store,
      "Database URL to use instead, or the name of one of [stores]");
  add("--schema", "NAME", chosen.schema, "PostgreSQL schema that contains the tables");
  add("--prefix", "TEXT", chosen.prefix, "Prefix of the table names");
}

void Command::add_to() {
  option("--to", "URL", database().to,
         "Send all events to this URL; no configuration file is needed");
}

void Command::add_format(bool& json) {
  const auto set = [&json](const std::string& format) { json = format == "json"; };
  Flag(app_->add_option_function<std::string>("--format", set, "Output format [default: table]")
           ->type_name("table|json"))
      .one_of({"table", "json"});
}

void Command::add_operator(std::string& reason, std::string& name) {
  option("--reason", "TEXT", reason, "Reason to record in the audit log");
  option("--operator", "NAME", name, "Name to record in the audit log [default: your user name]");
}

void Command::add_time_window(std::string& since, std::string& until, const std::string& what) {
  option("--since", "WHEN", since, what + " at or after this time, or this long ago");
  option("--until", "WHEN", until, what + " at or before this time, or this long ago");
}

void Command::refuses(std::function<std::string()> find_fault) {
  tree_->behaviours[app_].find_fault = std::move(find_fault);
}

Command Command::set_run(Run run) {
  tree_->behaviours[app_].run = std::move(run);
  return *this;
}

Command Command::get(std::string path, admin::Role role, Parameters parameters) {
  return add_endpoint({.method = "GET",
                       .path = std::move(path),
                       .role = role,
                       .parameters = std::move(parameters)});
}

Command Command::post(std::string path, admin::Role role, Parameters parameters) {
  return add_endpoint({.method = "POST",
                       .path = std::move(path),
                       .role = role,
                       .parameters = std::move(parameters)});
}

Command Command::add_endpoint(Endpoint endpoint) {
  if (endpoint.kind == Endpoint::Kind::command) {
    endpoint.command = full_name(*app_);
    if (!endpoint.run) endpoint.run = tree_->behaviours.at(app_).run;
  }
  tree_->endpoints.push_back(std::move(endpoint));
  return *this;
}

Command Command::without_store() {
  tree_->endpoints.back().needs_store = false;
  return *this;
}

}  // namespace postrider::cli
