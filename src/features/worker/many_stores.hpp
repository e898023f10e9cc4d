#pragma once
/// \file
/// `worker` with [stores]: one handler, and one runtime for each store.

#include <memory>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <string_view>

#include "daemon/store_supervisor.hpp"
#include "engine/shared_runner.hpp"
#include "runtime/assembly/runtime.hpp"

namespace postrider::cli {

/// Adds to `runner` and `runtime` what the worker itself does with a store's jobs.
/// Errors: the table of excerpts cannot be used.
[[nodiscard]] Result<void> add_store_duties(JobRunnerFactory& runner, runtime::Runtime& runtime,
                                            const Session& session, observe::Log& log,
                                            bool runs_sagas);

/// A worker reads for its subscribers unless its process has a relay with routes.
[[nodiscard]] inline bool may_read(const Session& session, bool has_relay) {
  return !has_relay || session.settings().routes.empty();
}

/// Thread safety: `declare` and `request_stop` from any thread, and the rest from one.
class WorkerOfStores {
 public:
  /// Ownership: borrows both. With `has_relay`, that relay does the housekeeping.
  WorkerOfStores(const Session& all, Monitor& monitor, bool has_relay);

  /// Takes the `schedules` of the handler's `hello`, which fire in every store.
  void declare(std::string_view schedules);
  /// Call it before `run`.
  void declare_handlers(const runtime::Declarations& declared) { declared_ = declared; }
  /// Starts the handler, and returns how many jobs it runs at once.
  /// Errors: those of the runner and of the declared schedules.
  [[nodiscard]] Result<std::size_t> open(const JobRunnerFactory& runner,
                                         const WorkerOptions& options);
  /// Works until `request_stop`. Errors: only those of the handler, as each store fails alone.
  [[nodiscard]] Result<WorkerReport> run();
  /// A second call ends the grace period of running jobs.
  void request_stop();

 private:
  CliResult<void> serve(const StoreRun& run, Console& console);
  [[nodiscard]] Result<void> work(const StoreRun& run, const Session& session);
  /// The scheduler gets each declaration for as long as the result lives.
  [[nodiscard]] std::shared_ptr<void> follow_declarations(engine::JobScheduler& scheduler);
  void add_to_total(const WorkerReport& report);
  void give_up(const Error& error);

  const Session& all_;
  Monitor& monitor_;
  const bool has_relay_;
  WorkerOptions options_;
  runtime::Declarations declared_;
  std::stop_source stop_;
  std::stop_source end_grace_;
  Mutex mutex_;
  std::string schedules_ POSTRIDER_GUARDED_BY(mutex_);
  std::set<engine::JobScheduler*> schedulers_ POSTRIDER_GUARDED_BY(mutex_);
  WorkerReport total_ POSTRIDER_GUARDED_BY(mutex_);
  std::optional<Error> error_ POSTRIDER_GUARDED_BY(mutex_);
  engine::SharedRunner runner_;
};

}  // namespace postrider::cli
