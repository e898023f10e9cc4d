#pragma once
/// \file
/// The two paths of a fetch on PostgreSQL.
///
/// `jobs_take_simple` serves queues without keys or rates in one statement, and `jobs_take_ordered`
/// those with serial keys while the finder trusts the order of due times. Everything else takes the
/// three steps of fetch_plan.hpp, with `jobs_peek` and `jobs_dispatch`. So does the poll of an idle
/// worker, because a peek needs no transaction.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "store/postgres/connection/postgres_connection.hpp"
#include "store/postgres/jobs/postgres_job_positions.hpp"
#include "store/sql/jobs/job_finder.hpp"

namespace postrider::store::postgres {

inline constexpr std::string_view deadlock_detected = "40P01";

[[nodiscard]] inline std::int64_t bounded(std::size_t count, std::size_t most) {
  return static_cast<std::int64_t>(std::min(count, most));
}

/// Fetches from all queues, or from all broker routes.
/// Ownership: borrows the connection. Thread safety: one thread at a time.
class JobFetcher {
 public:
  JobFetcher(PostgresConnection& connection, JobTransport transport)
      : connection_(connection), positions_(transport) {}

  /// `dispatches` has one new id for each job that may be taken.
  Result<TaskBatch> fetch(const jobs::FetchRequest& request, const std::vector<Uuid>& dispatches,
                          Deadline deadline);

 private:
  struct Fetch;

  Result<TaskBatch> fetch_due(const Fetch& fetch, bool is_idle_poll);
  /// Returns nothing if a queue needs the finder.
  Result<std::optional<TaskBatch>> take_at_once(const Fetch& fetch, bool has_keys);
  Result<TaskBatch> find_and_dispatch(const Fetch& fetch);
  Result<jobs::QueuePeek> peek(const Fetch& fetch);
  Result<jobs::Dispatched> dispatch(const Fetch& fetch, const jobs::FetchPlan& plan);
  Result<Rows> write_and_measure(const Fetch& fetch, const Call& call);

  PostgresConnection& connection_;
  JobPositions positions_;
  jobs::JobFinder finder_;
  int finder_fetches_left_ = 0;
  int keyed_fetches_left_ = 0;
  std::set<std::string> keyed_queues_;   // as of the last peek that looked for keys
  std::optional<Timestamp> idle_since_;  // the last fetch, if it found nothing
};

}  // namespace postrider::store::postgres
