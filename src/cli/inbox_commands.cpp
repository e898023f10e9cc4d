// The commands of the inbox with their options.

#include <CLI/CLI.hpp>

#include <postrider/inbox_operations.hpp>

#include "cli/command_parts.hpp"

namespace postrider::cli {
namespace {

void add_filter(CLI::App& list, InboxOptions& chosen) {
  list.add_option("--consumer", chosen.consumer, "Only those of this consumer")->type_name("NAME");
  list.add_option("--status", chosen.status, "Only pending ones, or only failed ones")
      ->type_name("STATUS")
      ->check(one_of({"pending", "failed"}));
  add_time_window(list, chosen.since, chosen.until, "Received");
  list.add_option("--after", chosen.after, "Only those after this id")->type_name("ID");
  list.add_option("--limit", chosen.limit, "At most so many: 1 to 10000, by default 50")
      ->type_name("N")
      ->check(between(1, InboxFilter::most_limit));
}

void add_receive(CLI::App& app, Options& options) {
  auto* receive = command(
      app, "receive", "Pass messages from a broker or webhooks to a handler, without duplicates",
      "  postrider receive --from amqp://rabbit --from-queue orders --consumer billing \\\n"
      "    --stdio node billing.js\n"
      "  postrider receive --from kafka://kafka:9092 --from-queue orders --consumer search \\\n"
      "    --http http://127.0.0.1:8080/events\n"
      "  postrider receive --listen 127.0.0.1:8090 --consumer crm --exec ./handle\n"
      "  postrider receive --from nats://nats --from-queue replies --consumer orders \\\n"
      "    --sagas sagas.toml\n\n"
      "A message is acknowledged once it is handled or stored for a retry. Messages of one\n"
      "aggregate are handled in order. `postrider inbox` shows retries and dead letters.\n"
      "--exec and --stdio take the rest of the command line. Secrets belong in [receive], or in\n"
      "POSTRIDER_RECEIVE_FROM and POSTRIDER_RECEIVE_WEBHOOK_SECRETS.");
  auto& chosen = options.receive;
  const auto add = [&](const char* name, std::string& value, const char* type,
                       const char* purpose) {
    receive->add_option(name, value, purpose)->type_name(type);
  };
  add("--from", chosen.from, "URL", "The broker");
  add("--from-queue", chosen.from_queue, "NAME", "Its queue, topic or stream");
  add("--group", chosen.group, "NAME", "The Kafka or Redis group, or NATS consumer [--consumer]");
  add("--listen", chosen.listen, "ADDRESS:PORT", "Receive signed webhooks instead");
  add("--consumer", chosen.consumer, "NAME", "The name under which receipts are stored");
  add("--source", chosen.source, "NAME", "The sender, within which ids are unique [default]");
  receive->add_option("--concurrency", chosen.concurrency, "Messages at once, 1 to 64 [8]")
      ->type_name("N")
      ->check(between(1, 64));
  add("--timeout", chosen.timeout, "DURATION", "Timeout of one attempt [10m]");
  add("--retry-delays", chosen.retry_delays, "LIST", "Delays, or none [1s,5s,30s,2m,10m]");
  add("--sagas", chosen.sagas, "FILE", "Feed the messages to the sagas that this file declares");
  add_handler_options(*receive, options.worker);
  add_database(*receive, options.database);
}

}  // namespace

void add_inbox_commands(CLI::App& app, Options& options) {
  add_receive(app, options);
  auto* inbox = command(app, "inbox", "See, retry and discard what receivers have stored",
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
  show->add_option("id", chosen.id, "As `inbox list` shows it")->type_name("ID")->required();
  show->add_flag("--payload", chosen.payload, "Show its payload, too");
  for (auto* change :
       {add("retry", "Make messages due now, with all their attempts", "17 18"),
        add("discard", "Delete dead letters for good, and let their aggregates go on",
            "17 --reason 'a test order'")}) {
    change->add_option("ids", chosen.ids, "As `inbox list` shows them")
        ->type_name("ID")
        ->required();
    add_operator(*change, chosen.reason, chosen.operator_name);
  }
}

}  // namespace postrider::cli
