#pragma once
/// \file
/// The reads of a lane of jobs, on any SQL database.

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "store/common/finders/lane_reads.hpp"
#include "store/sql/connection.hpp"

namespace postrider::store::jobs {

/// Requires: `LateOptionColumns::exist`. Ownership: borrows the session.
class LaneQueries final : public LaneReads {
 public:
  /// Nothing before `start` is read.
  LaneQueries(Session& session, JobLane lane, Timestamp now, JobPlace start = {})
      : session_(session), lane_(std::move(lane)), now_(now), start_(start) {}

  Result<WaitingJobs> front(std::size_t limit) override;
  Result<std::vector<std::string>> keys_after(KeyKind kind, const std::string& after,
                                              std::size_t limit) override;
  Result<WaitingJobs> first_jobs(KeyKind kind, const std::vector<std::string>& keys,
                                 std::size_t per_key) override;
  Result<std::optional<JobPlace>> place_after(const JobPlace& from, std::size_t jobs) override;
  Result<WaitingJobs> keyless(const JobPlace& from, std::size_t jobs, std::size_t limit) override;

 private:
  struct Row {
    WaitingJob job;
    bool is_due_in_lane = false;
  };

  AnyQuery in_lane(std::string_view of_queue, std::string_view of_route, const JobPlace& from);
  Result<std::vector<Row>> rows_of_keys(KeyKind kind, const std::vector<std::string>& keys,
                                        std::size_t limit);
  Result<WaitingJobs> first_serial_jobs(std::vector<std::string> keys, std::size_t per_key);

  Session& session_;
  JobLane lane_;
  Timestamp now_;
  JobPlace start_;
  // Of the lane's first job.
  std::string queue_;
  std::int64_t priority_ = 0;
};

/// Whether any open job of the queue has a key. Requires: `LateOptionColumns::exist`.
[[nodiscard]] Result<bool> queue_has_keys(Session& session, const std::string& queue);

}  // namespace postrider::store::jobs
