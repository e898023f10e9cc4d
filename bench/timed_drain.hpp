#pragma once
/// \file
/// A relay with default options that loops until a backlog is settled, and a watch beside it.

#include <cstddef>
#include <functional>
#include <memory>

#include <postrider/publisher.hpp>
#include <postrider/schema.hpp>
#include <postrider/store.hpp>

#include "values/event_source.hpp"

namespace postrider::bench {

void create_tables(Migrator& migrator);

/// Writes events with 300-byte payloads that belong to 50,000 aggregates.
void write_backlog(Store& store, std::size_t events);

struct DrainTimes {
  double seconds = 0;       ///< from before the first connection to the commit of the last settle
  double idle_look_ms = 0;  ///< the median of claims that find nothing afterwards
};

/// Calls `on_settled` after each settle. Throws unless all `events` are delivered at once.
[[nodiscard]] DrainTimes timed_drain(
    RelayStore source, std::unique_ptr<Publisher> publisher, std::size_t events,
    std::function<void()> on_settled = [] {});

}  // namespace postrider::bench
