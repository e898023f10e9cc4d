#pragma once
/// \file
/// `relay --loop` in two steps, for a process that hosts it, and for one store or many.

#include <functional>

#include "daemon/daemon.hpp"
#include "daemon/stop_signals.hpp"
#include "features/relay/commands.hpp"
#include "runtime/assembly/assembled_relay.hpp"

namespace postrider::cli {

/// Runs until `signals` stop it. It may be called once.
using RelayLoop = std::function<CommandResult(Console& console, StopSignals& signals)>;

/// Checks the configuration and the database, and opens the listeners.
/// Ownership: the loop borrows `options`.
[[nodiscard]] CliResult<RelayLoop> prepare_relay_loop(const Call<RelayCommandOptions>& options,
                                                      Console& console);

/// Requires: `daemon` has started, with many stores.
[[nodiscard]] CommandResult relay_many_stores(Daemon& daemon, bool stdout_is_taken,
                                              Console& console, StopSignals& signals);

/// Both loops use these three.
[[nodiscard]] CliResult<runtime::Destinations> open_destinations(const Session& session,
                                                                 bool needs_route,
                                                                 bool stdout_is_taken);
[[nodiscard]] Failure no_route_failure();
[[nodiscard]] ExitCode log_stop(const LoopReport& report, std::string_view kind, observe::Log& log);

}  // namespace postrider::cli
