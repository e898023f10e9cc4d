#pragma once
/// \file
/// The commands that begin with `replay`, and the part of `relay --loop` that sends replays.

#include <thread>

#include "cli/session.hpp"

namespace postrider::observe {
class Log;
}

namespace postrider::cli {

/// Sends replays until the thread is destroyed. There is no thread if no route can have a replay.
/// Ownership: borrows `log`. Requires: `session` has the secrets of the routes.
[[nodiscard]] std::jthread send_replays(const Session& session, observe::Log& log);

}  // namespace postrider::cli
