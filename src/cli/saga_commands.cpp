// The commands of sagas with their options.

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>

#include "cli/command_parts.hpp"

namespace postrider::cli {
namespace {

constexpr std::int64_t most_rows = 10'000;

/// The first of `formats` is the default.
void add_format_choice(CLI::App& app, std::string& format,
                       const std::vector<std::string>& formats) {
  app.add_option("--format", format, "Output format [default: " + formats.front() + "]")
      ->type_name(fmt::format("{}", fmt::join(formats, "|")))
      ->check(one_of({formats.begin(), formats.end()}));
}

class SagaCommands {
 public:
  SagaCommands(CLI::App& saga, Options& options)
      : saga_(saga), database_(options.database), chosen_(options.saga) {}

  void add_lists() {
    auto* list = add("list", "List sagas, newest first", " --stuck", {"table", "json"});
    list->add_option("--saga", chosen_.saga, "Filter by saga name")->type_name("NAME");
    list->add_option("--key", chosen_.key, "Filter by saga key")->type_name("KEY");
    list->add_option("--state", chosen_.state, "Filter by state")
        ->type_name("STATE")
        ->check(
            one_of({"running", "waiting", "compensating", "completed", "compensated", "undo_failed",
                    "needs_decision", "needs_version", "cancelled", "abandoned"}));
    add_time_window(*list, chosen_.since, chosen_.until, "Started");
    list->add_flag("--stuck", chosen_.stuck,
                   "Show only stuck sagas, which need an operator's attention");
    add("versions", "Count the instances of each saga version", "", {"table", "json"});
    for (auto* limited :
         {list, add("locks", "List the resources that sagas have locked", "", {"table", "json"})}) {
      limited
          ->add_option("--limit", chosen_.limit,
                       "Maximum number of rows, up to 10000 [default: 100]")
          ->type_name("N")
          ->check(between(1, most_rows));
    }
  }

  void add_views() {
    with_id(add("show", "Show a saga's steps, next timer and history", " ID",
                {"table", "json", "mermaid", "dot"}))
        ->add_flag("--data", chosen_.with_data, "Include the saga's data");
    with_id(
        add("trace", "Draw a saga's history as a sequence diagram", " ID", {"mermaid", "json"}));
    auto* graph = add("graph", "Draw a saga definition as a diagram", " place_order --format dot",
                      {"mermaid", "dot", "json"});
    graph->add_option("name", chosen_.saga, "The saga's name")->type_name("NAME")->required();
    add_version(*graph, "--version", "Version of the definition [default: the highest]");
  }

  void add_changes() {
    with_step(change("retry-step", "Send a step's command or its undo command again", " stock"));
    with_step(change("skip-step", "Skip a step, or skip undoing it", " stock"));
    with_step(change("answer", "Record the outcome of a step or its undo command manually",
                     " payment ok"))
        ->add_option("outcome", chosen_.answer, "The outcome that you have verified")
        ->type_name("ok|refused")
        ->required()
        ->check(one_of({"ok", "refused"}));
    with_step(change("signal", "Send the signal that a step is waiting for", " approval"));
    change("resume", "Retry a saga's held or quarantined messages", "");
    change("cancel", "Cancel and compensate a running saga that is before its pivot step", "");
    change("compensate", "Compensate a saga, even a completed one that has no pivot step", "");
    change("abandon", "End a saga immediately, without compensating any step", "");
    add_version(*change("migrate", "Migrate a waiting saga to another version of its definition",
                        " --to 2"),
                "--to", "Version to migrate to")
        ->required();
    add("purge", "Delete finished sagas", " --older-than 30d", {})
        ->add_option("--older-than", chosen_.older_than,
                     "Delete sagas that finished at least this long ago")
        ->type_name("DURATION")
        ->required();
  }

