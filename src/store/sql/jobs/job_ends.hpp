#pragma once
/// \file
/// Records the ends of attempts on SQLite, MySQL and MariaDB. One round trip locks and reads their
/// rows, and one writes everything and commits.

#include <map>
#include <string>
#include <vector>

#include <postrider/job_store_values.hpp>

#include "store/sql/connection.hpp"

namespace postrider::store::jobs {

/// With `RecordRequest::skip_locked`, it passes over the results that would wait for a lock.
///
/// A transaction that has met a unique key also holds the gaps around it in the index, into which
/// the results of other jobs with that name may have to write. SKIP LOCKED does not see that, so it
/// takes a lock timeout to find out. Such jobs are then passed over for a while.
class EndRecorder {
 public:
  [[nodiscard]] Result<std::vector<RecordAnswer>> record(Connection& connection,
                                                         const RecordRequest& request,
                                                         IdGenerator& ids, Deadline deadline);

 private:
  /// By the name of jobs that have a unique key, and by the id of any other job.
  std::map<std::string, Deadline> passed_over_;
};

}  // namespace postrider::store::jobs
