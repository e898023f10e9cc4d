// `route subscribe`.

#include <fmt/format.h>

#include "cli/every_store.hpp"
#include "cli/given_event.hpp"
#include "cli/table.hpp"
#include "features/routes/commands.hpp"
#include "runtime/subscribers/registering.hpp"

namespace postrider::cli {

ExitCode run_route_subscribe(const Call<RouteOptions>& options, Console& console) {
  const auto text = payload_of("-");
  if (!text) return console.fail("route subscribe", text.error());
  const auto declared = runtime::parse_declarations(*text);
  if (!declared) return console.fail("route subscribe", declared.error());
  return for_every_store(options.database, {}, console, [&](const Session& session, Console& own) {
    if (const auto done = runtime::register_subscribers(session, *declared); !done)
      return own.fail("route subscribe", done.error());
    own.print(
        fmt::format("Registered {}.\n", counted(std::ssize(declared->subscribers), "subscriber")));
    return ExitCode::ok;
  });
}

}  // namespace postrider::cli
