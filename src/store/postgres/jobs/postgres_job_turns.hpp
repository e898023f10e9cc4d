#pragma once
/// \file
/// Lets keys take turns in PostgreSQL's fetches; see turn_finder.hpp.
///
/// The choice takes a few reads before the fetch. They are made only for a while after a fetch has
/// seen that one of its queues has keys, so other queues pay nothing.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <postrider/job.hpp>

#include "store/common/finders/turn_finder.hpp"
#include "store/postgres/connection/postgres_connection.hpp"
#include "store/postgres/jobs/postgres_job_positions.hpp"
#include "store/sql/jobs/late_options.hpp"

namespace postrider::store::postgres {

/// The jobs that a fetch tries first, each with its lane.
struct ChosenJobs {
  std::vector<std::string> names;
  std::vector<std::int32_t> priorities;
  std::vector<Uuid> ids;

  void append_to(Parameters& parameters) const {
    parameters.texts(names).small_integers(priorities).uuids(ids);
  }
};

/// The turns in all queues, or in all broker routes. Thread safety: one thread at a time.
class JobTurns {
 public:
  struct Fetch {
    std::map<std::string, std::size_t> wanted;  ///< by queue or route
    bool has_ageing = false;
    std::optional<Timestamp> now;
  };

  explicit JobTurns(JobTransport transport) : broker_(transport == JobTransport::broker) {}

  /// Whether the fetch must be one that calls `choose`. With lanes, no other one notices keys.
  [[nodiscard]] bool is_needed(const std::optional<DueLanes>& due) const {
    return due && (fetches_left_ > 0 || due->scanned);
  }
  /// Returns nothing, at no cost, if no keys have been seen lately.
  [[nodiscard]] Result<ChosenJobs> choose(PostgresConnection& connection, const Fetch& fetch,
                                          const std::optional<DueLanes>& due, Deadline deadline);
  void on_fetched(const std::vector<Task>& tasks) { finder_.on_fetched(tasks); }

  void on_keys_seen() noexcept { fetches_left_ = fetches_after_keys; }
  /// Makes the next `choose` look for keys.
  void on_keys_possible() noexcept { fetches_left_ = std::max(fetches_left_, 1); }
  void on_no_keys() noexcept { fetches_left_ = 0; }

 private:
  static constexpr int fetches_after_keys = 100;

  Result<ChosenJobs> choose_in_lanes(Session& session, const Fetch& fetch, const Rows& lanes);

  const bool broker_;
  int fetches_left_ = 1;
  jobs::LateOptionColumns columns_;
  TurnFinder finder_;
};

}  // namespace postrider::store::postgres
