#pragma once
/// \file
/// The public interfaces that a store gets by supplying a `Connection`.
///
/// Where a factory takes two connections, `reader` may be read-only, or the same as `writer`.

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <postrider/inbox_operations.hpp>
#include <postrider/job_operations.hpp>
#include <postrider/job_store.hpp>
#include <postrider/operations.hpp>
#include <postrider/purger.hpp>
#include <postrider/saga/store.hpp>
#include <postrider/schedule_store.hpp>
#include <postrider/table_reader.hpp>
#include <postrider/target_store.hpp>

#include "store/sql/connection.hpp"

namespace postrider::store {

using SharedConnection = std::shared_ptr<Connection>;

[[nodiscard]] std::unique_ptr<Operations> make_operations(SharedConnection reader,
                                                          SharedConnection writer);
[[nodiscard]] std::unique_ptr<JobOperations> make_job_operations(SharedConnection reader,
                                                                 SharedConnection writer);
[[nodiscard]] std::unique_ptr<InboxOperations> make_inbox_operations(SharedConnection connection);
[[nodiscard]] std::unique_ptr<ScheduleStore> make_schedule_store(SharedConnection connection);
[[nodiscard]] std::unique_ptr<TargetStore> make_target_store(SharedConnection connection);
[[nodiscard]] std::unique_ptr<Purger> make_purger(SharedConnection reader, SharedConnection writer);
[[nodiscard]] std::unique_ptr<SagaStore> make_saga_store(SharedConnection connection);
[[nodiscard]] std::unique_ptr<SqlSession> make_sql_session(std::unique_ptr<Borrowed> connection);
/// Returns null for a `SqlSession` that is not ours.
[[nodiscard]] Session* session_behind(SqlSession& session);

/// Decodes one of the store's read marks; see `TableReader::progress_of`.
using DecodeProgress = std::optional<ReadProgress> (*)(const std::string& mark);
[[nodiscard]] std::unique_ptr<TableReader> make_table_reader(SharedConnection connection,
                                                             DecodeProgress decode);

/// How an idle worker waits. The functions are those of `JobStore`.
class WorkSignal {
 public:
  virtual ~WorkSignal() = default;
  virtual Result<void> await_work(Deadline deadline) = 0;
  virtual void wake() noexcept = 0;
};

/// A job store that works row by row, for SQLite and MariaDB. Fetches run one after the other.
/// Every other change is a compare-and-set and runs beside them.
[[nodiscard]] std::unique_ptr<JobStore> make_job_store(SharedConnection connection,
                                                       std::unique_ptr<WorkSignal> signal);

}  // namespace postrider::store
