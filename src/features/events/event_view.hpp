#pragma once
/// \file
/// Events as people and scripts see them. Never a payload unless it was asked for, never the value
/// of a header.

#include <string>
#include <vector>

#include <postrider/listing.hpp>

#include "cli/console.hpp"
#include "features/events/event_search.hpp"
#include "features/events/timeline.hpp"

namespace postrider::cli {

[[nodiscard]] std::string events_text(const std::vector<inspect::FoundEvent>& events,
                                      const Console& console);
[[nodiscard]] std::string events_json(const inspect::SearchResult& result);
/// Returns one line of `events --follow`.
[[nodiscard]] std::string followed_event_line(const inspect::FoundEvent& event, bool json);

/// One event with its deliveries, their history included.
struct ShownEvent {
  EventDetail event;
  inspect::DeliverySummary delivery = inspect::DeliverySummary::unrouted;
  std::vector<ListedDelivery> deliveries;
  inspect::Timeline timeline;
};

[[nodiscard]] std::string event_text(const ShownEvent& shown, const Console& console);
[[nodiscard]] std::string event_json(const ShownEvent& shown);

}  // namespace postrider::cli
