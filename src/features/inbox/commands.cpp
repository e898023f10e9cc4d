#include "features/inbox/commands.hpp"

#include "cli/command.hpp"
#include "features/inbox/inbox_backlog.hpp"
#include "registry/registry.hpp"

namespace postrider::cli {
namespace {

using admin::Role;

void add_message_filter(Command command, InboxOptions& chosen) {
  command.option("--consumer", "NAME", chosen.consumer, "Filter by consumer");
  command.option("--queue", "NAME", chosen.queue, "Filter by queue, as shown by `inbox status`");
  command.add_type_filter(chosen.type);
  command.option("--code", "CODE", chosen.code, "Filter by failure code");
  command.add_time_window(chosen.since, chosen.until, "Received");
}

void add_selection(Command change, InboxOptions& chosen) {
  change.option("ids", "ID", chosen.ids, "Message ids, as shown by `inbox list`");
  add_message_filter(change, chosen);
  change.number("--limit", chosen.change_limit, {1, most_count},
                "Maximum number of dead letters, oldest first [default: no limit]");
  change.flag("--all", chosen.all, "Select all dead letters; required if no id or filter is given");
  change.flag("--dry-run", chosen.dry_run,
              "Show the first matches and the total, and change nothing");
  change.flag("--yes", chosen.yes, "Do not ask for confirmation");
  change.add_operator(chosen.reason, chosen.operator_name);
  change.refuses([&chosen] {
    const bool searches = chosen.all || chosen.has_filter();
    if (chosen.ids.empty()) return searches ? "" : "give message ids, a filter, or --all";
    return searches || chosen.change_limit ? "give either message ids or filters, but not both"
                                           : "";
  });
}

void add_filter(Command list, InboxOptions& chosen) {
  add_message_filter(list, chosen);
  list.option("--status", "STATUS", chosen.status, "Filter by status: pending or failed")
      .one_of({"pending", "failed"});
  list.option("--after", "ID", chosen.after,
              "Continue after this position, which the previous page printed");
  list.number("--limit", chosen.limit, {1, InboxFilter::most_limit},
              "Maximum number of messages, up to 10000 [default: 50]");
}

void add_receive(Command app) {
  auto receive = app.command(
      "receive", "Deduplicate broker messages or webhooks and pass them to a handler",
      "  postrider receive --from amqp://rabbit --from-queue orders --consumer billing \\\n"
      "    --stdio node billing.js\n"
      "  postrider receive --from kafka://kafka:9092 --from-queue orders --consumer search \\\n"
      "    --http http://127.0.0.1:8080/events\n"
      "  postrider receive --listen 127.0.0.1:8090 --consumer crm --exec ./handle\n"
      "  postrider receive --from nats://nats --from-queue replies --consumer orders \\\n"
      "    --sagas sagas.toml\n\n"
      "A message is acknowledged once it is handled or stored for a retry. Messages of one\n"
      "aggregate are handled in order. `postrider inbox` shows retries and dead letters.\n"
      "--exec or --stdio must come last, because everything after it is the handler's command.\n"
      "Put secrets in the [receive] section of the configuration, or in POSTRIDER_RECEIVE_FROM\n"
      "and POSTRIDER_RECEIVE_WEBHOOK_SECRETS.");
  receive.runs(run_receive);
  auto& chosen = app.flags<ReceiveCommandOptions>();
  const auto add = [&](const char* name, std::string& value, const char* type,
                       const char* purpose) { receive.option(name, type, value, purpose); };
  add("--from", chosen.from, "URL", "URL of the broker to receive from");
  add("--from-queue", chosen.from_queue, "NAME", "Queue, topic or stream to receive from");
  add("--group", chosen.group, "NAME",
      "Kafka or Redis consumer group, or NATS consumer [default: the value of --consumer]");
  add("--listen", chosen.listen, "ADDRESS:PORT",
      "Receive signed webhooks on this address instead of using a broker");
  add("--consumer", chosen.consumer, "NAME",
      "Consumer name under which receipts and dead letters are stored");
  add("--renamed-from", chosen.renamed_from, "NAME",
      "First name of a renamed consumer, under which its receipts stay");
  add("--source", chosen.source, "NAME",
      "Name of the sender, within which message ids must be unique [default: default]");
  receive.number("--concurrency", chosen.concurrency, {1, 64},
                 "Maximum number of concurrent messages, 1 to 64 [default: 8]");
  receive.number("--prefetch", chosen.prefetch, {1, 10'000},
                 "Maximum number of unacknowledged messages, 1 to 10000 [default: 256]");
  add("--id-from", chosen.id_from, "LIST",
      "Where a message has its id: header:NAME, json:POINTER, property:NAME, key or position");
  add("--type-from", chosen.type_from, "LIST", "Where it has its type: as for --id-from, or topic");
  add("--key-from", chosen.key_from, "LIST",
      "Where it has the key that orders it: as for --id-from, topic or none");
  add("--share-transactions", chosen.share_transactions, "LIST",
      "Types of messages that a client's inbox may commit together, or * for all");
  add("--timeout", chosen.timeout, "DURATION", "Timeout of one attempt [default: 10m]");
  add("--retry-delays", chosen.retry_delays, "LIST",
      "Delay before each retry, or none [default: 1s,5s,30s,2m,10m,30m, then 1h for a day]");
  add("--sagas", chosen.sagas, "FILE",
      "Pass the messages to the sagas that this TOML file defines");
  add_handler_options(receive, chosen);
  receive.refuses([&chosen] {
    return handler_count(chosen) + int{!chosen.sagas.empty()} == 1
               ? find_handler_fault(chosen)
               : "receive needs --exec CMD, --http URL, --stdio CMD or --sagas FILE, and only one "
                 "of them";
  });
  receive.add_database();
}

void add_inbox_commands(Command app) {
  auto inbox =
      app.command("inbox", "List, retry and discard the messages that receivers have stored",
                  "  postrider inbox status\n"
                  "  postrider inbox list --status failed\n"
                  "  postrider inbox retry 17 --reason 'the handler is fixed'\n");
  auto& chosen = app.flags<InboxOptions>();
  const auto add = [&](const std::string& name, const std::string& purpose,
                       const std::string& arguments) {
    auto made = inbox.command(name, purpose, "  postrider inbox " + name + " " + arguments + "\n");
    made.add_format(chosen.json);
    made.add_database();
    return made;
  };
  add("status", "Count stored messages, and show the running receivers", "--format json")
      .runs(run_inbox_status)
      .get("/api/v1/inbox/status", Role::view);
  auto list = add("list", "List stored messages, oldest first", "--status failed");
  list.runs(run_inbox_list)
      .get("/api/v1/inbox", Role::view,
           {"consumer", "status", "queue", "type", "code", "since", "until", "after", "limit"});
  add_filter(list, chosen);
  auto show = add("show", "Show one stored message", "17 --payload");
  show.runs(run_inbox_show).get("/api/v1/inbox/{id}", Role::view);
  show.option("id", "ID", chosen.id, "The message's id, as shown by `inbox list`").required();
  show.flag("--payload", chosen.payload, "Include the payload");
  auto errors = add("errors", "Print a message's latest error, which may be confidential", "17");
  errors.runs(run_inbox_errors).post("/api/v1/inbox/{id}/errors", Role::operate);
  errors.option("id", "ID", chosen.id, "The message's id, as shown by `inbox list`").required();
  const Command::Parameters selection{"ids",   "reason", "consumer", "queue", "type",    "code",
                                      "since", "until",  "limit",    "all",   "dry_run", "yes"};
  auto retry = add("retry", "Retry messages now, with a new set of attempts",
                   "17 18\n  postrider inbox retry --consumer billing --code timed_out --dry-run");
  retry.runs(run_inbox_retry).post("/api/v1/inbox/retry", Role::operate, selection);
  add_selection(retry, chosen);
  auto discard = add("discard", "Delete dead letters permanently and unblock their aggregates",
                     "17 --reason 'a test order'");
  discard.runs(run_inbox_discard).post("/api/v1/inbox/discard", Role::operate, selection);
  add_selection(discard, chosen);
}

void declare_inbox_commands(Command program) {
  add_receive(program);
  add_inbox_commands(program);
}

}  // namespace

Feature inbox_feature() {
  return {.name = "inbox",
          .declare_commands = declare_inbox_commands,
          .read_backlogs = read_inbox_backlogs};
}

}  // namespace postrider::cli
