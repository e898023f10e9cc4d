#pragma once
/// \file
/// A due job is *blocked* while its serial key waits for a retry or for a halted dead letter. The
/// other due jobs are *ready*. The counts of `Status` include both.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <postrider/operations.hpp>

namespace postrider::observe {

/// The failed job for which the other jobs of a key wait.
struct BlockingJob {
  std::string id;
  std::string delivery_id;  ///< of its latest generation
  std::string serial_key;
  std::int64_t attempts = 0;
  std::string failure_code;
  std::string failure_detail;
  std::optional<Timestamp> next_attempt_at;  ///< It is empty unless a retry waits.
  std::int64_t waiting = 0;
  milliseconds oldest_age{0};
};

/// The keys that jobs of one name block for one cause.
struct Blockage {
  std::string route;
  std::string queue;
  std::string job;
  bool is_halted = false;  ///< They are dead letters, and not retries.
  std::int64_t keys = 0;
  std::int64_t waiting = 0;
  milliseconds oldest_age{0};
  std::vector<BlockingJob> first = {};  ///< a few, beginning with the longest wait

  [[nodiscard]] const char* cause() const { return is_halted ? "dead_letter" : "retry"; }
};

/// The due jobs of one name.
struct DueJobs {
  std::string route;
  std::string queue;
  std::string job;
  std::int64_t blocked = 0;
  std::optional<milliseconds> oldest_ready_age;
};

struct BlockedWork {
  std::vector<Blockage> blockages;  ///< Dead letters come first, and then the longest wait.
  std::vector<DueJobs> due;         ///< It may be empty while nothing is blocked.
  bool is_partial = false;          ///< Too many jobs have failed to look at all of their keys.

  /// Returns the counts of a route with only its ready jobs as due.
  [[nodiscard]] DeliveryCounts ready_of(DeliveryCounts counts) const {
    std::int64_t blocked = 0;
    std::optional<milliseconds> age;
    for (const auto& jobs : due) {
      if (jobs.route != counts.route) continue;
      blocked += jobs.blocked;
      age = std::max(age, jobs.oldest_ready_age);
    }
    if (blocked == 0) return counts;
    counts.due -= std::min(blocked, counts.due);
    counts.oldest_due_age = age;
    return counts;
  }

  [[nodiscard]] Status ready_of(Status status) const {
    for (auto& counts : status.routes)
      counts = ready_of(counts);
    return status;
  }
};

}  // namespace postrider::observe
