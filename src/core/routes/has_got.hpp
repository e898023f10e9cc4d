#pragma once
/// \file
/// The one answer to the question whether a route has got an event. No table records that, so it is
/// inferred from the route's filters, and from bounds on `seq`.
///
/// Invariant: `yes` and `no` are certain. A transfer drops an event only on `yes`.

#include <cstdint>
#include <memory>
#include <set>
#include <string>

#include <postrider/event.hpp>

#include "values/route_registry.hpp"

namespace postrider::core {

/// An event that a place is owed, or for which it has an open or failed delivery.
struct WaitingEvent {
  std::int64_t seq = 0;
  std::shared_ptr<const Event> event;  ///< It has no payload, and is null if it has been deleted.
  std::string malformed = {};
  std::set<std::string> owed_to = {};  ///< In a backfill, the routes that need not be owed it.
  bool is_job = false;                 ///< It is a delivery, and that is a job.
};

[[nodiscard]] bool asks_for(const Route& route, const WaitingEvent& waiting);
/// Tells whether any present definition of the stored route with this name does.
[[nodiscard]] bool asks_for(const RouteRegistry& registry, const std::string& route,
                            const WaitingEvent& waiting);

/// Returns the event after which the place has had no process, as far as that is known.
[[nodiscard]] std::int64_t unattended_after(const RouteRegistry& registry,
                                            const std::string& place);

enum class Got : std::uint8_t { no, unknown, yes };

/// In place of a name, it asks whether at least one route has got the event.
inline constexpr const char* any_route = "";

/// A route has got an event once it has sent it or made its job, or while it is owed the event and
/// has a process that asks for it. Requires: `place` is owed the event.
[[nodiscard]] Got has_got(const RouteRegistry& registry, const std::string& route,
                          const std::string& place, const WaitingEvent& waiting);

}  // namespace postrider::core
