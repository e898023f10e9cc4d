#pragma once
/// \file
/// The public interfaces that a store gets by supplying a `Connection`.
///
/// Where a factory takes two connections, `reader` may be read-only, or the same as `writer`.

#include <memory>

#include <postrider/job_store.hpp>
#include <postrider/purger.hpp>

#include "store/sql/connection.hpp"
#include "store/sql/database.hpp"

namespace postrider::store {

[[nodiscard]] std::unique_ptr<Purger> make_purger(SharedConnection reader, SharedConnection writer);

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
