#pragma once
/// \file
/// Chooses and runs the statements of `JobStore::take` and `JobStore::hand_out`.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include <postrider/job_store_values.hpp>

#include "store/postgres/connection/postgres_connection.hpp"
#include "store/postgres/jobs/postgres_job_backlogs.hpp"
#include "store/postgres/jobs/postgres_job_positions.hpp"
#include "store/postgres/jobs/postgres_job_turns.hpp"

namespace postrider::store::postgres {

/// Of one take. The statements hold the number, too.
inline constexpr std::size_t most_tasks = 1000;
/// Takers that want one slot of a serial key at the same moment: one goes on, and the others look
/// again. Each look sees one slot more taken, so a few are enough; a caller may repeat the call.
inline constexpr int max_tries = 5;
inline constexpr std::string_view deadlock_detected = "40P01";

[[nodiscard]] inline std::int64_t bounded(std::size_t count, std::size_t most) {
  return static_cast<std::int64_t>(std::min(count, most));
}

/// Ownership: borrows the connection. Thread safety: one thread at a time.
class JobFetcher {
 public:
  explicit JobFetcher(PostgresConnection& connection) : connection_(connection) {}

  /// `dispatches` has one new id for each job that may be taken.
  Result<TaskBatch> take(TakeRequest request, const std::vector<Uuid>& dispatches,
                         Deadline deadline);
  Result<TaskBatch> hand_out(HandOutRequest request, Deadline deadline);

 private:
  /// What is remembered of the queues, or of the broker routes.
  struct Hints {
    explicit Hints(JobTransport transport)
        : backlogs(transport), positions(transport), turns(transport) {}
    JobBacklogs backlogs;
    JobPositions positions;
    JobTurns turns;
  };
  /// One fetch. Without lanes it reads from the front.
  struct Plan {
    Hints& hints;
    JobPositions::Fetch fetch;
    std::optional<DueLanes> due = {};

    void add_lanes(Call& call) const;
  };
  struct Fetched {
    std::vector<Rows> results;
    bool has_read_on = false;  ///< in a long backlog, so that the next fetch gets further
  };

  Result<void> find_lanes(Plan& plan, Deadline deadline);
  Result<TaskBatch> take_due(const Plan& plan, const TakeRequest& request,
                             const std::vector<Uuid>& dispatches, Deadline deadline);
  Result<void> complete_fetch_call(const Plan& plan, const JobTurns::Fetch& fetch,
                                   std::string_view in_turn, Call& call, Deadline deadline);
  Result<Fetched> run_with_backlogs(const Plan& plan, std::vector<Call> calls, Deadline deadline);
  Result<std::vector<Rows>> run(const Plan& plan, std::vector<Call> calls, Deadline deadline);

  PostgresConnection& connection_;
  int general_takes_left_ = 0;
  Hints queues_{JobTransport::database};
  Hints routes_{JobTransport::broker};
};

}  // namespace postrider::store::postgres
