#pragma once
/// \file
/// Deletes old receipts without letting any work take effect twice.

#include <cstdint>

#include "store/sql/connection.hpp"

namespace postrider::store::inbox {

struct PurgedReceipts {
  std::int64_t deleted = 0;
  std::int64_t renewed = 0;
};

/// Takes the `limit` oldest receipts up to `before`, apart from locked ones. A receipt whose job or
/// stored message still exists begins a new retention period, so that later calls do not read it
/// again. The others are deleted, and `inbox_horizons` records how new they were.
/// Requires: a transaction is open.
[[nodiscard]] Result<PurgedReceipts> purge_receipts(Session& session, Timestamp before,
                                                    Timestamp now, std::int64_t limit);

}  // namespace postrider::store::inbox
