#pragma once
/// \file
/// Works out what replays have done with an event. A replay to a publishing route stores only its
/// filter and its position, so this repeats the choice that it has made when it passed the event.

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "features/events/event_search.hpp"
#include "features/events/timeline.hpp"
#include "runtime/replay/replay.hpp"

namespace postrider::inspect {

/// Ownership: borrows `tables`. Thread safety: one thread at a time.
class ReplayHistory {
 public:
  /// Reads the replays that reach `min_seq` or a later event. `current_routes` are assumed for a
  /// replay whose route was not recorded.
  static Result<ReplayHistory> read(Tables& tables, Seq min_seq, RecordedRoutes current_routes);

  /// Updates the entries of the routes that have replayed `event`, and adds those that are missing.
  Result<void> apply(const EventSummary& event, std::vector<TimelineEntry>& entries);
  /// Returns the summary of an event whose rows alone are summarized as `discarded`.
  Result<DeliverySummary> summary_of_discarded(const EventSummary& event);

 private:
  ReplayHistory(Tables& tables, RecordedRoutes current_routes)
      : tables_(&tables), current_routes_(std::move(current_routes)) {}

  /// Returns the newest first.
  [[nodiscard]] std::vector<const replay::Replay*> selecting(const EventSummary& event) const;
  /// Returns the route as it was during the replay, if that is known.
  Result<std::optional<RecordedRoute>> route_of(const replay::Replay& replay);

  Tables* tables_;
  RecordedRoutes current_routes_;
  std::vector<replay::Replay> replays_;
  std::map<std::int64_t, std::optional<RecordedRoute>> routes_by_replay_;
};

/// Corrects the summaries of the events that were discarded and then replayed.
Result<void> summarize_replayed(Tables& tables, std::span<FoundEvent> events);

}  // namespace postrider::inspect
