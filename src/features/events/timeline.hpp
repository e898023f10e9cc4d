#pragma once
/// \file
/// What each route did with one event: its stored deliveries, and the routes and replays that took
/// it without leaving a row.

#include <optional>
#include <string>
#include <vector>

#include <postrider/listing.hpp>

#include "features/events/reasons.hpp"

namespace postrider::inspect {

struct TimelineEntry {
  std::string route = {};    ///< empty if no route matches
  std::string address = {};  ///< empty if it is not known
  bool is_job = false;
  std::string state = {};
  std::optional<Timestamp> at = {};  ///< when the state began, if that is known
  std::optional<Delivery> delivery = {};
  Reasons reasons = {};
};

struct Timeline {
  std::vector<TimelineEntry> entries;
  bool routes_recorded = true;  ///< if false, the current configuration was assumed
};

/// Returns the parts of an event by which routes and replays select it.
[[nodiscard]] Event event_to_match(const EventSummary& summary, Headers headers = {});

/// `deliveries` are all rows of `event`.
Result<Timeline> timeline_of(Tables& tables, Explainer& explainer, const EventSummary& event,
                             const std::vector<ListedDelivery>& deliveries);

}  // namespace postrider::inspect
