// `route subscribe`.

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/every_store.hpp"
#include "cli/given_event.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "core/routes/registration.hpp"
#include "features/routes/commands.hpp"
#include "runtime/routes/own_routes.hpp"
#include "runtime/subscribers/registering.hpp"

namespace postrider::cli {

CommandResult run_route_subscribe(const Call<RouteOptions>& options, Console& console) {
  const auto text = POSTRIDER_TRY(payload_of("-"));
  const auto declared = POSTRIDER_TRY(runtime::parse_declarations(text));
  const auto work = [&](const Session& session, Console& own) -> CommandResult {
    const auto registry = POSTRIDER_TRY(
        runtime::register_subscribers(session, declared, core::RegisteredUntil::deployed));
    const auto twins = core::twin_job_routes(registry);
    for (const auto& each : declared.subscribers) {
      if (twins.contains(each.name))
        own.complain(each.name, runtime::twin_text(twins.at(each.name)));
      if (core::is_name_taken(registry, declared.subscribers, each))
        own.complain(each.name, runtime::taken_name_text());
    }
    const auto count = std::ssize(declared.subscribers);
    own.print(text_or_json(options.flags.json,
                           fmt::format("Registered {}.\n", counted(count, "subscriber")),
                           {{"registered", count}}));
    return ExitCode::ok;
  };
  return for_every_store(options.database, {.json = options.flags.json}, console, work);
}

}  // namespace postrider::cli
