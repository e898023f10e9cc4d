#include "features/routes/commands.hpp"

#include "cli/command.hpp"

namespace postrider::cli {
namespace {

using admin::Role;

void add_route_test_command(Command route) {
  auto test = route.command(
      "test", "Check destinations, or show which routes an event would take",
      "  postrider route test                  check every destination\n"
      "  postrider route test orders           connect, log in, find the topic\n"
      "  postrider route test orders --send    also send a test event\n"
      "  postrider route test --type order.placed --header region=eu\n\n"
      "Without --send, nothing is sent or created. With an event and without a name, no\n"
      "destination is contacted. The exit code is 1 if a test fails.");
  test.runs(run_route_test)
      .post("/api/v1/events/match", Role::operate, {"type", "aggregate", "header", "event"},
            run_route_match, "Show which routes an event would take")
      .post("/api/v1/routes/{name}/test", Role::operate, {"type", "aggregate", "header", "event"},
            run_route_test, "Connect to the destination of a route and check it, without sending")
      .post("/api/v1/routes/{name}/send-test", Role::administer,
            {"type", "aggregate", "header", "payload", "content_type", "reason"},
            run_route_send_test, "Send a test event to the destination of a route");
  auto& chosen = route.flags<RouteOptions>();
  auto name = test.option("name", "NAME", chosen.name, "The route's name [default: all routes]");
  auto send =
      test.flag("--send", chosen.send, "Send a test event, which consumers will see").needs(name);
  auto type = test.option("--type", "TYPE", chosen.event.type,
                          "Event type [default with --send: postrider.test]");
  test.option("--aggregate", "TYPE/ID", chosen.event.aggregate,
              "Aggregate that the event belongs to")
      .needs(type);
  test.option("--header", "NAME=VALUE", chosen.event.headers, "Event header; may be repeated")
      .repeatable()
      .needs(type);
  test.option(
      "--payload", "TEXT", chosen.event.payload,
      "Payload to send; @FILE reads it from a file, and - from standard input [default: {}]");
  test.option("--content-type", "TYPE", chosen.event.content_type,
              "Media type of the payload [default: application/json]");
  test.option("--event", "ID", chosen.event_id,
              "Use the stored event with this id instead of --type")
      .excludes(type)
      .excludes(send);
  test.option("--timeout", "DURATION", chosen.timeout,
              "Timeout for each destination [default: 10s]");
  test.add_format(chosen.json);
  test.add_operator(chosen.reason, chosen.operator_name);
  test.add_database();
  test.option("--to", "URL", route.database().to,
              "Destination URL to test; no configuration file is needed");
}

void add_route_plan_command(Command route) {
  auto plan = route.command(
      "plan", "Show what deploying this configuration would do to the stored routes",
      "  postrider route plan --config next.toml\n\n"
      "Nothing is changed. The exit code is 1 if a route would be left without a process, or\n"
      "a backlog without a route. It is 78 if a relay would refuse to start.");
  plan.runs(run_route_plan);
  auto& chosen = route.flags<RouteOptions>();
  plan.option("--allow-absent", "NAME", chosen.allowed_absent,
              "A route that another configuration has; may be repeated")
      .repeatable();
  plan.option("--app", "NAME", chosen.app, "The C++ app that this configuration is for");
  plan.add_format(chosen.json);
  plan.add_database();
}

void add_route_subscribe_command(Command route) {
  auto subscribe = route.command(
      "subscribe", "Register subscribers, so that their events wait for their first worker",
      "  postrider route subscribe < subscribers.json\n\n"
      "Standard input has the subscribers as in the frame hello. The clients run this command\n"
      "for you. It only adds subscribers and event types, and can be repeated.");
  subscribe.runs(run_route_subscribe);
  subscribe.add_format(route.flags<RouteOptions>().json);
  subscribe.add_database();
}

void add_route(Command app) {
  auto route = app.command("route", "List, test, pause and resume routes and subscribers",
                           "  postrider route list\n"
                           "  postrider route pause orders --reason 'broker upgrade'\n"
                           "  postrider route resume orders\n");
  auto& chosen = app.flags<RouteOptions>();
  auto list = route.command("list", "List routes and subscribers with their state and health",
                            "  postrider route list --format json\n");
  list.runs(run_route_list).get("/api/v1/routes", Role::view);
  list.add_format(chosen.json);
  list.add_database();
  auto show =
      route.command("show", "Show a subscriber or a route, and the jobs that hold up others",
                    "  postrider route show invoice\n");
  show.runs(run_route_list);
  show.option("name", "NAME", chosen.name, "The name of a route or a subscriber").required();
  show.add_format(chosen.json);
  show.add_database();
  const auto change = [&](const std::string& name, const std::string& purpose) {
    auto made = route.command(name, purpose, "  postrider route " + name + " orders\n");
    made.option("name", "NAME", chosen.name, "The name of a route or a subscriber").required();
    made.add_operator(chosen.reason, chosen.operator_name);
    made.add_format(chosen.json);
    made.add_database();
    return made;
  };
  change("pause", "Pause a route or a subscriber; its events wait until it is resumed")
      .runs(run_route_pause)
      .post("/api/v1/routes/{name}/pause", Role::operate, {"in_advance", "reason"})
      .choice("--in-advance", "route|subscriber", chosen.in_advance,
              "Accept a name that nothing has yet, as that of a route or of a subscriber");
  change("resume", "Resume a paused or stopped route, or a subscriber")
      .runs(run_route_resume)
      .post("/api/v1/routes/{name}/resume", Role::operate, {"reason"});
  auto forget =
      change("forget", "Remove a stored route or subscriber that no process has any more");
  forget.runs(run_route_forget);
  auto type = forget.option("--type", "TYPE", chosen.event.type,
                            "Remove only this event type from the route");
  forget.flag("--discard", chosen.discard, "Also discard the events that the route is still owed")
      .excludes(type);
  forget.flag("--dry-run", chosen.dry_run, "Only say what would happen").excludes(type);
  forget.flag("--yes", chosen.yes, "Do not ask for confirmation");
  add_route_plan_command(route);
  add_route_subscribe_command(route);
  add_route_test_command(route);
}

void add_target(Command app) {
  auto target = app.command("target", "List and reset dead, moved or throttled Telegram chats",
                            "  postrider target list\n"
                            "  postrider target revive telegram:123456 42\n");
  auto& chosen = app.flags<TargetOptions>();
  auto list = target.command("list", "List dead, moved and throttled chats, newest first",
                             "  postrider target list --limit 1000 --format json\n");
  list.runs(run_target_list).get("/api/v1/targets", Role::view, {"limit", "after", "page"});
  list.number("--limit", chosen.limit, {1, 100'000},
              "Maximum number of chats, up to 100000 [default: 100]");
  add_paging(list, chosen.paging);
  list.add_format(chosen.json);
  list.add_database();
  auto revive =
      target.command("revive", "Clear a chat's recorded state so that it receives messages again",
                     "  postrider target revive telegram:123456 42 --reason 'sent /start'\n");
  revive.runs(run_target_revive)
      .post("/api/v1/targets/revive", Role::operate, {"destination", "target", "reason"});
  revive
      .option("destination", "TEXT", chosen.destination,
              "The destination, as shown by `target list`")
      .required();
  revive.option("target", "TEXT", chosen.target, "The chat's id").required();
  revive.add_operator(chosen.reason, chosen.operator_name);
  revive.add_format(chosen.json);
  revive.add_database();
}

void declare_routes_commands(Command program) {
  add_route(program);
  add_target(program);
}

}  // namespace

Feature routes_feature() {
  return {.name = "routes",
          .declare_commands = declare_routes_commands,
          .read_backlogs = read_route_backlogs};
}

}  // namespace postrider::cli
