#pragma once
/// \file
/// `relay --loop` in two steps, for a process that hosts it, and for one store or many.

#include <functional>
#include <variant>

#include "daemon/daemon.hpp"
#include "daemon/stop_signals.hpp"
#include "features/relay/commands.hpp"
#include "runtime/assembly/assembled_relay.hpp"

namespace postrider::cli {

/// Runs until `signals` stop it. It may be called once.
using RelayLoop = std::function<ExitCode(Console& console, StopSignals& signals)>;

/// Checks the configuration and the database, and opens the listeners. On failure it says why and
/// returns the exit code. Ownership: the loop borrows `options`.
[[nodiscard]] std::variant<RelayLoop, ExitCode> prepare_relay_loop(
    const Call<RelayCommandOptions>& options, Console& console);

/// Requires: `daemon` has started, with many stores.
[[nodiscard]] ExitCode relay_many_stores(Daemon& daemon, bool stdout_is_taken, Console& console,
                                         StopSignals& signals);

/// Both loops use these three.
[[nodiscard]] std::optional<ExitCode> open_destinations(const Session& session, bool needs_route,
                                                        bool stdout_is_taken, Console& console,
                                                        runtime::Destinations& destinations);
[[nodiscard]] ExitCode complain_of_no_route(Console& console);
[[nodiscard]] ExitCode log_stop(const LoopReport& report, std::string_view kind, observe::Log& log);

}  // namespace postrider::cli
