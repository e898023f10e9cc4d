#pragma once
/// \file
/// Keeps a daemon's work running for each of its [stores]. Each store has a thread that starts it,
/// and starts it again after a failure or a reload, so no store ever waits for another.

#include <functional>
#include <memory>
#include <stop_token>

#include "daemon/daemon.hpp"
#include "service/service.hpp"

namespace postrider::cli {

/// One run of one store.
struct StoreRun {
  const Session& all;  ///< the configuration of all stores
  StoreMonitor& monitor;
  observe::Log& log;
  std::stop_token stop;
};

/// Works until `run.stop`, or complains to the console and returns. Once it works, it clears the
/// monitor's failure. Thread safety: it is called for many stores at once.
using StoreLoop = std::function<void(const StoreRun& run, Console& console)>;

/// Wake the result after a reload of `daemon`, which it borrows.
/// Requires: the daemon has started, with many stores.
[[nodiscard]] std::shared_ptr<service::Service> store_supervisor(Daemon& daemon, StoreLoop work);

/// The background work of a daemon that only shows its stores, whether one or many. It may be null.
[[nodiscard]] std::shared_ptr<service::Service> store_watcher(Daemon& daemon, observe::Log& log);

}  // namespace postrider::cli
