#include "core/routes/has_got.hpp"

#include <algorithm>
#include <vector>

#include "core/routes/places.hpp"

namespace postrider::core {
namespace {

/// What a route has been while the backlog of a place came about.
struct RoutePast {
  std::vector<const KnownFilter*> filters;
  /// A new route's name had these before it was forgotten. Nothing tells until when.
  std::vector<const KnownFilter*> forgotten_filters;
  std::int64_t missed_up_to = 0;  ///< The route may be younger than the events up to this one.
  bool awaits_transfer = false;
};

// While a transfer is bringing the backlog to the route, it knows more than the record, whose
// filters already include those that the transfer is for.
RoutePast past_of(const RouteRegistry& registry, const RouteRecord& record,
                  const std::string& place) {
  RoutePast past;
  const auto* filters = &record.filters;
  if (const auto missed = record.missed_up_to.find(place); missed != record.missed_up_to.end())
    past.missed_up_to = missed->second;
  const auto open = std::ranges::find_if(registry.transfers, [&](const Transfer& each) {
    return each.from == place && each.is<transfer::Offer, transfer::LateHandOver>() &&
           std::ranges::count(each.to, record.name()) > 0;
  });
  past.awaits_transfer = open != registry.transfers.end();
  const auto* const offer = past.awaits_transfer ? open->as<transfer::Offer>() : nullptr;
  if (offer != nullptr) {
    filters = &offer->former_filters;
  } else if (past.awaits_transfer) {
    filters = &open->as<transfer::LateHandOver>()->filters;
    past.missed_up_to = open->as<transfer::LateHandOver>()->missed_up_to;
  }
  for (const auto& each : *filters) {
    if (offer == nullptr || each.route.name == record.name()) {
      past.filters.push_back(&each);
    } else if (Place::parse(each.route.name).route == record.name()) {
      past.forgotten_filters.push_back(&each);
    }
  }
  return past;
}

/// Tells whether the event waits beside the route, which may have been owed it and not sent it.
bool has_set_aside(const RouteRecord& record, const WaitingEvent& waiting) {
  return std::ranges::any_of(waiting.owed_to, [&](const std::string& name) {
    const auto place = Place::parse(name);
    return place.is_beside_route() &&
           (place.route == record.name() || record.former_names.contains(place.route));
  });
}

Got route_has_got(const RouteRegistry& registry, const RouteRecord& record, const RoutePast& past,
                  const WaitingEvent& waiting) {
  const bool is_owed = waiting.owed_to.contains(record.name());
  if (is_owed && record.is_absent()) {
    // A late rename gives a route what it may have got before, but nothing from its absence.
    const bool may_be_repeat =
        !record.former_names.empty() && waiting.seq <= record.absent_after_seq;
    return may_be_repeat ? Got::unknown : Got::no;
  }
  if (is_owed) return asks_for(registry, record.name(), waiting) ? Got::yes : Got::unknown;
  if (record.presence == Presence::of_handlers || record.presence == Presence::unknown)
    return asks_for(registry, record.name(), waiting) ? Got::unknown : Got::no;
  const auto asks = [&](const KnownFilter* each) { return asks_for(each->route, waiting); };
  const auto may_have_taken = [&](const KnownFilter* each) {
    return waiting.seq <= each->last_seq && asks(each);
  };
  if (std::ranges::none_of(past.filters, may_have_taken))
    return std::ranges::any_of(past.forgotten_filters, asks) ? Got::unknown : Got::no;
  if (has_set_aside(record, waiting)) return Got::unknown;
  // The event may have been routed while its offer was open, and so by the present filter.
  const bool has_always_asked =
      std::ranges::all_of(past.filters, asks) && asks_for(registry, record.name(), waiting);
  return has_always_asked && waiting.seq > past.missed_up_to ? Got::yes : Got::unknown;
}

// A filter that came after such an event has been offered it, unless another route had got it.
Got any_route_has_got(const RouteRegistry& registry, const std::string& place,
                      const WaitingEvent& waiting) {
  const bool has_been_offered = waiting.seq > unattended_after(registry, place);
  auto best = Got::no;
  for (const auto& [name, record] : registry.routes) {
    const auto past = past_of(registry, record, place);
    const auto got = route_has_got(registry, record, past, waiting);
    const bool gets_offers = !record.filters.empty();
    const bool is_owed = record.is_absent() && waiting.owed_to.contains(name);
    if (got == Got::yes || (got == Got::unknown && has_been_offered && gets_offers && !is_owed &&
                            !past.awaits_transfer && asks_for(registry, name, waiting)))
      return Got::yes;
    best = std::max(best, got);
  }
  return best;
}

}  // namespace

// As in the relay, an event whose headers cannot be read fails on every route of its type.
bool asks_for(const Route& route, const WaitingEvent& waiting) {
  if (!waiting.event) return false;
  return waiting.malformed.empty() ? matches(route, *waiting.event)
                                   : matches(route, waiting.event->type);
}

bool asks_for(const RouteRegistry& registry, const std::string& route,
              const WaitingEvent& waiting) {
  const auto found = registry.routes.find(route);
  return found != registry.routes.end() &&
         std::ranges::any_of(definitions_of(found->second),
                             [&](const Route* each) { return asks_for(*each, waiting); });
}

std::int64_t unattended_after(const RouteRegistry& registry, const std::string& place) {
  if (const auto* const record = find_in_force(registry, place))
    return record->is_absent() ? record->absent_after_seq : highest_seq;
  for (const auto& each : registry.transfers) {
    if (each.from != place) continue;
    if (const auto* const retirement = each.as<transfer::Retire>()) return retirement->kept_up_to;
    if (const auto* const late = each.as<transfer::LateHandOver>()) return late->wanted_up_to;
  }
  return highest_seq;
}

Got has_got(const RouteRegistry& registry, const std::string& route, const std::string& place,
            const WaitingEvent& waiting) {
  if (route == any_route) return any_route_has_got(registry, place, waiting);
  const auto found = registry.routes.find(route);
  if (found == registry.routes.end()) return Got::unknown;
  return route_has_got(registry, found->second, past_of(registry, found->second, place), waiting);
}

}  // namespace postrider::core
