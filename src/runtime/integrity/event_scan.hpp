#pragma once
/// \file
/// Finds the events that must have a job and have none.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "runtime/integrity/evidence.hpp"

namespace postrider::integrity {

struct LostJob {
  std::int64_t seq = 0;
  std::string name;  ///< that of the job if it was enqueued, and otherwise that of its route
  bool was_enqueued = false;
};

/// Ownership: borrows `evidence`.
class EventScan {
 public:
  enum class Jobs : std::uint8_t { all, of_routes };

  explicit EventScan(Evidence& evidence) : evidence_(evidence) {}

  /// Examines the events above `after` and up to `last`, which must be few enough for one result.
  /// Returns the jobs that they have lost, by seq.
  [[nodiscard]] Result<std::vector<LostJob>> examine(std::int64_t after, std::int64_t last,
                                                     Jobs jobs = Jobs::all);
  /// Sums up all calls of `examine`. The caller has yet to `confirm` them.
  [[nodiscard]] Losses losses() const;

 private:
  struct Tally {
    std::int64_t count = 0;
    std::int64_t first_seq = 0;
    std::int64_t last_seq = 0;
    Timestamp oldest = Timestamp::max();
  };

  Result<void> find_enqueued(const SqlParameters& range, std::vector<LostJob>& lost);
  Result<void> find_routed(const SqlParameters& range, std::vector<LostJob>& lost);
  Result<bool> is_name_of_job(const std::string& type, std::int64_t seq);
  void add(LostJob job, Timestamp created_at, std::vector<LostJob>& lost);

  Evidence& evidence_;
  std::optional<runtime::AgedRoutes> job_routes_;
  std::map<std::string, bool> job_names_;
  std::map<std::pair<bool, std::string>, Tally> tallies_;  // by `was_enqueued` and `name`
};

[[nodiscard]] bool is_job_of_saga(const std::string& name);

}  // namespace postrider::integrity
