#include "features/events/timeline.hpp"

#include <algorithm>
#include <utility>

#include "base/try.hpp"
#include "features/events/event_search.hpp"
#include "features/events/replay_history.hpp"

namespace postrider::inspect {
namespace {

const char* timeline_state(DeliveryStatus status, bool is_job) {
  switch (status) {
    case DeliveryStatus::held:
    case DeliveryStatus::pending:
      break;
    case DeliveryStatus::dispatched:
      return "running";
    case DeliveryStatus::completed:
      return is_job ? "completed" : "delivered";
    case DeliveryStatus::failed:
      return "failed";
    case DeliveryStatus::discarded:
    case DeliveryStatus::cancelled:
      return "discarded";
  }
  return "waiting";
}

Result<TimelineEntry> stored_entry(Explainer& explainer, const ListedDelivery& listed) {
  auto explanation = POSTRIDER_TRY(explainer.explain(listed));
  const auto& delivery = listed.delivery;
  TimelineEntry entry;
  entry.route = delivery.route;
  entry.is_job = explanation.is_job;
  entry.state = timeline_state(delivery.status, entry.is_job);
  entry.at = delivery.finished_at ? delivery.finished_at : delivery.dispatched_at;
  entry.delivery = delivery;
  entry.reasons = std::move(explanation.reasons);
  return entry;
}

/// A route that matches the event and has no row for it. The entry has no time, because a route
/// that is paused, down or slow gets an event long after it was routed, and nothing records when.
TimelineEntry inferred_entry(const Explainer& explainer, const EventSummary& event,
                             const Route& route) {
  TimelineEntry entry{.route = route.name, .is_job = route.job.has_value(), .state = "delivered"};
  if (!event.routed_at) {
    entry.state = "waiting";
    entry.reasons = explainer.of_unrouted(route.name);
  } else if (entry.is_job) {
    entry.state = "skipped";
    entry.reasons.push_back(
        {"duplicate_job", "No job was created, because a job with its unique key was open."});
  }
  return entry;
}

TimelineEntry erased_entry(const Route& route) {
  TimelineEntry entry{.route = route.name, .is_job = route.job.has_value(), .state = "unknown"};
  entry.reasons.push_back(
      {"headers_erased", "The route filters on headers, and the event's content is erased."});
  return entry;
}

TimelineEntry unmatched_entry(const Explainer& explainer, const EventSummary& event) {
  TimelineEntry entry;
  entry.at = event.routed_at;
  entry.state = event.routed_at ? "skipped" : "waiting";
  if (event.routed_at) {
    entry.reasons.push_back({"no_route", "No route matched the event."});
  } else {
    entry.reasons = explainer.of_unrouted("");
  }
  return entry;
}

bool matches_without_headers(Route route, const Event& event) {
  route.match_headers.clear();
  return matches(route, event);
}

Result<void> add_inferred_entries(Tables& tables, const Explainer& explainer,
                                  const EventSummary& summary, const RecordedRoutes& routes,
                                  std::vector<TimelineEntry>& entries) {
  const auto stored = POSTRIDER_TRY(read_headers(tables, summary.seq));
  const auto event = event_to_match(summary, stored.headers);
  for (const auto& recorded : routes) {
    const auto& route = recorded.route;
    if (std::ranges::count(entries, route.name, &TimelineEntry::route) > 0) continue;
    if (matches(route, event)) {
      entries.push_back(inferred_entry(explainer, summary, route));
    } else if (stored.erased_at && summary.routed_at && matches_without_headers(route, event)) {
      entries.push_back(erased_entry(route));
    }
  }
  if (entries.empty() && !routes.empty()) entries.push_back(unmatched_entry(explainer, summary));
  return {};
}

/// An owed event leaves no row when its route is retired, so it would look delivered.
Result<void> mark_route_gaps(Tables& tables, const EventSummary& event,
                             std::vector<TimelineEntry>& entries) {
  if (!event.routed_at) return {};
  const auto gaps = POSTRIDER_TRY(tables.select<std::string, Timestamp>(
      "route_gaps_at", {{":seq", event.seq.value()}, {":routed_at", *event.routed_at}}));
  for (const auto& [route, at] : gaps) {
    const auto entry = std::ranges::find(entries, route, &TimelineEntry::route);
    if (entry == entries.end() || entry->delivery) continue;
    entry->state = "discarded";
    entry->at = at;
    entry->reasons = {
        Reason{"route_retired", "The route was retired before it had caught up with this event."}};
  }
  return {};
}

/// Whether the rows show that the event did not go through the routes' filters.
bool bypassed_routes(const std::vector<ListedDelivery>& deliveries) {
  return std::ranges::any_of(deliveries, [](const ListedDelivery& listed) {
    const auto& row = listed.delivery;
    const bool is_rerun = row.id.value() == row.event_id.value();
    return row.route == enqueue_route || is_rerun || row.status == DeliveryStatus::held;
  });
}

}  // namespace

Event event_to_match(const EventSummary& summary, Headers headers) {
  Event event;
  event.type = summary.type;
  event.aggregate = summary.aggregate;
  event.created_at = summary.created_at;
  event.headers = std::move(headers);
  return event;
}

Result<Timeline> timeline_of(Tables& tables, Explainer& explainer, const EventSummary& event,
                             const std::vector<ListedDelivery>& deliveries) {
  Timeline timeline;
  auto& entries = timeline.entries;
  for (const auto& listed : deliveries) {
    if (!listed.current) continue;
    auto entry = POSTRIDER_TRY(stored_entry(explainer, listed));
    entries.push_back(std::move(entry));
  }
  auto routes = explainer.current_routes();
  if (!bypassed_routes(deliveries)) {
    if (event.routed_at) {
      const auto recorded = POSTRIDER_TRY(routes_at(tables, *event.routed_at));
      timeline.routes_recorded = recorded.has_value();
      routes = recorded.value_or(routes);
    }
    POSTRIDER_TRY(add_inferred_entries(tables, explainer, event, routes, entries));
    POSTRIDER_TRY(mark_route_gaps(tables, event, entries));
    auto replays =
        POSTRIDER_TRY(ReplayHistory::read(tables, event.seq, explainer.current_routes()));
    POSTRIDER_TRY(replays.apply(event, entries));
  }
  for (auto& entry : entries) {
    for (const auto& recorded : routes) {
      if (recorded.route.name == entry.route) entry.address = recorded.address;
    }
  }
  std::ranges::sort(entries, {}, &TimelineEntry::route);
  return timeline;
}

}  // namespace postrider::inspect
