#pragma once
/// \file
/// Finds out what an operator should know before a job route gets the events that it has missed.
///
/// Thread safety: one thread at a time.

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <unordered_map>
#include <vector>

#include "runtime/replay/replayed_route.hpp"
#include "runtime/routes/route_jobs.hpp"

namespace postrider::replay {

struct JobOutlook {
  /// The missed events that would run after a newer event of their serial key, or without one, of
  /// their aggregate.
  std::int64_t follow_newer = 0;
  bool is_estimated = false;  ///< That number comes from a sample of the aggregates.
  bool is_ordered = false;    ///< The route promises an order for some missed events.
  /// The events without a job that were routed while the route asked for them. Their jobs have been
  /// deleted, and may have run. It includes those with a job under a forgotten name.
  std::int64_t purged_jobs = 0;
  bool has_forgotten_name = false;  ///< Some of them have such a job.
  Timestamp last_purged_at;         ///< When the newest of those was written.
  /// It is set if the purge may have taken selected events from before this time.
  std::optional<Timestamp> retained_since;

  /// A sample cannot rule that out.
  [[nodiscard]] bool breaks_order() const {
    return is_ordered && (follow_newer > 0 || is_estimated);
  }
};

/// Returns the time before which the purge may have removed events, if that is after `since`.
[[nodiscard]] Result<std::optional<Timestamp>> end_of_purged_history(Tables& tables,
                                                                     Timestamp since,
                                                                     milliseconds retention);

class JobSurvey {
 public:
  /// Ownership: borrows both.
  JobSurvey(Tables& tables, const ReplayedRoute& replayed) : tables_(tables), replayed_(replayed) {}

  /// `since` is the beginning of the selection.
  [[nodiscard]] Result<void> begin(Timestamp since, milliseconds retention);
  /// These two take the events of the route in the order of `seq`.
  [[nodiscard]] Result<void> add_missed(const Event& event, Timestamp routed_at,
                                        bool has_forgotten_job);
  void add_taken(const Event& event);
  /// Tells whether a newer event than a missed one of its key has got a job since `begin`.
  [[nodiscard]] Result<bool> has_been_overtaken(Tables& tables) const;

  /// The route has had these names, but they are free again, and may belong to another route.
  [[nodiscard]] const std::vector<std::string>& forgotten_names() const { return forgotten_names_; }
  [[nodiscard]] const JobOutlook& outlook() const { return outlook_; }

 private:
  struct Unpassed {
    std::int64_t first_seq = 0;
    std::int64_t events = 0;
  };

  /// Returns nothing for an event without an order.
  [[nodiscard]] std::optional<std::uint64_t> key_hash(const Event& event, bool& is_serial) const;
  [[nodiscard]] Result<void> read_forgotten_names();
  [[nodiscard]] bool has_had_name(const std::string& name) const;
  [[nodiscard]] Result<bool> has_had_job(const Event& event, Timestamp routed_at);

  Tables& tables_;
  const ReplayedRoute& replayed_;
  JobOutlook outlook_;
  std::optional<runtime::RouteJobs> jobs_;
  std::int64_t settled_seq_ = 0;
  std::vector<std::string> forgotten_names_;
  std::vector<std::tuple<std::int64_t, std::int64_t>> gaps_;  // Retirements have dropped these.
  // The route had these filters from `recorded_from_` until before `recorded_until_`.
  std::vector<Route> recorded_;
  Timestamp recorded_from_;
  Timestamp recorded_until_;
  // The missed events that no newer one has passed yet, by the hash of their key. Only hashes
  // that `sample_step_` divides are kept.
  std::unordered_map<std::uint64_t, Unpassed> unpassed_;
  std::uint64_t sample_step_ = 1;
};

}  // namespace postrider::replay
