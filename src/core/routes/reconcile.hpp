#pragma once
/// \file
/// Derives the stored routes from the facts: which process has which definition, and who holds
/// leases. Any process may do that at any time, and a second call changes nothing.
///
/// Invariant: work is dropped only for a route that no process has, and only on an operator's word.

#include <cstdint>
#include <string>
#include <vector>

#include "values/route_registry.hpp"

namespace postrider::core {

/// What the calling process's configuration says about the routes that it lacks.
struct RoutePolicy {
  std::string owner = program_relays;
  /// For how long a process without a lease, or a version of a route, counts after its renewal.
  milliseconds term{30'000};
  bool counts_absences = false;
  std::vector<std::string> retired = {};
  milliseconds lapse_after{0};  ///< Zero means never.
  Unrouted unrouted = Unrouted::hold;
  /// A reader that stops had found no event after this one, so later ones came after its routes.
  std::int64_t read_up_to = highest_seq;
  /// The configuration has lost these routes since it registered them. See `register_routes`.
  std::vector<std::string> withdrawn = {};
  /// The process's subscribers that get the retained events if they are new.
  std::vector<std::string> from_beginning = {};

  /// How often a process counts absences, and looks at a registry that is at rest.
  [[nodiscard]] milliseconds interval() const;
};

struct RouteChange {
  enum class Kind : std::uint8_t {
    added,
    changed,     ///< It has another filter, or other options for its rows.
    redirected,  ///< It has another destination or job.
    renamed,
    absent,
    returned,
    retired,
    lapsed,
  };

  Kind kind = Kind::added;
  std::string route;
  std::string former_name = {};
  friend bool operator==(const RouteChange&, const RouteChange&) = default;
};

using RouteChanges = std::vector<RouteChange>;

RouteChanges reconcile(RouteRegistry& registry, const RoutePolicy& policy);

/// Removes the route from all owners. Its waiting work stays in its place.
void forget_route(RouteRegistry& registry, const std::string& name);
/// From now on, the name means a new route, and no rollback. Returns whether a route had it.
bool free_former_name(RouteRegistry& registry, const std::string& name);
/// Returns the transfer that ends the events which came after the route's last process.
[[nodiscard]] Transfer retirement_of(const RouteRegistry& registry, const std::string& name,
                                     Unrouted unrouted);
/// Returns the last event from before that.
[[nodiscard]] std::int64_t last_event_wanted(const RouteRegistry& registry,
                                             const std::string& name);

}  // namespace postrider::core
