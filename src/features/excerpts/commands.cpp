#include "features/excerpts/commands.hpp"

#include "cli/command.hpp"

namespace postrider::cli {
namespace {

using admin::Role;

void add_excerpts_command(Command events) {
  auto& chosen = events.flags<EventsOptions>();
  auto excerpts = events.command(
      "excerpts", "Show the responses and handler output of an event's failed attempts",
      "  postrider events excerpts 01890a5d-ac96-774b-bcce-b302099a8057\n\n"
      "Routes and workers keep excerpts only with keep_excerpts = true. An excerpt can\n"
      "quote the payload or a secret.");
  excerpts.runs(run_events_excerpts)
      .post("/api/v1/events/{id}/excerpts", Role::operate, {}, run_excerpts_for_api);
  excerpts.option("id", "ID", chosen.id, "The event's id").required();
  excerpts.add_format(chosen.json);
  excerpts.add_database();
}

}  // namespace

Feature excerpts_feature() {
  return {.name = "excerpts", .declare_commands = [](Command program) {
            add_excerpts_command(program.find("events"));
          }};
}

}  // namespace postrider::cli
