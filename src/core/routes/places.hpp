#pragma once
/// \file
/// Answers questions about a registry, and changes nothing.
///
/// Invariant: a stored name has one *target* in force, which is its destination's digest or its
/// job. Each running holder belongs to one stored route, perhaps under a former or a future name.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "values/reservations.hpp"
#include "values/route_registry.hpp"

namespace postrider::core {

using RouteHolders = std::vector<const RouteHolder*>;

// ---- routes

/// These two leave out the routes of an app's handlers, to which no rule applies.
[[nodiscard]] const RouteRecord* find_in_force(const RouteRegistry& registry,
                                               const std::string& name);
[[nodiscard]] std::vector<std::string> route_names(const RouteRegistry& registry);
/// Returns every definition that takes events under the route's name, with its versions.
[[nodiscard]] std::vector<const Route*> definitions_of(const RouteRecord& record);
/// A place that is no stored route counts as absent too.
[[nodiscard]] bool is_absent(const RouteRegistry& registry, const std::string& place);
/// Such a place sends nothing, so that no event overtakes the work that is being moved.
[[nodiscard]] bool is_in_transfer(const RouteRegistry& registry, const std::string& place);
[[nodiscard]] std::set<std::string> routes_in_transfer(const RouteRegistry& registry);

/// Tells whether workers take the route's owed events themselves, so that no relay makes its jobs.
[[nodiscard]] bool is_reserved_from(const RouteRecord& record);
/// Returns what `outbox_subscribers` has to hold.
[[nodiscard]] std::vector<StoredSubscriber> subscribers_of(const RouteRegistry& registry);

// ---- targets

/// A subscriber's versions are one consumer under any name, so their filters are always united.
inline constexpr const char* subscribers_target = "(subscriber)";

[[nodiscard]] std::string target_of(const RouteHolder& holder);
[[nodiscard]] std::string target_of(const RouteDefinition& definition);
[[nodiscard]] std::string target_of(const RouteRecord& record);
/// A digest may lack its second part, which follows a dot, or be empty. It then says less.
[[nodiscard]] bool may_be_one_destination(const std::string& digest, const std::string& other);
/// Returns the route's target with its variant.
[[nodiscard]] std::string whole_target_of(const RouteRecord& record);
/// Tells whether both digests have a variant, and those differ.
[[nodiscard]] bool are_other_variants(const std::string& digest, const std::string& other);
[[nodiscard]] const std::string& digest_of(const RouteRecord& record);
/// Another variant is a rotated secret if it asks for the same events, and else another target.
[[nodiscard]] bool has_target_of(const RouteHolder& holder, const RouteRecord& record);
/// Tells whether every filter that the route is known to have had is that of `route`.
[[nodiscard]] bool has_always_had_filter(const RouteRecord& record, const Route& route);

// ---- processes

[[nodiscard]] bool holds_lease(const RouteRegistry& registry, const std::string& process);
[[nodiscard]] bool is_running(const RouteRegistry& registry, const RouteHolder& holder);
/// Returns the processes whose leases let them send on the route, if they have it.
[[nodiscard]] std::set<std::string> senders_of(const RouteRegistry& registry,
                                               const std::string& name);
/// Tells whether one of those has no holders, as a bare `Relay`.
[[nodiscard]] bool has_older_sender(const RouteRegistry& registry, const std::string& name);
/// Tells whether a process runs that has other routes than subscribers.
[[nodiscard]] bool has_running_relay(const RouteRegistry& registry);
/// Tells whether every owner of a partition has only subscribers.
[[nodiscard]] bool is_read_by_workers(const RouteRegistry& registry);

/// Returns the name of the stored route that the holder means, or its own name if there is none.
[[nodiscard]] std::string place_of(const RouteRegistry& registry, const RouteHolder& holder);
/// Returns the running holders of each route, the newest first.
[[nodiscard]] std::map<std::string, RouteHolders> holders_by_route(const RouteRegistry& registry);
/// Returns those of one route. It costs as much as asking for all.
[[nodiscard]] RouteHolders holders_of(const RouteRegistry& registry, const std::string& name);

/// Tells whether the holder's definition may send the route's events. Another destination may do
/// so only while all definitions ask for the same events.
[[nodiscard]] bool may_serve(const RouteRegistry& registry, const RouteHolder& holder);

}  // namespace postrider::core
