#include "features/sagas/commands.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/command.hpp"

namespace postrider::cli {
namespace {

using admin::Role;

constexpr std::int64_t most_rows = 10'000;

/// The first of `formats` is the default.
void add_format_choice(Command app, std::string& format, const std::vector<std::string>& formats) {
  app.choice("--format", fmt::format("{}", fmt::join(formats, "|")), format,
             "Output format [default: " + formats.front() + "]");
}

class SagaCommands {
 public:
  explicit SagaCommands(Command saga) : saga_(saga), chosen_(saga.flags<SagaOptions>()) {}

  void add_lists() {
    auto list =
        add("list", "List sagas, newest first", " --stuck", {"table", "json"})
            .get("/api/v1/sagas", Role::view,
                 {"saga", "key", "state", "stuck", "since", "until", "limit", "after", "page"});
    list.option("--saga", "NAME", chosen_.saga, "Filter by saga name");
    list.option("--key", "KEY", chosen_.key, "Filter by saga key");
    add_state_and_time(list);
    list.flag("--stuck", chosen_.stuck,
              "Show only stuck sagas, which need an operator's attention");
    list.option("--after", "ID", chosen_.after,
                "Continue after this position, which the previous page printed");
    add_page_flag(list, chosen_.paging.page);
    add("versions", "Count the instances of each saga version", "", {"table", "json"})
        .get("/api/v1/sagas/versions", Role::view);
    auto locks = add("locks", "List the resources that sagas have locked", "", {"table", "json"})
                     .get("/api/v1/sagas/locks", Role::view, {"limit", "after", "page"});
    add_paging(locks, chosen_.paging);
    for (auto limited : {list, locks}) {
      limited.number("--limit", chosen_.limit, {1, most_rows},
                     "Maximum number of rows, up to 10000 [default: 100]");
    }
  }

  void add_views() {
    with_id(add("show", "Show a saga's steps, next timer and history", " ID",
                {"table", "json", "mermaid", "dot"})
                .get("/api/v1/sagas/{id}", Role::view))
        .flag("--data", chosen_.with_data, "Include the saga's data");
    with_id(add("errors", "Print the latest error of each step, which may be confidential", " ID",
                {"table", "json"})
                .runs(run_saga_errors)
                .post("/api/v1/sagas/{id}/errors", Role::operate));
    with_id(add("values", "Print each step's input and result, which may be confidential", " ID",
                {"table", "json"})
                .runs(run_saga_values)
                .post("/api/v1/sagas/{id}/values", Role::operate));
    with_id(add("trace", "Draw a saga's history as a sequence diagram", " ID", {"mermaid", "json"})
                .get("/api/v1/sagas/{id}/trace", Role::view));
    auto graph = add("graph", "Draw a saga definition as a diagram", " place_order --format dot",
                     {"mermaid", "dot", "json"})
                     .get("/api/v1/sagas/graph", Role::view, {"name", "version"});
    graph.option("name", "NAME", chosen_.saga, "The saga's name").required();
    add_version(graph, "--version", "Version of the definition [default: the highest]");
  }

