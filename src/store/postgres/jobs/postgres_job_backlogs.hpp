#pragma once
/// \file
/// The backlogs behind serial keys that a PostgreSQL job store skips; see serial_backlog.hpp.
///
/// No statement reads a long backlog whole, because it would run into its deadline every time. A
/// fetch steps over a limited number of blocked jobs, and scans find the end piece by piece.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <postrider/job.hpp>

#include "store/common/finders/serial_backlog.hpp"
#include "store/postgres/connection/postgres_connection.hpp"

namespace postrider::store::postgres {

/// The backlogs of all queues, or of all broker routes. Thread safety: one thread at a time.
class JobBacklogs {
 public:
  explicit JobBacklogs(JobTransport transport) : transport_(transport) {}

  /// Appends the arguments that tell `jobs_take` or `jobs_hand_out` what to skip.
  void add_parameters(const std::vector<std::string>& names, Parameters& parameters) const;

  /// Whether the last scan stopped in the middle of a backlog of these queues or routes.
  [[nodiscard]] bool is_unfinished(const std::vector<std::string>& names) const;
  /// Returns the call that extends or rereads the backlogs of these queues or routes, if it is time
  /// for one. It runs after the fetch, when the jobs that could run have been dispatched.
  [[nodiscard]] std::optional<Call> scan(const std::vector<std::string>& names,
                                         std::optional<Timestamp> now);
  /// Takes the answer to the last call that `scan` returned.
  void on_scanned(const Rows& rows);
  /// The fetch has failed, perhaps because it stepped over too many jobs.
  void on_failed();

 private:
  /// A fetch steps over this many blocked jobs in a range, which takes up to a quarter of a second.
  static constexpr std::int64_t usual_max_passed = 10'000;

  /// The blocked jobs at the front of a range.
  struct Front {
    SerialBacklog backlog;
    std::optional<Timestamp> end_at;  // with `end_id`: the first position that is not skipped
    Uuid end_id;
  };
  struct Range {
    Front skipped;
    std::optional<Front> reread;                       // replaces `skipped` when it is complete
    bool is_unfinished = false;                        // the last scan found no end
    std::int64_t scan_jobs = SerialBacklog::min_jobs;  // how many rows the next scan reads
    std::optional<Uuid> stopped_at;                    // the job that ended the last scan
    std::int64_t max_passed = usual_max_passed;
  };
  /// What a scan has found in one range.
  struct Scanned {
    std::int64_t jobs = 0;
    std::optional<Uuid> last;
  };

  /// Applies the rows of one range, which begin at `row`, and leaves `row` behind them.
  Scanned extend(Front& front, const Rows& rows, int& row) const;
  void conclude(Range& range, const Scanned& scanned) const;

  const JobTransport transport_;
  std::map<DueRangeId, Range> ranges_;
  std::map<std::string, Timestamp> scanned_at_;  // by queue or route
  std::vector<std::string> scanning_;            // the names of the open scan
  Timestamp now_;                                // of the open scan
};

}  // namespace postrider::store::postgres