  void add_reply() {
    auto* reply = with_id(add("reply", "Submit a participant's reply to a command",
                              " ID --command-id UUID --answer refused --code out_of_stock",
                              {"table", "json"}));
    reply
        ->add_option("--command-id", chosen_.command_id,
                     "Value of the command's saga-command-id header")
        ->type_name("UUID")
        ->required();
    reply
        ->add_option("--answer", chosen_.answer,
                     "ok if the command succeeded, or refused if it had no effect")
        ->type_name("ok|refused")
        ->required()
        ->check(one_of({"ok", "refused"}));
    reply->add_option("--code", chosen_.code, "Short reason code, such as out_of_stock")
        ->type_name("WORD");
    reply
        ->add_option("--payload", chosen_.payload,
                     "Data that the saga stores from a successful reply [default: {}]")
        ->type_name("JSON");
  }

 private:
  CLI::App* add(const std::string& name, const std::string& purpose, const std::string& example,
                const std::vector<std::string>& formats) {
    auto* made = command(saga_, name, purpose, "  postrider saga " + name + example + "\n");
    if (!formats.empty()) add_format_choice(*made, chosen_.format, formats);
    add_database(*made, database_);
    return made;
  }

  CLI::App* change(const std::string& name, const std::string& purpose,
                   const std::string& example) {
    auto* made =
        with_id(add(name, purpose, " ID" + example + " --reason 'ticket 4711'", {"table", "json"}));
    add_operator(*made, chosen_.reason, chosen_.operator_name);
    made->add_flag("--dry-run", chosen_.dry_run, "Show what would happen, and change nothing");
    return made;
  }

  CLI::App* with_id(CLI::App* app) {
    app->add_option("id", chosen_.id, "The saga's id")->type_name("ID")->required();
    return app;
  }

  CLI::App* with_step(CLI::App* app) {
    app->add_option("step", chosen_.step, "The step's name")->type_name("STEP")->required();
    return app;
  }

  CLI::Option* add_version(CLI::App& app, const std::string& flag, const std::string& purpose) {
    app.add_option("--file", chosen_.file,
                   "Read the definition from this TOML file instead of the database")
        ->type_name("FILE");
    return app.add_option(flag, chosen_.version, purpose)
        ->type_name("N")
        ->check(between(1, INT64_MAX));
  }

  CLI::App& saga_;
  DatabaseOptions& database_;
  SagaOptions& chosen_;
};

void add_flow_commands(CLI::App& app, SagaOptions& chosen) {
  const std::string merge_example = "  postrider flow merge orders.json stock.json\n";
  auto* flow =
      command(app, "flow", "Check and draw the event flow between services", merge_example);
  flow->require_subcommand(1);
  auto* manifest =
      command(*flow, "export", "Print a service's manifest for sagas that are defined in TOML",
              "  postrider flow export orders --file sagas.toml > orders.json\n");
  manifest->add_option("service", chosen.service, "Name of the service that runs the sagas")
      ->type_name("NAME")
      ->required();
  manifest->add_option("--file", chosen.file, "TOML file that defines the sagas")
      ->type_name("FILE")
      ->required();
  auto* merge =
      command(*flow, "merge", "Find unmatched events and cycles; exit with 1 if there are any",
              merge_example);
  auto* graph = command(*flow, "graph", "Draw the event flow of all services as a diagram",
                        "  postrider flow graph orders.json stock.json --format dot\n");
  add_format_choice(*merge, chosen.format, {"table", "json"});
  add_format_choice(*graph, chosen.format, {"mermaid", "dot"});
  for (auto* reader : {merge, graph})
    reader->add_option("manifests", chosen.manifests, "Manifest files, one per service")
        ->type_name("FILE")
        ->required();
}

}  // namespace

void add_saga_commands(CLI::App& app, Options& options) {
  auto* saga = command(app, "saga", "Inspect, draw and repair sagas",
                       "  postrider saga list --stuck\n"
                       "  postrider saga show ID\n"
                       "  postrider saga answer ID payment ok --reason 'seen at the bank'\n");
  saga->require_subcommand(1);
  SagaCommands commands(*saga, options);
  commands.add_lists();
  commands.add_views();
  commands.add_reply();
  commands.add_changes();
  add_flow_commands(app, options.saga);
}

}  // namespace postrider::cli
