#pragma once
/// \file
/// The steps of `App::run` and `App::migrate` that one store and many have in common. All of them
/// may throw an `Exception`.

#include <cstddef>
#include <stop_token>
#include <string>
#include <vector>
#include "application/watchdog.hpp"
#include "runtime/assembly/runtime.hpp"

namespace postrider::app_parts {

[[nodiscard]] runtime::Session session_with_routes(const State& state);
void warn_of_subscriptions(const State& state, const std::vector<std::string>& unhandled,
                           observe::Log& log);
void add_app_relay(State& state, const runtime::Session& session, runtime::Runtime& work);
/// Call it after the worker and the relay have been added.
void add_app_subscribers(State& state, runtime::Runtime& work);
/// Returns them as a handler's `hello` has them.
[[nodiscard]] std::string declared_schedules(const State& state);
/// Ownership: the runner borrows `state`, and the factory borrows `watchdog`.
[[nodiscard]] JobRunnerFactory app_runner(State& state, Watchdog& watchdog,
                                          const WorkerOptions& options,
                                          std::size_t max_transactions);
/// Makes one attempt.
[[nodiscard]] Result<void> migrate_store(const State& state, observe::Log& log);

/// Requires for these two: `all.stores` is set.
void run_stores(State& all);
void migrate_stores(State& all, observe::Log& log, const std::stop_token& stop);

}  // namespace postrider::app_parts
