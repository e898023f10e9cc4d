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
  list.add_option("--after", chosen.after, "Only those after this id")->type_name("ID");
  list.add_option("--limit", chosen.limit, "At most so many: 1 to 10000, by default 50")
      ->type_name("N")
      ->check(between(1, InboxFilter::most_limit));
}

}  // namespace

void add_inbox_commands(CLI::App& app, Options& options) {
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
