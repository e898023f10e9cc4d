#include "features/status/commands.hpp"

#include "cli/command.hpp"
#include "features/status/overview.hpp"
#include "features/status/sampling.hpp"

namespace postrider::cli {
namespace {

using admin::Role;

void add_status(Command app) {
  auto& chosen = app.flags<StatusOptions>();
  auto status = app.command("status", "Show the backlog and the state of routes, queues and relays",
                            "  postrider status\n"
                            "  postrider status --format json | jq .events.unrouted\n");
  status.runs(run_status).get("/api/v1/status", Role::view, {"exact", "estimate"}).without_store();
  const auto exact =
      status.flag("--exact", chosen.exact, "Count all finished work [default for JSON]");
  status
      .flag("--estimate", chosen.estimate,
            "Estimate old finished work, which is faster in large tables")
      .excludes(exact);
  status.add_format(chosen.json);
  status.add_database();
}

void add_check(Command app) {
  auto check = app.command("check", "Check the status against thresholds, for monitoring",
                           "  postrider check\n"
                           "  postrider check --max-unrouted-age 30s --max-failed 10\n\n"
                           "The exit code is 1 if a threshold is exceeded, and otherwise 0.\n"
                           "The keys of [alerts] change the defaults, also for the dashboard and\n"
                           "the alerts. Work without a relay or a worker may wait for 1m, or for\n"
                           "a longer --max-due-age or --max-unrouted-age if you give one.");
  check.runs(run_check)
      .get("/api/v1/check", Role::view,
           {"max_unrouted_age", "max_due_age", "max_failed", "max_overdue", "allow_paused",
            "max_down_age", "max_stuck_sagas", "max_lock_wait", "allow_read_only",
            "allow_other_tables", "max_blocked_age"})
      .without_store();
  auto& chosen = app.flags<CheckOptions>();
  check.option("--max-unrouted-age", "DURATION", chosen.max_unrouted_age,
               "Maximum age of the oldest unrouted event [default: 5m]");
  check.option("--max-due-age", "DURATION", chosen.max_due_age,
               "Maximum age of the oldest delivery that is due [default: 15m]");
  check.option("--max-blocked-age", "DURATION", chosen.max_blocked_age,
               "Maximum wait behind a failed job of the same key [default: as --max-due-age]");
  check.number("--max-failed", chosen.max_failed, {0, most_count},
               "Maximum number of dead letters [default: 0]");
  check.number("--max-overdue", chosen.max_overdue, {0, most_count},
               "Maximum number of deliveries whose result is overdue [default: 0]");
  check.option("--max-down-age", "DURATION", chosen.max_down_age,
               "Maximum time that a route may be down or failing [default: 0s]");
  check.number("--max-stuck-sagas", chosen.max_stuck_sagas, {0, most_count},
               "Maximum number of stuck sagas [default: 0]");
  check.option("--max-lock-wait", "DURATION", chosen.max_lock_wait,
               "Maximum wait of a writer for an aggregate's lock [default: 30s]");
  check.flag("--allow-paused", chosen.allow_paused,
             "Do not fail because a route or schedule is paused");
  check.flag("--allow-read-only", chosen.allow_read_only,
             "Do not fail because one of [stores] is read-only");
  check.flag("--allow-other-tables", chosen.allow_other_tables,
             "Do not fail because work waits in tables outside [stores]");
  check.add_format(chosen.json);
  check.add_database();
}

void add_doctor(Command app) {
  auto doctor = app.command(
      "doctor", "Diagnose problems with the database and the configuration",
      "  postrider doctor\n"
      "  postrider doctor --as writer --store postgresql://app@localhost/app\n"
      "  postrider doctor --deep --strict --format json\n\n"
      "This command changes nothing. It exits with 1 if it finds an error, and otherwise with 0.");
  doctor.runs(run_doctor).get("/api/v1/doctor", Role::administer, {"as"}).without_store();
  auto& chosen = app.flags<DoctorOptions>();
  doctor.choice("--as", "relay|worker|writer|reader", chosen.as,
                "Check the privileges that this kind of process needs [default: relay]");
  doctor.flag("--deep", chosen.deep,
              "Also scan whole tables, which may take minutes, and test every route");
  doctor.flag("--grants", chosen.grants,
              "Only check that the database roles have the right privileges");
  doctor.flag("--strict", chosen.strict, "Treat warnings as errors");
  doctor.add_format(chosen.json);
  doctor.add_database();
}

void add_top(Command app) {
  auto& chosen = app.flags<TopOptions>();
  auto top = app.command("top", "Show lag, throughput and status live, until you press Ctrl-C",
                         "  postrider top\n"
                         "  POSTRIDER_METRICS_SAMPLE_INTERVAL=1s postrider top --iterations 10\n");
  top.runs(run_top);
  top.number("--iterations", chosen.iterations, {1, INT64_MAX}, "Exit after this many updates");
  top.add_database();
}

void add_serve(Command app) {
  auto& chosen = app.flags<ServeOptions>();
  auto serve =
      app.command("serve", "Serve the dashboard, admin API and metrics without running a relay",
                  "  postrider serve\n"
                  "  postrider serve --listen 127.0.0.1:8080\n\n"
                  "Without admin.tokens, it serves only health checks and metrics.\n");
  serve.runs(run_serve);
  serve.option("--listen", "ADDRESS:PORT", chosen.listen,
               "Address to listen on [default: 127.0.0.1:7678]");
  serve.add_database();
}

void add_dashboard(Command app) {
  auto& chosen = app.flags<ServeOptions>();
  auto dashboard = app.command(
      "dashboard", "Serve the dashboard on this machine, and print a link that signs you in",
      "  postrider dashboard --store sqlite:app.db\n"
      "  postrider dashboard --listen 127.0.0.1:8080\n\n"
      "The link has an operator's token, which ends with this process. No other token is\n"
      "accepted. For a team or for metrics, use `postrider serve`.");
  dashboard.runs(run_dashboard);
  dashboard.option("--listen", "ADDRESS:PORT", chosen.listen,
                   "Loopback address to listen on [default: 127.0.0.1 and a free port]");
  dashboard.add_database();
}

void add_queue_history(Command queue) {
  auto& chosen = queue.flags<QueueHistoryOptions>();
  auto history = queue.command("history", "Count completed and failed jobs over time",
                               "  postrider queue history\n"
                               "  postrider queue history --queue mail --window 24h\n\n"
                               "This command reads all stored jobs.");
  history.runs(run_queue_history).get("/api/v1/queues/history", Role::view, {"queue", "window"});
  history.option("--queue", "QUEUE", chosen.queue, "Only the jobs of this queue");
  history.option("--window", "DURATION", chosen.window,
                 "How far to look back, from 1m to 30d, in 60 intervals [default: 1h]");
  history.add_format(chosen.json);
  history.add_database();
}

// The endpoints that no command stands behind.
void add_documents(Command app) {
  using Kind = Endpoint::Kind;
  const auto add = [&](const char* path, Kind kind, const char* summary,
                       Endpoint::Document document) {
    app.add_endpoint({.method = "GET",
                      .path = path,
                      .role = Role::view,
                      .kind = kind,
                      .summary = summary,
                      .document = document,
                      .needs_store = kind == Kind::document});
  };
  add("/metrics", Kind::metrics, "Metrics for Prometheus", nullptr);
  add("/api/v1/openapi.json", Kind::openapi, "This document", nullptr);
  add("/api/v1/overview", Kind::stream,
      "Show the last sampled status with its history and open circuits, once or as a stream",
      overview_json);
  add("/api/v1/history", Kind::document, "Show the sampled history of each route",
      route_history_json);
}

void declare_status_commands(Command program) {
  add_status(program);
  add_check(program);
  add_doctor(program);
  add_top(program);
  add_dashboard(program);
  add_serve(program);
  add_queue_history(program.find("queue"));
  add_documents(program);
}

}  // namespace

Feature status_feature() {
  return {.name = "status",
          .declare_commands = declare_status_commands,
          .add_to_sample = sample_problems};
}

}  // namespace postrider::cli
