#include "cli/command_parts.hpp"

#include <CLI/CLI.hpp>

namespace postrider::cli {

using CLI::App;

CLI::Validator between(std::int64_t least, std::int64_t most) {
  return CLI::Range(least, most).description("");
}

CLI::Validator one_of(const std::set<std::string>& words) {
  return CLI::IsMember(words).description("");
}

App* command(App& parent, const std::string& name, const std::string& purpose,
             const std::string& examples) {
  auto* app = parent.add_subcommand(name, purpose);
  app->footer("Examples:\n" + examples);
  return app;
}

void add_database(App& app, DatabaseOptions& options) {
  const std::string group = "Database";
  app.add_option("--config", options.config, "Configuration file [default: postrider.toml]")
      ->type_name("FILE")
      ->group(group);
  app.add_option("--store", options.store, "Database URL; overrides the configuration")
      ->type_name("URL")
      ->group(group);
  app.add_option("--schema", options.schema, "PostgreSQL schema that contains the tables")
      ->type_name("NAME")
      ->group(group);
  app.add_option("--prefix", options.prefix, "Prefix of the table names")
      ->type_name("TEXT")
      ->group(group);
}

void add_format(App& app, bool& json) {
  app.add_option_function<std::string>(
         "--format", [&json](const std::string& format) { json = format == "json"; },
         "Output format [default: table]")
      ->type_name("table|json")
      ->check(one_of({"table", "json"}));
}

void add_operator(App& app, std::string& reason, std::string& name) {
  app.add_option("--reason", reason, "Reason to record in the audit log")->type_name("TEXT");
  app.add_option("--operator", name, "Name to record in the audit log [default: your user name]")
      ->type_name("NAME");
}

void add_time_window(App& app, std::string& since, std::string& until, const std::string& what) {
  app.add_option("--since", since, what + " at or after this time, or this long ago")
      ->type_name("WHEN");
  app.add_option("--until", until, what + " at or before this time, or this long ago")
      ->type_name("WHEN");
}

}  // namespace postrider::cli
