#pragma once
/// \file
/// Moves the rows of adopted tables into the outbox while a relay runs.

#include <thread>

#include "cli/session.hpp"
#include "daemon/stop_signals.hpp"
#include "observe/log.hpp"

namespace postrider::cli {

/// For a single pass or a drain: moves what is unsent now. A table that fails does not keep the
/// others from being moved. Returns the first error.
[[nodiscard]] Result<void> move_adopted_rows(const Session& session, StopSignals& signals,
                                             observe::Log& log);

/// For `relay --loop`: moves rows until the thread is destroyed, and logs errors. It holds a
/// connection only if a table is adopted. Ownership: borrows both.
[[nodiscard]] std::jthread keep_moving_adopted_rows(const Session& session, observe::Log& log);

}  // namespace postrider::cli
