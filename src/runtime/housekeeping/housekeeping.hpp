#pragma once
/// \file
/// Lets any daemon recover the jobs of crashed workers, fire schedules and apply retention, so that
/// an application with only jobs or only an inbox needs no relay.

#include <atomic>
#include <string>

#include <postrider/observer.hpp>

#include "core/housekeeping/housekeeping_plan.hpp"
#include "observe/health.hpp"
#include "observe/log.hpp"
#include "runtime/session/session.hpp"
#include "service/runner.hpp"

namespace postrider::housekeeping {

/// Corrects what the leases alone say about relays.
using StateCorrection = Result<void> (*)(Tables&, core::HousekeepingState&);

/// Returns the services of a daemon of this kind. A relay with routes does the work in its engine,
/// so it only registers its settings, as does a process with `worker.housekeeping = false`.
///
/// They keep `dead_after` at the value of `longest_dead_after`, for the relay's engine.
/// `health` is for a daemon that makes no other calls of the database by which it could be judged.
/// Ownership: the services borrow all arguments. `observer` is called from several threads.
[[nodiscard]] service::Services services(const runtime::Session& session, core::ProcessKind kind,
                                         observe::Log& log, Observer& observer,
                                         observe::Health* health = nullptr,
                                         std::atomic<milliseconds>* dead_after = nullptr,
                                         StateCorrection correct = nullptr);

/// A single pass or a drain purges nothing. If its configuration states a retention period or an
/// archive, this registers them, so that other processes keep what it asks for.
[[nodiscard]] Result<void> register_single_pass(const runtime::Session& session);

/// Whether one of these services has failed because the process's role is not meant for it. Another
/// process may do that work, and `doctor` reports it if none does.
[[nodiscard]] bool lacks_role(const std::string& service, const Error& error);

}  // namespace postrider::housekeeping
