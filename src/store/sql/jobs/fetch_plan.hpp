#pragma once
/// \file
/// What the three steps of a job fetch tell each other.
///
///     peek      one read          the state of each lane           QueuePeek
///     choose    reads, no locks   what to try, in order            FetchPlan (job_finder.hpp)
///     dispatch  one transaction   locks, checks again, dispatches  Dispatched
///
/// Only the last step keeps order, limits and rates, so a stale plan can cost nothing but time.
/// Only the finder knows what a fetch passes over, and it then names each job to try.

#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <postrider/job_store_values.hpp>

#include "store/common/finders/lane_reads.hpp"
#include "store/common/token_bucket.hpp"

namespace postrider::store::jobs {

/// PostgreSQL's statements have this number too.
inline constexpr std::size_t max_fetched_jobs = 1000;
/// When two fetches want one slot of a serial key, the unique index ends one, which tries again.
inline constexpr int max_fetch_tries = 5;

/// The jobs of a queue that a fetch leaves for other workers.
struct PassedJobs {
  std::vector<std::string> routes;
  std::vector<std::string> names;

  [[nodiscard]] bool empty() const { return routes.empty() && names.empty(); }
};

/// A `TakeRequest` or a `HandOutRequest`.
struct FetchRequest {
  explicit FetchRequest(const TakeRequest& request)
      : FetchRequest(request.limit, request.now, request.max_bytes, request.max_delay) {
    worker = request.worker;
    ageing = request.ageing;
    for (const auto& [queue, at_most] : request.queues) {
      PassedJobs passed{request.passed_in(queue), request.jobs_passed_in(queue)};
      sources.push_back({queue, std::min(at_most, limit), std::move(passed)});
    }
  }
  explicit FetchRequest(const HandOutRequest& request)
      : FetchRequest(request.limit, request.now, request.max_bytes, request.max_delay) {
    for (const auto& route : request.routes)
      sources.push_back({route, limit});
  }

  [[nodiscard]] bool is_for_broker() const { return !worker; }

  struct Source {
    std::string name;  ///< of a queue or a broker route
    std::size_t at_most = 0;
    PassedJobs passed = {};
  };
  std::optional<WorkerId> worker;
  std::vector<Source> sources;
  milliseconds ageing{0};
  std::size_t limit;
  std::optional<Timestamp> now;
  std::size_t max_bytes;
  milliseconds max_delay;

 private:
  FetchRequest(std::size_t jobs, std::optional<Timestamp> at, std::size_t bytes, milliseconds delay)
      : limit(std::clamp<std::size_t>(jobs, 1, max_fetched_jobs)),
        now(at),
        max_bytes(bytes),
        max_delay(delay) {}
};

/// A row of outbox_queues.
struct QueueLimits {
  bool is_paused = false;
  std::optional<TokenBucket> bucket;
  Timestamp refilled_at;
};

/// A lane that has pending jobs.
struct LaneState {
  JobLane lane;
  WaitingJob first;     ///< without its fairness key
  std::size_t due = 0;  ///< counted up to `QueuePeek::max_counted`
  Timestamp last_due_at;
  std::string last_due_queue;  ///< A route has several queues after its configuration has changed.
  std::optional<Timestamp> next_due_at;
  bool has_keys = false;  ///< in the queue of `first`
  QueueLimits limits;     ///< of the queue of `first`
};

struct QueuePeek {
  Timestamp now;
  std::size_t max_counted = 0;
  std::vector<LaneState> lanes;  ///< none if the worker is dead
};

/// One chosen job, or whatever may start among the due jobs from there on.
struct Selection {
  JobLane lane;
  WaitingJob job;
  std::size_t range = 0;  ///< how many jobs to look at; 0 for a chosen job
  /// Nobody else looks behind the blocked jobs of this range. Other ranges may end at the first.
  bool is_exhaustive = false;
};

struct FetchPlan {
  Timestamp now;
  std::vector<FetchRequest::Source> sources;
  std::vector<Selection> selections;   ///< in the order of their sources
  std::set<std::string> rated_queues;  ///< those of the selections that were seen to have a rate
};

struct Dispatched {
  std::vector<Task> tasks;
  std::vector<std::size_t> selections;  ///< for each task, its index in `FetchPlan::selections`
  bool is_cut_by_bytes = false;
};

}  // namespace postrider::store::jobs
