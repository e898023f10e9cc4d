#pragma once
/// \file
/// Which deliveries may be attempted now. Reads only; the caller holds the read transaction.

#include <postrider/store.hpp>

#include "store/common/finders/due_finder.hpp"
#include "store/sqlite/connection/sqlite_connection.hpp"

namespace postrider::store::sqlite {

/// Order: by event seq; of every (route, ordering key) an unbroken run from its head on.
[[nodiscard]] Result<DueBatch> read_due(SqliteConnection& connection, DueFinder& finder,
                                        const DueRequest& request, Timestamp now);

}  // namespace postrider::store::sqlite
