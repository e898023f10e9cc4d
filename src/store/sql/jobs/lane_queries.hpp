#pragma once
/// \file
/// The reads of a lane of jobs, on any SQL database.

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "store/sql/jobs/fetch_plan.hpp"
#include "store/sql/jobs/fetch_session.hpp"

namespace postrider::store::jobs {

/// The length of the piece `waiting_job_columns`, which the next three functions read.
inline constexpr int waiting_job_columns = 14;
inline constexpr int event_seq_column = 11;
[[nodiscard]] JobPlace read_job_place(const Query& row);
[[nodiscard]] WaitingJob read_waiting_job(const Query& row);
[[nodiscard]] bool is_due_in_lane(const Query& row, const JobLane& lane, Timestamp now);

/// What some serial keys admit.
struct SerialJobs {
  WaitingJobs jobs;
  /// The keys that have no open job or are halted. Only a new job or an operator changes that.
  std::vector<std::string> idle_keys;
  bool has_halted_keys = false;
};

/// The number of the dead letters that halt keys, and a sum of their events' numbers.
using HaltChecksum = std::pair<std::int64_t, std::int64_t>;

/// Ownership: borrows the session.
class LaneQueries final : public LaneReads {
 public:
  /// Nothing before the first job of `state` is read. Only `front` returns the `passed` jobs.
  LaneQueries(FetchSession& session, const LaneState& state, Timestamp now, PassedJobs passed = {})
      : session_(session),
        passed_(std::move(passed)),
        lane_(state.lane),
        now_(now),
        start_(state.first.place),
        queue_(state.first.queue),
        priority_(state.lane.priority),
        has_other_queue_(state.last_due_queue != queue_) {}

  [[nodiscard]] Timestamp now() const { return now_; }
  /// The queue of the lane's first job.
  [[nodiscard]] const std::string& queue() const { return queue_; }
  [[nodiscard]] const PassedJobs& passed() const { return passed_; }

  Result<WaitingJobs> front(std::size_t limit) override;
  Result<std::vector<std::string>> keys_after(KeyKind kind, const std::string& after,
                                              std::size_t limit) override;
  Result<WaitingJobs> first_jobs(KeyKind kind, const std::vector<std::string>& keys,
                                 std::size_t per_key) override;
  Result<std::optional<JobPlace>> place_after(const JobPlace& from, std::size_t jobs) override;
  Result<WaitingJobs> keyless(const JobPlace& from, std::size_t jobs, std::size_t limit) override;

  /// Like `keyless`, but leaves out only halted jobs, and those with these serial keys of
  /// `queue()`.
  Result<WaitingJobs> without_keys(const std::vector<std::string>& keys, const JobPlace& from,
                                   std::size_t jobs, std::size_t limit);
  /// Like `first_jobs`, for the serial keys of any queue.
  Result<SerialJobs> first_serial_jobs(const std::string& queue, std::vector<std::string> keys,
                                       std::size_t per_key);
  /// The first job that is neither in `queue()` nor in a paused queue.
  Result<std::optional<WaitingJob>> first_of_other_queue();
  /// That of `queue()`. It is empty if the lane has another queue too.
  Result<std::optional<HaltChecksum>> halt_checksum();

 private:
  struct Row {
    WaitingJob job;
    bool is_due_in_lane = false;  ///< and not passed over
    bool is_halted = false;
  };

  [[nodiscard]] bool is_passed(const Query& row) const;
  AnyQuery in_lane(std::string_view statement, const JobPlace& from);
  Result<std::vector<std::string>> key_entries(KeyKind kind, const std::string& after,
                                               std::size_t limit);
  Result<std::vector<std::string>> jump_over_keys(KeyKind kind, const std::string& after,
                                                  std::size_t jumps);
  [[nodiscard]] Row read_row(const Query& row, KeyKind kind) const;
  Result<std::vector<Row>> rows_of_serial_keys(const std::string& queue,
                                               const std::vector<std::string>& keys,
                                               std::size_t limit);
  Result<std::vector<Row>> rows_of_keys(KeyKind kind, const std::string& queue,
                                        const std::vector<std::string>& keys, std::size_t limit);

  FetchSession& session_;
  PassedJobs passed_;
  JobLane lane_;
  Timestamp now_;
  JobPlace start_;
  // Of the lane's first job.
  std::string queue_;
  std::int64_t priority_ = 0;
  bool has_other_queue_ = false;
};

}  // namespace postrider::store::jobs
