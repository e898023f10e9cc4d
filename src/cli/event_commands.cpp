// The commands `events` and `deliveries`, with their options.

#include <CLI/CLI.hpp>

#include <postrider/listing.hpp>

#include "cli/command_parts.hpp"

namespace postrider::cli {
namespace {

constexpr auto max_page_size = static_cast<std::int64_t>(most_listed);

void add_event_filters(CLI::App& events, EventsOptions& chosen) {
  events
      .add_option("--search", chosen.search,
                  "Search for an id, sequence number, aggregate, type or header value")
      ->type_name("TEXT");
  events.add_option("--id", chosen.id, "Filter by event id")->type_name("UUID");
  events.add_option("--seq", chosen.seq, "Filter by sequence number")
      ->type_name("SEQ")
      ->check(between(1, INT64_MAX));
  events.add_option("--type", chosen.type, "Filter by event type")->type_name("TYPE");
  events.add_option("--aggregate", chosen.aggregate, "Filter by aggregate")->type_name("TYPE/ID");
  events.add_option("--header", chosen.header, "Filter by header value")->type_name("NAME=VALUE");
  events.add_option("--state", chosen.state, "Filter by state")
      ->type_name("unrouted|routed|held")
      ->check(one_of({"unrouted", "routed", "held"}));
  add_time_window(events, chosen.since, chosen.until, "Written");
  events
      .add_option("--after", chosen.after,
                  "Continue after this position, which the previous page printed")
      ->type_name("SEQ")
      ->check(between(0, INT64_MAX));
  events.add_option("--above", chosen.above, "Show only events with a higher sequence number")
      ->type_name("SEQ")
      ->check(between(0, INT64_MAX));
}

void add_events_command(CLI::App& app, Options& options) {
  auto* events =
      command(app, "events", "Search and follow events, newest first, without their payloads",
              "  postrider events --aggregate order/1 --since 1d\n"
              "  postrider events --header correlation-id=7f3a91\n"
              "  postrider events --follow --type order.placed\n"
              "  postrider events --state unrouted --limit 1000 --format json\n"
              "  postrider events show 01890a5d-ac96-774b-bcce-b302099a8057\n");
  events->require_subcommand(0, 1);
  auto& chosen = options.events;
  add_event_filters(*events, chosen);
  events->add_option("--limit", chosen.limit, "Page size, up to 10000 [default: 100]")
      ->type_name("N")
      ->check(between(1, max_page_size));
  events->add_option("--scan-timeout", chosen.scan_timeout, "Stop a long search after this time")
      ->type_name("DURATION");
  events
      ->add_flag("--follow", chosen.follow,
                 "Print the latest matches, then each new one as it is written")
      ->excludes("--after", "--until");
  add_format(*events, chosen.json);
  add_database(*events, options.database);

  auto* show =
      command(*events, "show", "Show an event, its state on each route and why it is waiting",
              "  postrider events show 01890a5d-ac96-774b-bcce-b302099a8057\n"
              "  postrider events show 48213 --payload\n");
  show->add_option("id", chosen.id, "The event's id or sequence number")
      ->type_name("ID")
      ->required();
  show->add_flag("--payload", chosen.payload,
                 "Include the payload, which may be confidential; binary data is shown as base64");
  add_format(*show, chosen.json);
  add_database(*show, options.database);

  auto* index =
      command(*events, "index", "Print the SQL for an optional index that speeds up --aggregate",
              "  postrider events index | psql \"$DATABASE_URL\"\n"
              "  postrider events index | sqlite3 app.db\n");
  add_format(*index, chosen.json);
  add_database(*index, options.database);
}

void add_delivery_change(CLI::App& deliveries, const std::string& name, const std::string& purpose,
                         Options& options) {
  auto* change =
      command(deliveries, name, purpose,
              "  postrider deliveries " + name + " 0190a1b2-c3d4-7e5f-8a9b-0c1d2e3f4a5b\n");
  auto& chosen = options.deliveries;
  change->add_option("id", chosen.id, "The delivery's id")->type_name("ID")->required();
  add_operator(*change, chosen.reason, chosen.operator_name);
  add_database(*change, options.database);
}

void add_deliveries_command(CLI::App& app, Options& options) {
  auto* deliveries =
      command(app, "deliveries", "List unfinished, failed and recorded deliveries",
              "  postrider deliveries --route orders --status pending\n"
              "  postrider deliveries --due --limit 1000 --format json\n"
              "  postrider deliveries --event 01890a5d-ac96-774b-bcce-b302099a8057 --history\n"
              "  postrider deliveries show 0190a1b2-c3d4-7e5f-8a9b-0c1d2e3f4a5b\n");
  deliveries->require_subcommand(0, 1);
  auto& chosen = options.deliveries;
  deliveries->add_option("--route", chosen.route, "Filter by route")->type_name("NAME");
  deliveries
      ->add_option(
          "--status", chosen.status,
          "Filter by status: held, pending, dispatched, completed, failed, discarded or cancelled")
      ->type_name("STATUS")
      ->check(one_of(
          {"held", "pending", "dispatched", "completed", "failed", "discarded", "cancelled"}));
  deliveries->add_option("--event", chosen.event, "Filter by event id")->type_name("UUID");
  deliveries->add_option("--aggregate", chosen.aggregate, "Filter by aggregate")
      ->type_name("TYPE/ID");
  deliveries->add_flag("--due", chosen.due, "Show only pending deliveries that are due");
  deliveries->add_flag("--history", chosen.history,
                       "Include the earlier generations of retried dead letters");
  add_time_window(*deliveries, chosen.since, chosen.until, "Finished, dispatched or due");
  deliveries
      ->add_option("--after", chosen.after,
                   "Continue after this position, which the previous page printed")
      ->type_name("ID");
  deliveries->add_option("--limit", chosen.limit, "Page size, up to 10000 [default: 100]")
      ->type_name("N")
      ->check(between(1, max_page_size));
  add_format(*deliveries, chosen.json);
  add_database(*deliveries, options.database);

  auto* show = command(*deliveries, "show", "Show one delivery and why it is waiting",
                       "  postrider deliveries show 0190a1b2-c3d4-7e5f-8a9b-0c1d2e3f4a5b\n");
  show->add_option("id", chosen.id, "The delivery's id")->type_name("ID")->required();
  add_format(*show, chosen.json);
  add_database(*show, options.database);

  add_delivery_change(*deliveries, "discard", "Discard a pending delivery", options);
  add_delivery_change(*deliveries, "retry",
                      "Retry a pending delivery now instead of after its delay", options);
}

}  // namespace

void add_event_commands(CLI::App& app, Options& options) {
  add_events_command(app, options);
  add_deliveries_command(app, options);
}

}  // namespace postrider::cli
