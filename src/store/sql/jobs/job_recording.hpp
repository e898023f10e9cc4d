#pragma once
/// \file
/// What an attempt says while it runs and how it ended: each applied only while it is current.

#include <map>
#include <string>
#include <vector>

#include <postrider/job_store.hpp>

#include "store/sql/factories.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store::jobs {

/// With the failure and the events that it brings along, if it is applied. The caller holds a
/// writing transaction.
[[nodiscard]] Result<RecordAnswer> record_end(Connection& connection, const JobUpdate& update,
                                              IdGenerator& ids, Timestamp now);

/// Records results on MySQL and MariaDB, and passes over those that would wait for a lock.
///
/// A transaction that has met a unique key also holds the gaps around it in the index, into which
/// the results of other jobs with that name may have to write. SKIP LOCKED does not see that, so it
/// takes a lock timeout to find out. Such jobs are then passed over for a while.
class SkippingRecorder {
 public:
  [[nodiscard]] Result<std::vector<RecordAnswer>> record(Connection& connection,
                                                         const RecordRequest& request,
                                                         IdGenerator& ids, Deadline deadline);

 private:
  Result<std::vector<RecordAnswer>> record_free(Connection& connection,
                                                const RecordRequest& request, IdGenerator& ids);

  /// By the name of jobs that have a unique key, and by the id of any other job.
  std::map<std::string, Deadline> passed_over_;
};

/// Whether the update writes anything; if not, a read transaction is enough for `touch_attempt`.
[[nodiscard]] bool writes(const AttemptUpdate& update) noexcept;

[[nodiscard]] Result<AttemptState> touch_attempt(Connection& connection,
                                                 const AttemptUpdate& update, Timestamp now);

/// Attempts that nobody will end, once `LostRequest::dead_after` was applied.
[[nodiscard]] Result<LostBatch> find_lost(Connection& connection, std::size_t limit,
                                          const LostCutoffs& cutoffs);

}  // namespace postrider::store::jobs
