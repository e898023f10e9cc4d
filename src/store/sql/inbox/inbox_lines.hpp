#pragma once
/// \file
/// The lines of stored messages: which row is first, and which rows are due.
///
/// A row that waits behind another is parked, so that finding the due rows costs the same however
/// long the lines are. Whoever removes the first row of a line wakes the next. That can be missed,
/// after a crash or a manual DELETE, so each scan also checks the first rows of a few more lines.

#include <chrono>
#include <cstdint>

#include <postrider/inbox.hpp>
#include <postrider/receiver_values.hpp>

#include "store/sql/connection.hpp"

namespace postrider::store::inbox {

/// How far ahead a parked row is due.
inline constexpr milliseconds parking_time = std::chrono::hours(24 * 365 * 100);

[[nodiscard]] inline bool is_parked(Timestamp available_at, Timestamp received_at) {
  return available_at - received_at > parking_time / 2;
}

/// `identity` must outlive the query. Its source is not bound.
Query& bind_message(Query& row, const InboxMessage& identity);

Result<InboxLine> read_line(Session& session, const InboxMessage& identity, const InboxPlace& place,
                            bool halt);
Result<void> wake_message(Session& session, std::int64_t id);
/// Wakes the first row of a line if it is parked, and returns whether it was.
Result<bool> wake_line(Session& session, const InboxMessage& identity, const InboxPlace& place,
                       bool halt);
Result<InboxScanResult> scan_lines(Session& session, const InboxScan& request);

}  // namespace postrider::store::inbox
