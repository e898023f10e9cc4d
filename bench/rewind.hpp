#pragma once
/// \file
/// The statement that lets a backlog on PostgreSQL be drained again.

namespace postrider::bench {

/// Undoes a drain with the cursor mark.
inline constexpr const char* rewind_cursor =
    "TRUNCATE outbox_routed_ranges; "
    "UPDATE outbox_partitions SET position = NULL, in_flight = NULL, server_identity = NULL";

}  // namespace postrider::bench
