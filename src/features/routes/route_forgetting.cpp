// `route forget`.

#include <algorithm>

#include <fmt/format.h>

#include "cli/session.hpp"
#include "cli/table.hpp"
#include "features/routes/commands.hpp"
#include "runtime/routes/route_places.hpp"

namespace postrider::cli {
namespace {

/// Returns whether there was anything to remove. An empty `type` means all.
bool forget_route(StoredRoutes& stored, const std::string& name, const std::string& type) {
  std::size_t removed = 0;
  const auto is_meant = [&](const std::string& each) { return type.empty() || each == type; };
  for (auto& [owner, group] : stored) {
    for (auto& route : group.routes) {
      if (route.name == name) removed += std::erase_if(route.events, is_meant);
    }
    std::erase_if(group.routes, [](const Route& route) { return route.events.empty(); });
  }
  return removed > 0;
}

/// The holder of the route's lease would store it again, but only after the reader had passed over
/// some events. A reader that has the route itself loses only what is discarded.
Result<bool> is_in_use(Tables& tables, const StoredRoutes& stored, const RouteOptions& flags) {
  const auto leased = POSTRIDER_TRY(tables.values<std::string>("places_leased"));
  if (std::ranges::count(leased, flags.name) > 0) return true;
  if (!flags.discard || !is_stored_route(stored, flags.name)) return false;
  if (!POSTRIDER_TRY(runtime::is_owed_events(tables, flags.name))) return false;
  return runtime::may_have_process(tables, flags.name);
}

Error route_in_use(const std::string& name) {
  return Error{ErrorCode::busy, Disposition::reject,
               fmt::format("a running process still has the route \"{}\". Remove it from that "
                           "process's configuration, or stop the process, and try again.",
                           harmless(name)),
               "cli", ""};
}

}  // namespace

ExitCode run_route_forget(const Call<RouteOptions>& options, Console& console) {
  const auto& flags = options.flags;
  const auto& type = flags.event.type;
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const auto subject = fmt::format(
      "{}route \"{}\"", type.empty() ? "" : fmt::format("type \"{}\" of ", harmless(type)),
      harmless(flags.name));
  const Operator who{operator_name(flags.operator_name), flags.reason};
  std::int64_t discarded = 0;
  const auto changed = transact(session, [&](Tables& tables) {
    return runtime::change_stored_routes(tables, [&](auto& stored) -> Result<void> {
      if (type.empty()) {
        if (POSTRIDER_TRY(is_in_use(tables, stored, flags))) return route_in_use(flags.name);
        POSTRIDER_TRY(tables.execute("absences_delete", {{":route", flags.name}}));
        if (flags.discard)
          discarded = POSTRIDER_TRY(runtime::discard_owed(tables, flags.name, who));
      }
      if (!forget_route(stored, flags.name, type) && discarded == 0)
        return Error{ErrorCode::invalid_argument, Disposition::reject,
                     subject + " is not stored. `postrider route list` shows what is.", "cli", ""};
      return tables.audit(who, "route_forget", flags.name, type);
    });
  });
  if (!changed) return console.fail("route forget", changed.error());
  console.print(flags.discard
                    ? fmt::format("Forgot {}, and discarded {} that it was owed. Its jobs, retries "
                                  "and dead letters remain.\n",
                                  subject, counted(discarded, "event"))
                    : fmt::format("Forgot {}. Its waiting jobs and deliveries remain.\n", subject));
  return ExitCode::ok;
}

}  // namespace postrider::cli
