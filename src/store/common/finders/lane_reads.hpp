#pragma once
/// \file
/// The bounded reads with which a job store lets keys take turns; see turn_finder.hpp.
///
/// A *lane* holds the pending jobs of one queue and priority, or of one broker route.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/ids.hpp>
#include <postrider/result.hpp>

namespace postrider::store {

struct JobLane {
  std::string name;  ///< of the queue or the route
  int priority = 0;  ///< 0 for a route
  bool is_route = false;
  friend auto operator<=>(const JobLane&, const JobLane&) = default;
};

/// A lane is ordered by this. The default is its front.
struct JobPlace {
  Timestamp available_at = {};
  Uuid id = {};
  friend bool operator<(const JobPlace& left, const JobPlace& right) {
    return std::tie(left.available_at, left.id) < std::tie(right.available_at, right.id);
  }
};

enum class KeyKind : std::uint8_t { serial, fairness };

struct WaitingJob {
  JobPlace place;
  std::string queue;
  std::optional<std::string> serial_key;
  std::int64_t serial_limit = 0;
  std::optional<std::string> fairness_key;
  milliseconds timeout{0};
  bool is_passed = false;  ///< The fetch passes over its route. Only `front` returns such jobs.

  [[nodiscard]] const std::optional<std::string>& key(KeyKind kind) const {
    return kind == KeyKind::serial ? serial_key : fairness_key;
  }
  [[nodiscard]] bool has_key() const { return serial_key || fairness_key; }
};
using WaitingJobs = std::vector<WaitingJob>;

/// One lane at one time. Every read returns only jobs that are due, and locks nothing. A route's
/// keys are those of the queue of its first job, so `front` must be called first.
class LaneReads {
 public:
  virtual ~LaneReads() = default;

  /// The first jobs, in order.
  virtual Result<WaitingJobs> front(std::size_t limit) = 0;
  /// The next keys of the lane's queue, in an order of the store's own that begins behind "". They
  /// may include keys that have no due job in this lane.
  virtual Result<std::vector<std::string>> keys_after(KeyKind kind, const std::string& after,
                                                      std::size_t limit) = 0;
  /// The first `per_key` jobs of each key. For a serial key, only those that its limit admits.
  virtual Result<WaitingJobs> first_jobs(KeyKind kind, const std::vector<std::string>& keys,
                                         std::size_t per_key) = 0;
  /// The place of the job that follows the first `jobs` from `from` on, if there is one.
  virtual Result<std::optional<JobPlace>> place_after(const JobPlace& from, std::size_t jobs) = 0;
  /// The first jobs without any key among those `jobs`, in order.
  virtual Result<WaitingJobs> keyless(const JobPlace& from, std::size_t jobs,
                                      std::size_t limit) = 0;
};

}  // namespace postrider::store
