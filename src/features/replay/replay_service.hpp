#pragma once
/// \file
/// The part of a relay process that finds replays and sends them, beside the relay itself.

#include <functional>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "features/replay/replay_run.hpp"

namespace postrider::replay {

struct ReplayRoute {
  Route route;
  std::function<std::unique_ptr<Publisher>()> make_publisher;
};

struct ServiceOptions {
  std::string relay_name;
  milliseconds poll_interval{0};
  RunOptions run;
  std::vector<ReplayRoute> routes;
  /// All factories are called from one thread.
  std::function<std::unique_ptr<TableReader>()> make_table_reader;
  std::function<std::unique_ptr<SagaStore>()> make_database;
  /// These are called from several threads: when a run starts, when it ends, and after an error.
  std::function<void(const Replay&)> on_start;
  std::function<void(const Replay&)> on_end;
  std::function<void(const Error&)> on_error;
};

/// Starts a thread that polls for replays and sends up to four at a time, each on a thread of its
/// own. Destroying the thread stops them, stores their progress and releases their leases.
[[nodiscard]] std::jthread start_replay_service(ServiceOptions options);

}  // namespace postrider::replay
