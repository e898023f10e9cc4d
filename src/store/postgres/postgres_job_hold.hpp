#pragma once
/// \file
/// The open transaction between `JobStore::hold` and `JobStore::commit_hold`.

#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include <postrider/job_store_values.hpp>

#include "store/postgres/postgres_connection.hpp"

namespace postrider::store::postgres {

/// Ownership: borrows the connection and the ids. Thread safety: one thread at a time.
class JobHold {
 public:
  JobHold(PostgresConnection& connection, IdGenerator& ids) : connection_(connection), ids_(ids) {}

  /// Returns the tasks in the rows of `jobs_hold`, or nothing if one of them may not be held or is
  /// not of these queues. It ends the transaction unless it returns a task.
  [[nodiscard]] std::optional<std::vector<Task>> open(const Rows& rows, const WorkerId& worker,
                                                      const std::vector<std::string>& queues,
                                                      Deadline deadline);
  Result<void> commit(const RecordRequest& successes, Deadline deadline);

 private:
  /// A locked row stays at its place in the table.
  struct Row {
    Uuid id;
    std::string place;
  };
  struct Columns;

  [[nodiscard]] Call update_call(std::string_view statement, const Columns& columns) const;

  PostgresConnection& connection_;
  IdGenerator& ids_;
  WorkerId worker_;
  Timestamp fetched_at_;
  std::unordered_map<DispatchId, Row> rows_;
};

}  // namespace postrider::store::postgres
