// The commands of the inbox with their options.

#include <CLI/CLI.hpp>

#include <postrider/inbox_operations.hpp>

#include "cli/command_parts.hpp"

namespace postrider::cli {
namespace {

void add_filter(CLI::App& list, InboxOptions& chosen) {
  list.add_option("--consumer", chosen.consumer, "Filter by consumer")->type_name("NAME");
  list.add_option("--status", chosen.status, "Filter by status: pending or failed")
      ->type_name("STATUS")
      ->check(one_of({"pending", "failed"}));
  add_time_window(list, chosen.since, chosen.until, "Received");
  list.add_option("--after", chosen.after,
                  "Continue after this position, which the previous page printed")
      ->type_name("ID");
  list.add_option("--limit", chosen.limit, "Maximum number of messages, up to 10000 [default: 50]")
      ->type_name("N")
      ->check(between(1, InboxFilter::most_limit));
}

void add_receive(CLI::App& app, Options& options) {
  auto* receive = command(
      app, "receive", "Deduplicate broker messages or webhooks and pass them to a handler",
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
  auto& chosen = options.receive;
  const auto add = [&](const char* name, std::string& value, const char* type,
                       const char* purpose) {
    receive->add_option(name, value, purpose)->type_name(type);
  };
  add("--from", chosen.from, "URL", "URL of the broker to receive from");
  add("--from-queue", chosen.from_queue, "NAME", "Queue, topic or stream to receive from");
  add("--group", chosen.group, "NAME",
      "Kafka or Redis consumer group, or NATS consumer [default: the value of --consumer]");
  add("--listen", chosen.listen, "ADDRESS:PORT",
      "Receive signed webhooks on this address instead of using a broker");
  add("--consumer", chosen.consumer, "NAME",
      "Consumer name under which receipts and dead letters are stored");
  add("--source", chosen.source, "NAME",
      "Name of the sender, within which message ids must be unique [default: default]");
  receive
      ->add_option("--concurrency", chosen.concurrency,
                   "Maximum number of concurrent messages, 1 to 64 [default: 8]")
      ->type_name("N")
      ->check(between(1, 64));
  add("--timeout", chosen.timeout, "DURATION", "Timeout of one attempt [default: 10m]");
  add("--retry-delays", chosen.retry_delays, "LIST",
      "Delay before each retry, or none [default: 1s,5s,30s,2m,10m]");
  add("--sagas", chosen.sagas, "FILE",
      "Pass the messages to the sagas that this TOML file defines");
  add_handler_options(*receive, options.worker);
  add_database(*receive, options.database);
}

}  // namespace

void add_inbox_commands(CLI::App& app, Options& options) {
  add_receive(app, options);
  auto* inbox =
      command(app, "inbox", "List, retry and discard the messages that receivers have stored",
              "  postrider inbox status\n"
              "  postrider inbox list --status failed\n"
              "  postrider inbox retry 17 --reason 'the handler is fixed'\n");
  inbox->require_subcommand(1);
  auto& chosen = options.inbox;
  const auto add = [&](const std::string& name, const std::string& purpose,
                       const std::string& arguments) {
    auto* made =
        command(*inbox, name, purpose, "  postrider inbox " + name + " " + arguments + "\n");
    add_format(*made, chosen.json);
    add_database(*made, options.database);
    return made;
  };
  add("status", "Count pending messages and dead letters by consumer", "--format json");
  add_filter(*add("list", "List stored messages, oldest first", "--status failed"), chosen);
  auto* show = add("show", "Show one stored message", "17 --payload");
  show->add_option("id", chosen.id, "The message's id, as shown by `inbox list`")
      ->type_name("ID")
      ->required();
  show->add_flag("--payload", chosen.payload, "Include the payload");
  for (auto* change :
       {add("retry", "Retry messages now, with a new set of attempts", "17 18"),
        add("discard", "Delete dead letters permanently and unblock their aggregates",
            "17 --reason 'a test order'")}) {
    change->add_option("ids", chosen.ids, "Message ids, as shown by `inbox list`")
        ->type_name("ID")
        ->required();
    add_operator(*change, chosen.reason, chosen.operator_name);
  }
}

}  // namespace postrider::cli
