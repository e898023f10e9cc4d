#pragma once
/// \file
/// Moves the rows of adopted tables into the outbox while a relay runs.

#include <memory>

#include <functional>
#include "observe/log.hpp"
#include "runtime/session/session.hpp"
#include "service/runner.hpp"

namespace postrider::runtime {

/// Waits for a stop for at most the given time, and returns whether one has been requested.
using AwaitStop = std::function<bool(milliseconds)>;

/// For a single pass or a drain: moves what is unsent now. A table that fails does not keep the
/// others from being moved. Returns the first error.
[[nodiscard]] Result<void> move_adopted_rows(const Session& session, const AwaitStop& await_stop,
                                             observe::Log& log);

/// For `relay --loop`: runs a service named `adoption:TABLE` for each table whose rows the relay
/// moves. They share a few connections. Ownership: borrows `session` and `log`.
[[nodiscard]] std::shared_ptr<service::Service> adopted_rows_service(const Session& session,
                                                                     observe::Log& log);

}  // namespace postrider::runtime
