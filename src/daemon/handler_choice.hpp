#pragma once
/// \file
/// Turns `--exec`, `--http` and `--stdio` into a runner, for `worker` and for `receive`.

#include <vector>

#include "cli/session.hpp"
#include "daemon/attempt_socket.hpp"
#include "daemon/handler_options.hpp"
#include "daemon/stop_signals.hpp"
#include "observe/log.hpp"
#include "registry/runners.hpp"

namespace postrider::cli {

/// The configuration keys that the flags for the handler and for the log set.
[[nodiscard]] std::vector<config::Override> handler_overrides(const HandlerOptions& options);

/// The caller sets the number of slots. Ownership: the result borrows `log` and `signals`.
[[nodiscard]] Result<registry::RunnerChoice> choose_handler(const HandlerOptions& command,
                                                            const Session& session,
                                                            const AttemptServer& attempts,
                                                            observe::Log& log,
                                                            StopSignals& signals);

}  // namespace postrider::cli
