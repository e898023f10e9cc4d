#pragma once
/// \file
/// What is fixed for a run: configuration, workload, and how much goes wrong. All of it is drawn
/// per seed, as a fault that strikes in every run hides the states that only its absence reaches.

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include <postrider/relay_values.hpp>
#include <postrider/route.hpp>

#include "simulator/choices.hpp"

namespace postrider::simulation {

inline constexpr std::string_view known_type = "known";
/// No route matches it until relays are restarted with a newer configuration.
/// It is a saga's reply, so it must be held even by a relay that discards what has no route.
inline constexpr std::string_view new_type = "saga.new.reply";
/// With `Setup::has_filters`, each route takes only some of these.
inline constexpr auto filtered_types =
    std::to_array<std::string_view>({known_type, "second", "third"});
/// The payload that kills whoever sends it.
inline constexpr std::string_view poison = "poison";
/// The payload that every destination answers with "unavailable".
inline constexpr std::string_view unwelcome = "unwelcome";
inline constexpr std::size_t large_payload_bytes = 300;

struct Setup {
  std::size_t relays = 1;
  std::int32_t partitions = 1;
  bool continuous = true;
  RelayOptions options;
  std::vector<Route> routes;  ///< job routes come last

  std::size_t aggregates = 1;
  bool has_new_type = false;  ///< the events of the first aggregate are of `new_type`
  bool has_filters = false;
  bool has_poison = false;
  bool has_late_commits = false;  ///< as on PostgreSQL; else `seq` is commit order, as on SQLite
  unsigned delayed_percent = 0;   ///< of events

  unsigned store_fault_percent = 0;    ///< of calls
  unsigned message_fault_percent = 0;  ///< of attempts
  /// The first route's destination is down until the second route has everything.
  bool has_long_outage = false;

  bool has_unwelcome_event = false;
  bool has_large_events = false;  ///< a few of them fill `batch_bytes`
  /// The run ends with a long and slow queue of one aggregate, followed by an event of another.
  bool has_busy_aggregate = false;

  bool owes = false;  ///< The store keeps owed events and route leases, so nothing is parked.
  bool splits_partitions = false;  ///< No relay gets more than half of them.
  /// If processes have different routes: those that each one lacks when the faults have ended, with
  /// a bit for each route. Until then, each start draws them.
  std::vector<std::size_t> lacked_routes;
};

[[nodiscard]] Setup draw_setup(Choices& choices);
/// Draws the setup of the world `routes`.
[[nodiscard]] Setup draw_setup_with_owed_events(Choices& choices);
/// Draws the setup of the world `filters`: routes that overlap in part, and jobs with serial keys.
[[nodiscard]] Setup draw_setup_with_filters(Choices& choices);

}  // namespace postrider::simulation
