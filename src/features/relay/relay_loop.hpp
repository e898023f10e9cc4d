#pragma once
/// \file
/// `relay --loop` in two steps, for a process that hosts it.

#include <functional>
#include <variant>

#include "daemon/stop_signals.hpp"
#include "features/relay/commands.hpp"

namespace postrider::cli {

/// Runs until `signals` stop it. It may be called once.
using RelayLoop = std::function<ExitCode(Console& console, StopSignals& signals)>;

/// Checks the configuration and the database, and opens the listeners. On failure it says why and
/// returns the exit code. Ownership: the loop borrows `options`.
[[nodiscard]] std::variant<RelayLoop, ExitCode> prepare_relay_loop(
    const Call<RelayCommandOptions>& options, Console& console);

}  // namespace postrider::cli
