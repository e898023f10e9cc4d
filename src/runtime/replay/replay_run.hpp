#pragma once
/// \file
/// Runs one replay for as long as this process has its lease.

#include <functional>
#include <memory>

#include <postrider/publisher.hpp>
#include <postrider/route.hpp>

#include "core/failure/ordered_sender.hpp"
#include "runtime/replay/archive_file.hpp"
#include "runtime/replay/replay.hpp"
#include "runtime/replay/replayed_route.hpp"
#include "service/service.hpp"
#include "tables/tables.hpp"

namespace postrider::replay {

inline constexpr milliseconds max_renewal_interval{1000};
inline constexpr milliseconds pause_after_giving_up{5000};

struct RunOptions {
  milliseconds lease_time{0};
  milliseconds store_timeout{0};
  ArchiveSource archive;
  /// These are called from the threads of the runs.
  std::function<void(const Replay&)> on_start = {};
  std::function<void(const Replay&)> on_end = {};
  std::function<void(const Replay&, const core::OrderedSender::Decision&)> on_skip = {};
  std::function<void(const Error&)> on_error = {};
};

/// A run has connections of its own, so live events never queue behind replayed ones.
struct RunConnections {
  std::unique_ptr<Database> tables;
  std::unique_ptr<Database> database;
  std::unique_ptr<Publisher> publisher;
};

/// Returns the name of the service that sends this replay.
[[nodiscard]] std::string run_name(const Replay& replay);

/// Returns a service that sends events until the replay ends, is cancelled or paused, or loses its
/// lease. When it is done or stopped, it has stored its progress and released the lease.
///
/// Requires: this relay has just taken the lease. Ownership: borrows `options`.
[[nodiscard]] std::shared_ptr<service::Service> make_run(Replay replay, ReplayedRoute replayed,
                                                         RunConnections connections,
                                                         const RunOptions& options);

}  // namespace postrider::replay
