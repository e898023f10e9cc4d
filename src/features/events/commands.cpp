#include "features/events/commands.hpp"

#include <postrider/listing.hpp>

#include "cli/command.hpp"

namespace postrider::cli {
namespace {

using admin::Role;

constexpr auto max_page_size = static_cast<std::int64_t>(most_listed);

void add_event_filters(Command events, EventsOptions& chosen) {
  events.option("--search", "TEXT", chosen.search,
                "Search for an id, sequence number, aggregate, type or header value");
  events.option("--id", "UUID", chosen.id, "Filter by event id");
  events.option("--seq", "SEQ", chosen.seq, "Filter by sequence number").between({1, INT64_MAX});
  events.add_type_filter(chosen.type);
  events.option("--aggregate", "TYPE/ID", chosen.aggregate, "Filter by aggregate");
  events.option("--header", "NAME=VALUE", chosen.header, "Filter by header value");
  events.choice("--state", "unrouted|routed|held", chosen.state, "Filter by state");
  events.flag("--hide-jobs", chosen.hide_jobs, "Leave out enqueued jobs and the events saga.*");
  events.add_time_window(chosen.since, chosen.until, "Written");
  events
      .option("--after", "SEQ", chosen.after,
              "Continue after this position, which the previous page printed")
      .between({0, INT64_MAX});
  events.option("--above", "SEQ", chosen.above, "Show only events with a higher sequence number")
      .between({0, INT64_MAX});
}

Command add_delivery_change(Command deliveries, const std::string& name,
                            const std::string& purpose) {
  auto change = deliveries.command(
      name, purpose, "  postrider deliveries " + name + " 0190a1b2-c3d4-7e5f-8a9b-0c1d2e3f4a5b\n");
  auto& chosen = deliveries.flags<DeliveriesOptions>();
  change.option("id", "ID", chosen.id, "The delivery's id").required();
  change.add_operator(chosen.reason, chosen.operator_name);
  change.add_format(chosen.json);
  change.add_database();
  return change;
}

void add_emit(Command app) {
  auto emit = app.command(
      "emit", "Write events to the outbox",
      "  postrider emit --type order.placed --aggregate order/1 --payload '{\"id\":1}'\n"
      "  postrider emit --type report.made --payload @report.pdf --content-type application/pdf\n"
      "  postrider emit --type order.placed --key orders-api/request-17 --payload '{}'\n"
      "  postrider emit --type reminder.sent --available-at 2026-12-01T08:00:00+01:00\n"
      "  date | postrider emit --type clock.read --payload - --content-type text/plain\n"
      "  postrider emit --jsonl < events.jsonl\n");
  emit.runs(run_emit).post("/api/v1/events/emit", Role::administer,
                           {"type", "aggregate", "aggregate_version", "payload", "content_type",
                            "header", "id", "key", "available_at", "delay"},
                           run_emit_for_api);
  auto& chosen = app.flags<EmitOptions>();
  auto type = emit.option("--type", "TYPE", chosen.type, "Event type, such as order.placed");
  emit.option(
          "--aggregate", "TYPE/ID", chosen.aggregate,
          "Aggregate that the event belongs to; the events of one aggregate are delivered in order")
      .needs(type);
  emit.option("--aggregate-version", "N", chosen.aggregate_version,
              "Version number, which must be unique within the aggregate")
      .needs(type);
  emit.option("--payload", "TEXT", chosen.payload,
              "Payload; @FILE reads it from a file, and - from standard input")
      .needs(type);
  emit.option("--content-type", "TYPE", chosen.content_type,
              "Media type of the payload [default: application/json]")
      .needs(type);
  emit.option("--header", "NAME=VALUE", chosen.headers, "Event header; may be repeated")
      .repeatable()
      .needs(type);
  emit.option("--id", "UUID", chosen.id, "Event id [default: a new UUID]").needs(type);
  emit.option("--key", "SCOPE/KEY", chosen.key,
              "Idempotency key; repeating the command writes no second event")
      .needs(type);
  auto available_at = emit.option("--available-at", "TIME", chosen.available_at,
                                  "Do not deliver the event before this time")
                          .needs(type);
  emit.option("--delay", "DURATION", chosen.delay,
              "Delay the delivery by this long, measured by this machine's clock")
      .needs(type)
      .excludes(available_at);
  auto jsonl = emit.flag("--jsonl", chosen.jsonl,
                         "Read events from standard input, one JSON object per line");
  emit.number("--from-line", chosen.from_line, {1, most_count},
              "With --jsonl, start at this line [default: 1]")
      .needs(jsonl);
  type.excludes(jsonl);
  emit.refuses([&chosen] {
    return !chosen.jsonl && chosen.type.empty() ? "emit needs --type or --jsonl" : "";
  });
  emit.add_format(chosen.json);
  emit.add_database();
}

void add_events_discard(Command events) {
  auto discard = events.command(
      "discard", "Discard held events, which no subscriber and no route matches",
      "  postrider events discard --type order.viewed --dry-run\n"
      "  postrider events discard --type 'cart.*' --yes --reason 'nobody needs them'\n");
  discard.runs(run_events_discard)
      .post("/api/v1/events/discard", Role::operate, {"type", "dry_run", "yes", "reason"});
  auto& chosen = events.flags<HeldEventsOptions>();
  discard
      .option("--type", "TYPE", chosen.types,
              "Event type, or a pattern such as order.*; may be repeated")
      .repeatable();
  discard.flag("--dry-run", chosen.dry_run, "Only count the events");
  discard.flag("--yes", chosen.yes, "Do not ask for confirmation");
  discard.add_operator(chosen.reason, chosen.operator_name);
  discard.add_format(chosen.json);
  discard.add_database();
}

void add_events_command(Command app) {
  auto events =
      app.command("events", "Search and follow events, newest first, without their payloads",
                  "  postrider events --aggregate order/1 --since 1d\n"
                  "  postrider events --header correlation-id=7f3a91\n"
                  "  postrider events --follow --type order.placed\n"
                  "  postrider events --state unrouted --limit 1000 --format json\n"
                  "  postrider events show 01890a5d-ac96-774b-bcce-b302099a8057\n");
  events.runs(run_events)
      .get("/api/v1/events", Role::view,
           {"id", "type", "aggregate", "state", "since", "until", "after", "limit", "search", "seq",
            "header", "above", "scan_timeout", "hide_jobs"});
  auto& chosen = app.flags<EventsOptions>();
  add_event_filters(events, chosen);
  events.number("--limit", chosen.limit, {1, max_page_size},
                "Page size, up to 10000 [default: 100]");
  events.option("--scan-timeout", "DURATION", chosen.scan_timeout,
                "Stop a long search after this time");
  events
      .flag("--follow", chosen.follow,
            "Print the latest matches, then each new one as it is written")
      .excludes({events.find_flag("--after"), events.find_flag("--until")});
  events.add_format(chosen.json);
  events.add_database();

  auto show = events.command("show", "Show an event, its state on each route and why it is waiting",
                             "  postrider events show 01890a5d-ac96-774b-bcce-b302099a8057\n"
                             "  postrider events show 48213 --payload\n");
  show.runs(run_events_show)
      .get("/api/v1/events/{id}", Role::view)
      .post("/api/v1/events/{id}/payload", Role::operate, {}, run_payload_for_api,
            "Show one event with its payload; each call is audited");
  show.option("id", "ID", chosen.id, "The event's id or sequence number").required();
  show.flag("--payload", chosen.payload,
            "Include the payload, which may be confidential; binary data is shown as base64");
  show.add_format(chosen.json);
  show.add_database();

  auto index =
      events.command("index", "Print the SQL for an optional index that speeds up --aggregate",
                     "  postrider events index | psql \"$DATABASE_URL\"\n"
                     "  postrider events index | sqlite3 app.db\n");
  index.runs(run_events_index).get("/api/v1/events/index", Role::view);
  index.add_format(chosen.json);
  index.add_database();
  add_events_discard(events);
}

void add_deliveries_command(Command app) {
  auto deliveries =
      app.command("deliveries", "List unfinished, failed and recorded deliveries",
                  "  postrider deliveries --route orders --status pending\n"
                  "  postrider deliveries --due --limit 1000 --format json\n"
                  "  postrider deliveries --event 01890a5d-ac96-774b-bcce-b302099a8057 --history\n"
                  "  postrider deliveries show 0190a1b2-c3d4-7e5f-8a9b-0c1d2e3f4a5b\n");
  deliveries.runs(run_deliveries)
      .get("/api/v1/deliveries", Role::view,
           {"route", "status", "event", "aggregate", "due", "history", "after", "limit", "since",
            "until", "hide_jobs"});
  auto& chosen = app.flags<DeliveriesOptions>();
  deliveries.option("--route", "NAME", chosen.route, "Filter by route");
  deliveries
      .option(
          "--status", "STATUS", chosen.status,
          "Filter by status: held, pending, dispatched, completed, failed, discarded or cancelled")
      .one_of({"held", "pending", "dispatched", "completed", "failed", "discarded", "cancelled"});
  deliveries.option("--event", "UUID", chosen.event, "Filter by event id");
  deliveries.option("--aggregate", "TYPE/ID", chosen.aggregate, "Filter by aggregate");
  deliveries.flag("--due", chosen.due, "Show only pending deliveries that are due");
  deliveries.flag("--history", chosen.history,
                  "Include the earlier generations of retried dead letters");
  deliveries.flag("--hide-jobs", chosen.hide_jobs, "Leave out jobs and the events saga.*");
  deliveries.add_time_window(chosen.since, chosen.until, "Finished, dispatched or due");
  deliveries.option("--after", "ID", chosen.after,
                    "Continue after this position, which the previous page printed");
  deliveries.number("--limit", chosen.limit, {1, max_page_size},
                    "Page size, up to 10000 [default: 100]");
  deliveries.add_format(chosen.json);
  deliveries.add_database();

  auto show =
      deliveries.command("show", "Show one delivery and why it is waiting",
                         "  postrider deliveries show 0190a1b2-c3d4-7e5f-8a9b-0c1d2e3f4a5b\n");
  show.runs(run_deliveries_show).get("/api/v1/deliveries/{id}", Role::view);
  show.option("id", "ID", chosen.id, "The delivery's id").required();
  show.add_format(chosen.json);
  show.add_database();

  add_delivery_change(deliveries, "discard", "Discard a pending delivery, or a held event")
      .runs(run_deliveries_discard)
      .post("/api/v1/deliveries/{id}/discard", Role::operate, {"reason"});
  add_delivery_change(deliveries, "retry",
                      "Retry a pending delivery now instead of after its delay")
      .runs(run_deliveries_retry)
      .post("/api/v1/deliveries/{id}/retry", Role::operate, {"reason"});
}

void declare_events_commands(Command program) {
  add_emit(program);
  add_events_command(program);
  add_deliveries_command(program);
}

}  // namespace

Feature events_feature() {
  return {.name = "events", .declare_commands = declare_events_commands};
}

}  // namespace postrider::cli