  void add_changes() {
    change("retry", "Run a step, its undo or its failed children again", "")
        .post("/api/v1/sagas/{id}/retry-step", Role::operate, {"step", "dry_run", "reason"})
        .option("step", "STEP", chosen_.step,
                "The step's name [default: the one that holds the saga up]");
    with_step(
        change("skip-step", "Skip a step, or skip undoing it", " stock")
            .post("/api/v1/sagas/{id}/skip-step", Role::operate, {"step", "dry_run", "reason"}));
    auto answer = with_step(
        change("answer", "Record the outcome of a step or its undo command manually", " payment ok")
            .post("/api/v1/sagas/{id}/answer", Role::operate,
                  {"step", "outcome", "value", "dry_run", "reason"}));
    answer.choice("outcome", "ok|refused", chosen_.answer, "The outcome that you have verified")
        .required();
    add_value(answer, "The step's result, for a saga as code; it can replace that of a stuck saga");
    add_value(with_step(change("signal", "Send the signal that a step is waiting for", " approval")
                            .post("/api/v1/sagas/{id}/signal", Role::operate,
                                  {"step", "value", "dry_run", "reason"})),
              "The signal's value, for a saga as code [default: true]");
    change("resume", "Retry a saga's held or quarantined messages", "")
        .post("/api/v1/sagas/{id}/resume", Role::operate, {"dry_run", "reason"});
    change("cancel", "Cancel and compensate a running saga that is before its pivot step", "")
        .post("/api/v1/sagas/{id}/cancel", Role::operate, {"dry_run", "reason"});
    change("compensate", "Compensate a saga, even a completed one that has no pivot step", "")
        .post("/api/v1/sagas/{id}/compensate", Role::operate, {"dry_run", "reason"});
    change("abandon", "End a saga immediately, without compensating any step", "")
        .post("/api/v1/sagas/{id}/abandon", Role::administer, {"dry_run", "reason"});
    add_version(
        change("migrate", "Migrate a waiting saga to another version of its definition", " --to 2")
            .post("/api/v1/sagas/{id}/migrate", Role::administer, {"to", "dry_run", "reason"}),
        "--to", "Version to migrate to")
        .required();
    auto purge = add("purge", "Delete finished sagas", " --older-than 30d", {"table", "json"})
                     .post("/api/v1/sagas/purge", Role::administer, {"older_than", "reason"});
    purge
        .option("--older-than", "DURATION", chosen_.older_than,
                "Delete sagas that finished at least this long ago")
        .required();
    purge.flag("--participants", chosen_.participants,
               "Also delete what participants recorded of sagas without a new step for that long");
    purge.add_operator(chosen_.reason, chosen_.operator_name);
  }

  void add_repair() {
    auto repair =
        add("repair", "Apply one repair to all sagas that match a filter",
            " retry --saga place_order --stuck-reason undo_failed", {"table", "json"})
            .runs(run_saga_repair)
            .post("/api/v1/sagas/repair", Role::operate,
                  {"action", "saga", "state", "since", "until", "stuck", "stuck_reason", "step",
                   "outcome", "value", "dry_run", "yes", "reason", "list_batches", "batch"});
    repair
        .choice("action", "retry|skip-step|answer|signal|resume|cancel|compensate|abandon",
                chosen_.action, "The command to apply to each saga")
        .required();
    repair.option("--saga", "NAME", chosen_.saga, "The sagas' name").required();
    add_state_and_time(repair);
    repair.flag("--stuck", chosen_.stuck, "Select only stuck sagas");
    repair.option("--stuck-reason", "REASON", chosen_.stuck_reason,
                  "Select only sagas that are stuck for this reason");
    repair.option("--step", "STEP", chosen_.step,
                  "The step [default for a saga as code: the one at which it is stuck or waits]");
    repair.choice("--outcome", "ok|refused", chosen_.answer, "The outcome for answer");
    add_value(repair, "The value for signal, or the result for answer");
    repair.add_operator(chosen_.reason, chosen_.operator_name);
    repair.flag("--dry-run", chosen_.dry_run, "Count what would change, and change nothing");
    add_batch_options(repair, chosen_.batches);
    repair.flag("--yes", chosen_.yes, "Do not ask for confirmation");
  }

  void add_reply() {
    auto reply =
        with_id(add("reply", "Submit a participant's reply to a command",
                    " ID --command-id UUID --answer refused --code out_of_stock", {"table", "json"})
                    .post("/api/v1/sagas/{id}/replies", Role::participate,
                          {"command_id", "answer", "code", "payload"}));
    reply
        .option("--command-id", "UUID", chosen_.command_id,
                "Value of the command's saga-command-id header")
        .required();
    reply
        .choice("--answer", "ok|refused", chosen_.answer,
                "ok if the command succeeded, or refused if it had no effect")
        .required();
    reply.option("--code", "WORD", chosen_.code, "Short reason code, such as out_of_stock");
    reply.option("--payload", "JSON", chosen_.payload,
                 "Data that the saga stores from a successful reply [default: {}]");
  }

