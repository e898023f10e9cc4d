#pragma once
/// \file
/// Chooses the jobs of a fetch so that the keys of a lane take turns.
///
/// A job takes its turn under its fairness key, or else its serial key. A key stands in line from
/// the due time of its first job, and goes to the back when a job of it is fetched. So keys that
/// have one job each run oldest first, and a backlog does not help its key. Jobs without a key
/// alternate with all the others. A job that comes back before it has started keeps its turn.
///
/// A fetch cannot look at every key. It compares those at the front of the lane, those that it has
/// served last, and the next few of a walk through the index of keys. The walk stays at a key until
/// that has had its turn, so each lap serves every key once.
///
/// The choice is only a preference and is kept in memory. The store still checks and locks each
/// job, and fills the rest of the batch by due time.

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <postrider/job.hpp>

#include "store/common/finders/keyless_search.hpp"
#include "store/common/finders/lane_reads.hpp"

namespace postrider::store {

class LaneTurns {
 public:
  /// A fetch looks at this many jobs and keys more than it wants.
  static constexpr std::size_t margin = 16;

  /// Returns the jobs to fetch first, in order, with a few to spare. None means that the order of
  /// due times is right. Cost: follows `wanted`, apart from the `KeylessSearch`.
  Result<WaitingJobs> choose(LaneReads& reads, std::size_t wanted, Timestamp now);
  /// What the last `choose` did.
  enum class Choice : std::uint8_t {
    none,    ///< It read nothing, because the fetches of the last moment had room for every job.
    oldest,  ///< It found that the order of due times is right.
    dealt,   ///< It returned the jobs that it found, if any.
  };
  [[nodiscard]] Choice last_choice() const { return choice_; }
  /// Says which jobs the fetch has dispatched. Those of other lanes are ignored.
  void on_fetched(const std::set<Uuid>& ids);
  /// A fetch has taken the oldest jobs without a choice, and left others. Returns whether it was
  /// the turn of each.
  bool on_fetched_oldest(WaitingJobs jobs, Timestamp now);

 private:
  /// A place in the line of keys: a time, and a count that orders the fetches of one moment.
  using Turn = std::pair<Timestamp, std::uint64_t>;
  using JobsByPlace = std::map<JobPlace, WaitingJob>;
  using KeySets = std::array<std::set<std::string>, 2>;  // by KeyKind

  /// What a fetch has changed, in case the job comes back to its place.
  struct Fetched {
    Turn turn;
    std::uint64_t number = 0;
  };

  /// The walk through the keys of one kind.
  struct Walk {
    std::string after;
    std::optional<Turn> lap_started;
    // What the open fetch has seen.
    std::optional<std::vector<std::string>> keys;
    bool reached_end = false;
    std::map<std::string, WaitingJob> first_jobs;
  };

  Result<bool> is_in_order(LaneReads& reads, const WaitingJobs& front, std::size_t wanted) const;
  Result<void> walk_on(LaneReads& reads, KeyKind kind, std::size_t count, KeySets& keys);
  [[nodiscard]] WaitingJobs deal(const JobsByPlace& keyed, std::size_t count) const;
  [[nodiscard]] WaitingJobs alternate(WaitingJobs keyed, const JobsByPlace& keyless) const;
  [[nodiscard]] Turn turn_of(const WaitingJob& job) const;
  [[nodiscard]] bool keyless_goes_first(const JobPlace& keyless, const JobPlace& keyed) const;
  void mark_served(const WaitingJob& job, bool is_fetched);
  void advance(Walk& walk) const;

  Timestamp now_;
  Choice choice_ = Choice::none;
  std::size_t wanted_ = 0;
  bool sees_every_key_ = false;  ///< in the open fetch
  /// When a fetch last took every job that could start and still had room. Order does not matter
  /// then, so the fetches of the next moment make no choice, until one of them is full.
  std::optional<Timestamp> had_room_at_;
  std::uint64_t fetched_ = 0;
  std::map<std::string, Turn> served_;  ///< by key, with "" for the jobs that have none
  std::map<JobPlace, Fetched> fetched_jobs_;
  std::deque<std::pair<KeyKind, std::string>> recent_keys_;
  std::optional<bool> keyless_is_next_;
  std::array<Walk, 2> walks_;  ///< by KeyKind
  KeylessSearch keyless_;
  WaitingJobs offered_;  ///< by the open fetch, in order
};

/// The turns of all lanes that one worker or relay fetches. Thread safety: one thread at a time.
class TurnFinder {
 public:
  Result<WaitingJobs> choose(const JobLane& lane, LaneReads& reads, std::size_t wanted,
                             Timestamp now);
  /// Call it when the fetch has been committed.
  void on_fetched(const std::vector<Task>& tasks);

 private:
  std::map<JobLane, LaneTurns> lanes_;
  std::set<JobLane> open_;
};

}  // namespace postrider::store
