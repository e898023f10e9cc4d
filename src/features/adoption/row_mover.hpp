#pragma once
/// \file
/// Moves the unsent rows of an adopted table into `outbox_events`.
///
/// One transaction writes the events and marks or deletes their rows, so a crash neither loses nor
/// repeats a row. There is no position to get ahead of a late commit: each batch asks for whatever
/// is unsent. The mover never waits for a row that the application has locked.

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "features/adoption/adoption.hpp"

namespace postrider::maintenance {

/// A row that is not a valid event. It stays unsent, and is listed in `outbox_adoption_skips`.
struct InvalidRow {
  std::string key;
  std::string problem;
};

struct MovedBatch {
  std::int64_t moved = 0;
  std::vector<InvalidRow> invalid;
  bool more = false;  ///< The batch was full, and it made progress.
};

/// Thread safety: one thread at a time.
class RowMover {
 public:
  /// Requires: the method of `record` is not `trigger`.
  explicit RowMover(AdoptionRecord record) : record_(std::move(record)) {}

  [[nodiscard]] const std::string& table_name() const { return record_.table; }

  /// Moves one batch. It moves nothing while another relay is moving rows of this table.
  Result<MovedBatch> move(SagaStore& database, Deadline deadline);

 private:
  Result<MovedBatch> move_in(SqlSession& session);

  AdoptionRecord record_;
  std::optional<AdoptedTable> table_;  // read again after an error, as its columns may have changed
};

}  // namespace postrider::maintenance
