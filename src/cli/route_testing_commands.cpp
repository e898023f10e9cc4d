// The commands `route test` and `events excerpts`, with their options.

#include <CLI/CLI.hpp>

#include "cli/command_parts.hpp"

namespace postrider::cli {

void add_route_test_command(CLI::App& route, Options& options) {
  auto* test =
      command(route, "test", "Check destinations, or show which routes an event would take",
              "  postrider route test                  check every destination\n"
              "  postrider route test orders           connect, log in, find the topic\n"
              "  postrider route test orders --send    also send a test event\n"
              "  postrider route test --type order.placed --header region=eu\n\n"
              "Without --send, nothing is sent or created. With an event and without a name, no\n"
              "destination is contacted. The exit code is 1 if a test fails.");
  auto& chosen = options.route;
  auto* name = test->add_option("name", chosen.name, "The route's name [default: all routes]")
                   ->type_name("NAME");
  auto* send = test->add_flag("--send", chosen.send, "Send a test event, which consumers will see")
                   ->needs(name);
  auto* type = test->add_option("--type", chosen.event.type,
                                "Event type [default with --send: postrider.test]")
                   ->type_name("TYPE");
  test->add_option("--aggregate", chosen.event.aggregate, "Aggregate that the event belongs to")
      ->type_name("TYPE/ID")
      ->needs(type);
  test->add_option("--header", chosen.event.headers, "Event header; may be repeated")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false)
      ->needs(type);
  test->add_option(
          "--payload", chosen.event.payload,
          "Payload to send; @FILE reads it from a file, and - from standard input [default: {}]")
      ->type_name("TEXT");
  test->add_option("--content-type", chosen.event.content_type,
                   "Media type of the payload [default: application/json]")
      ->type_name("TYPE");
  test->add_option("--event", chosen.event_id,
                   "Use the stored event with this id instead of --type")
      ->type_name("ID")
      ->excludes(type)
      ->excludes(send);
  test->add_option("--timeout", chosen.timeout, "Timeout for each destination [default: 10s]")
      ->type_name("DURATION");
  add_format(*test, chosen.json);
  add_operator(*test, chosen.reason, chosen.operator_name);
  add_database(*test, options.database);
  test->add_option("--to", options.database.to,
                   "Destination URL to test; no configuration file is needed")
      ->type_name("URL");
}

void add_excerpts_command(CLI::App& events, Options& options) {
  auto* excerpts = command(
      events, "excerpts", "Show the responses and handler output of an event's failed attempts",
      "  postrider events excerpts 01890a5d-ac96-774b-bcce-b302099a8057\n\n"
      "Routes and workers keep excerpts only with keep_excerpts = true. An excerpt can\n"
      "quote the payload or a secret.");
  excerpts->add_option("id", options.events.id, "The event's id")->type_name("ID")->required();
  add_format(*excerpts, options.events.json);
  add_database(*excerpts, options.database);
}

}  // namespace postrider::cli
