#pragma once
/// \file
/// Chooses what a fetch tries, on every database; see fetch_plan.hpp.
///
/// A lane without keys needs no read: the plan names its front, and SKIP LOCKED shares that out
/// among the workers. In other lanes the keys take turns, and a `BacklogSearch` adds what is
/// missing. Workers may choose the same jobs, so the front follows as a reserve. A lane that still
/// gives less than was found is asked again soon, for more.
///
/// The jobs of a route that is passed over count as blocked. A plan then never names the front,
/// because the dispatch would take whatever it finds there.
///
/// Thread safety: one thread at a time.

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "store/common/finders/turn_finder.hpp"
#include "store/sql/jobs/backlog_search.hpp"
#include "store/sql/jobs/fetch_plan.hpp"
#include "store/sql/jobs/fetch_session.hpp"

namespace postrider::store::jobs {

/// The finder of all queues, or of all broker routes.
class JobFinder {
 public:
  Result<FetchPlan> choose(FetchSession& session, const FetchRequest& request,
                           const QueuePeek& peek);
  /// Call it when the last plan has been carried out and committed.
  TaskBatch conclude(const FetchRequest& request, const FetchPlan& plan, Dispatched dispatched);

  /// Whether the next fetch may take the oldest jobs that can start, without a plan.
  [[nodiscard]] bool trusts_due_order() const { return trusts_due_order_; }
  /// Such a fetch has taken these jobs, and left others.
  void on_fetched_oldest(const JobLane& lane, WaitingJobs jobs, Timestamp now);

 private:
  struct LaneMemory {
    LaneTurns turns;
    BacklogSearch backlog;
    std::size_t spare = 0;  ///< how many of the jobs that it finds are probably locked
    int misses = 0;         ///< fetches in a row that got less than they found
  };
  /// What the open fetch expects of a lane.
  struct Offer {
    LaneState state;
    std::size_t jobs = 0;
    bool may_be_blocked = false;  ///< Nobody has asked the keys of `jobs`.
    bool has_more = false;        ///< than `jobs`
    bool took_turns = false;
    bool is_in_due_order = true;  ///< No key has to be preferred, and no backlog to be skipped.
  };
  struct OpenFetch {
    FetchPlan plan;
    std::size_t max_counted = 0;
    std::size_t room = 0;
    std::vector<Offer> offers;
    std::map<std::string, std::size_t> tokens;  ///< not planned yet, by queue
    std::optional<milliseconds> next_in;
    bool is_unfinished = false;  ///< A search has stopped in the middle of a backlog.

    void look_again_in(milliseconds wait);
  };

  Result<void> plan_source(FetchSession& session, FetchRequest::Source source,
                           std::vector<LaneState> lanes);
  Result<bool> pass_limits(FetchSession& session, LaneState& state);
  Result<void> choose_by_keys(LaneQueries& reads, std::size_t wanted, Offer& offer);
  void select_front(const Offer& offer, std::size_t wanted);
  void note_outcome(const Offer& offer, bool has_missed);

  std::map<JobLane, LaneMemory> lanes_;
  OpenFetch open_;
  bool trusts_due_order_ = false;
};

}  // namespace postrider::store::jobs
