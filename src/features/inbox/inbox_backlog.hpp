#pragma once
/// \file
/// What waits in the inbox, for `inbox status` and for the backlogs that all features report.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "features/common/backlog_source.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {

/// The stored messages of one consumer, source and queue.
struct StoredCounts {
  std::string consumer;
  std::string source;
  std::string queue;
  std::int64_t pending = 0;
  std::int64_t failed = 0;
  std::int64_t behind = 0;  ///< those of `pending` that wait for an earlier message
  Timestamp oldest_received_at;
  std::optional<Timestamp> oldest_due_at;
  std::optional<std::int64_t> last_dead_letter;  ///< its id
  std::optional<std::int64_t> last_stuck;  ///< the id of one that keeps failing or has no handler
};

Result<std::vector<StoredCounts>> count_stored_messages(Tables& tables);

/// Returns one backlog for each queue of each consumer that has stored messages or receivers.
Result<Backlogs> read_inbox_backlogs(BacklogSource& source);

}  // namespace postrider::cli
