#pragma once
/// \file
/// The commands that begin with `replay`, and the part of `relay --loop` that sends replays.

#include <thread>

#include "cli/session.hpp"

namespace postrider::observe {
class Log;
}

namespace postrider::cli {

ExitCode run_replay(const Options& options, Console& console);
ExitCode run_replay_list(const Options& options, Console& console);
ExitCode run_replay_show(const Options& options, Console& console);
ExitCode run_replay_cancel(const Options& options, Console& console);
ExitCode run_replay_resume(const Options& options, Console& console);

/// Sends replays until the thread is destroyed. There is no thread if no route can have a replay.
/// Ownership: borrows `log`. Requires: `session` has the secrets of the routes.
[[nodiscard]] std::jthread send_replays(const Session& session, observe::Log& log);

}  // namespace postrider::cli
