#pragma once
/// \file
/// Sends one replay for as long as this relay has its lease.

#include <memory>
#include <stop_token>

#include <postrider/publisher.hpp>
#include <postrider/route.hpp>
#include <postrider/saga/store.hpp>
#include <postrider/table_reader.hpp>

#include "features/replay/archive_file.hpp"
#include "features/replay/replay.hpp"

namespace postrider::replay {

struct RunOptions {
  milliseconds lease_time{0};
  milliseconds store_timeout{0};
  ArchiveSource archive;
};

/// A run has connections of its own, so live events never queue behind replayed ones.
struct RunConnections {
  std::unique_ptr<TableReader> tables;
  std::unique_ptr<SagaStore> database;
  std::unique_ptr<Publisher> publisher;
};

/// Sends events until the replay ends, is cancelled or paused, loses its lease, or `stop` is
/// requested. Then it releases the lease and returns the replay as it left it.
///
/// Requires: this relay has just taken the lease. Errors: those of the database and the archive.
[[nodiscard]] Result<Replay> send_replay(Replay replay, const Route& route,
                                         const RunConnections& connections,
                                         const RunOptions& options, const std::stop_token& stop);

}  // namespace postrider::replay
