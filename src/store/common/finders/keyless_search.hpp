#pragma once
/// \file
/// Finds the jobs without a key behind a backlog of jobs that have one.
///
/// Such jobs have no index of their own, because every queue would pay for it. So a search reads
/// one slice of the lane and remembers where the next one begins. A job can be committed before
/// that place, so the search goes back as often and as far as a `SerialBacklog` is read again.

#include <cstddef>

#include "store/common/finders/lane_reads.hpp"
#include "store/common/finders/serial_backlog.hpp"

namespace postrider::store {

class KeylessSearch {
 public:
  /// Returns up to `wanted` jobs in order. It may return none although there are some further back.
  Result<WaitingJobs> next(LaneReads& reads, std::size_t wanted, Timestamp now);

 private:
  JobPlace from_;
  JobPlace counted_;       ///< the end of the jobs that `skipped_` has counted
  std::size_t slice_ = 0;  ///< how many jobs the next search reads, if more than its minimum
  SerialBacklog skipped_;  ///< only the number of jobs before `from_`, and when they were read
  /// So many searches must follow before the next return to the front. Otherwise a worker that
  /// fetches seldom would do nothing but catch up.
  std::size_t owed_searches_ = 0;
};

}  // namespace postrider::store
