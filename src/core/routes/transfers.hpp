#pragma once
/// \file
/// Decides what a transfer does with each event of a page.
///
/// Invariant: an event leaves a place only for another place, as a job, because its route has
/// already got it under another name, or because the route is retired.

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/routes/has_got.hpp"
#include "values/route_registry.hpp"

namespace postrider::core {

struct TransferPage {
  std::vector<WaitingEvent> events;  ///< in ascending order
  bool has_more = false;
  std::int64_t searched_up_to = 0;  ///< It is set if the search went beyond the last event.
  /// The next event cannot move before a reader or a worker has finished with it.
  bool must_wait = false;
};

struct EventMove {
  WaitingEvent waiting;
  std::vector<std::string> to = {};  ///< A delivery goes to one place, unless it only fails.
  bool leaves = false;
  /// An owed event becomes a dead letter of `unrouted_route`, and a job one of its new route.
  bool fails = false;
};

struct TransferStep {
  std::string from;
  bool moves_deliveries = false;
  std::vector<EventMove> moves = {};
  /// The jobs that move, and the events that leave for no other place, become its jobs.
  std::optional<Route> job_route = {};
  /// After the moves, the place's owed events above this number are discarded.
  std::optional<std::int64_t> discards_after = {};
  bool is_last = false;
  /// It is set for a backfill, whose page has ended at `reached_seq`.
  std::optional<transfer::Backfill> backfill = {};
  std::int64_t reached_seq = 0;
};

/// Returns the first stored transfer, or else one for a job route that has returned. It passes over
/// those from the `blocked` places, and those that share a place with one that it has passed over.
/// The job routes take turns, for which `last_moved` is the place of the previous page.
[[nodiscard]] std::optional<Transfer> next_transfer(const RouteRegistry& registry,
                                                    std::set<std::string> blocked = {},
                                                    const std::string& last_moved = {});

/// Queues a backfill of the events after `after_seq`. Requires: the job route `name` is stored.
void begin_backfill(RouteRegistry& registry, const std::string& name,
                    const transfer::Backfill& backfill, std::int64_t after_seq = 0);

/// Decides one page, and moves the position of `transfer` past it.
[[nodiscard]] TransferStep advance(RouteRegistry& registry, Transfer& transfer, TransferPage page);

}  // namespace postrider::core