 private:
  Command add(const std::string& name, const std::string& purpose, const std::string& example,
              const std::vector<std::string>& formats) {
    auto made = saga_.command(name, purpose, "  postrider saga " + name + example + "\n");
    add_format_choice(made, chosen_.format, formats);
    made.add_database();
    return made.runs(run_saga);
  }

  Command change(const std::string& name, const std::string& purpose, const std::string& example) {
    auto made =
        with_id(add(name, purpose, " ID" + example + " --reason 'ticket 4711'", {"table", "json"}));
    made.add_operator(chosen_.reason, chosen_.operator_name);
    made.flag("--dry-run", chosen_.dry_run, "Show what would happen, and change nothing");
    return made;
  }

  void add_state_and_time(Command app) {
    app.option("--state", "STATE", chosen_.state, "Filter by state")
        .one_of({"running", "waiting", "compensating", "completed", "compensated", "undo_failed",
                 "needs_decision", "needs_version", "cancelled", "abandoned"});
    app.add_time_window(chosen_.since, chosen_.until, "Started");
  }

  void add_value(Command app, const std::string& purpose) {
    app.option("--value", "JSON", chosen_.value, purpose);
  }

  Command with_id(Command app) {
    app.option("id", "ID", chosen_.id, "The saga's id").required();
    return app;
  }

  Command with_step(Command app) {
    app.option("step", "STEP", chosen_.step, "The step's name").required();
    return app;
  }

  Flag add_version(Command app, const std::string& flag, const std::string& purpose) {
    app.option("--file", "FILE", chosen_.file,
               "Read the definition from this TOML file instead of the database");
    return app.number(flag, chosen_.version, {1, INT64_MAX}, purpose);
  }

  Command saga_;
  SagaOptions& chosen_;
};

void add_saga_commands(Command app) {
  auto saga = app.command("saga", "Inspect, draw and repair sagas",
                          "  postrider saga list --stuck\n"
                          "  postrider saga show ID\n"
                          "  postrider saga answer ID payment ok --reason 'seen at the bank'\n");
  SagaCommands commands(saga);
  commands.add_lists();
  commands.add_views();
  commands.add_reply();
  commands.add_changes();
  commands.add_repair();
}

void add_flow_commands(Command app) {
  auto& chosen = app.flags<SagaOptions>();
  const std::string merge_example = "  postrider flow merge orders.json stock.json\n";
  auto flow = app.command("flow", "Check and draw the event flow between services", merge_example);
  auto manifest =
      flow.command("export", "Print a service's manifest for sagas that are defined in TOML",
                   "  postrider flow export orders --file sagas.toml > orders.json\n");
  manifest.runs(run_flow);
  manifest.option("service", "NAME", chosen.service, "Name of the service that runs the sagas")
      .required();
  manifest.option("--file", "FILE", chosen.file, "TOML file that defines the sagas").required();
  auto merge = flow.command(
      "merge", "Find unmatched events and cycles; exit with 1 if there are any", merge_example);
  merge.runs(run_flow);
  auto graph = flow.command("graph", "Draw the event flow of all services as a diagram",
                            "  postrider flow graph orders.json stock.json --format dot\n");
  graph.runs(run_flow);
  add_format_choice(merge, chosen.format, {"table", "json"});
  add_format_choice(graph, chosen.format, {"mermaid", "dot"});
  for (auto reader : {merge, graph})
    reader.option("manifests", "FILE", chosen.manifests, "Manifest files, one per service")
        .required();
}

void declare_sagas_commands(Command program) {
  add_saga_commands(program);
  add_flow_commands(program);
}

}  // namespace

Feature sagas_feature() {
  return {.name = "sagas",
          .declare_commands = declare_sagas_commands,
          .read_backlogs = read_saga_backlogs};
}

}  // namespace postrider::cli
