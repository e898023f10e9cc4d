#pragma once
/// \file
/// Connects the runtime's supervisor of [stores] with a daemon's monitor and console.

#include <functional>
#include <memory>
#include <stop_token>

#include "daemon/daemon.hpp"
#include "runtime/stores/identity_gate.hpp"
#include "service/service.hpp"

namespace postrider::cli {

/// One run of one store.
struct StoreRun {
  const Session& all;  ///< the configuration of all stores
  StoreMonitor& monitor;
  observe::Log& log;
  runtime::IdentityGate& identities;
  std::stop_token stop;
};

/// Works until `run.stop`, or returns a failure that has a subject. Once it works, it clears the
/// monitor's failure. Thread safety: it is called for many stores at once.
using StoreLoop = std::function<CliResult<void>(const StoreRun& run, Console& console)>;

/// Wake the result after a reload of `daemon`, which it borrows.
/// Requires: the daemon has started, with many stores.
[[nodiscard]] std::shared_ptr<service::Service> store_supervisor(Daemon& daemon, StoreLoop work);
/// The same for a process that does not reload. It borrows `monitor`, which expects stores.
[[nodiscard]] std::shared_ptr<service::Service> store_supervisor(const Session& all,
                                                                 Monitor& monitor, StoreLoop work);

/// The background work of a daemon that only shows its stores, whether one or many. It may be null.
[[nodiscard]] std::shared_ptr<service::Service> store_watcher(Daemon& daemon, observe::Log& log);

}  // namespace postrider::cli
