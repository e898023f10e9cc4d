#pragma once
/// \file
/// One settle: everything in it, or nothing. The caller holds the write transaction.

#include <cstdint>

#include <postrider/store.hpp>

#include "store/mariadb/connection/mariadb_connection.hpp"

namespace postrider::store::mariadb {

/// How a settle sets `routed_at`.
enum class Marking : std::uint8_t {
  /// Long runs of consecutive events are marked without being read. If one of their events is
  /// stale, the settle fails with `conflict`, and the caller rolls back and repeats it `by_rows`.
  by_runs,
  /// Each event is locked and read first, which tells the stale ones from the others.
  by_rows
};

/// Locks the partition rows first, compares the tokens there, and then reads the clock.
[[nodiscard]] Result<SettleResult> apply_settle(MariadbConnection& connection,
                                                const SettleRequest& request, Marking marking);

}  // namespace postrider::store::mariadb
