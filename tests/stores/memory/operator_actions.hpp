#pragma once
/// \file
/// The few things that a simulated operator reads and changes in a `MemoryDatabase`. Nothing is
/// audited. Each function takes the database's lock, and an empty `now` means the database's clock.

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "stores/memory/memory_store.hpp"

namespace postrider::testing {

/// Returns all deliveries, those of the newest event first.
[[nodiscard]] std::vector<Delivery> deliveries_in(const MemoryDatabase& database);
/// Returns the dead letters, those of the oldest event first.
[[nodiscard]] std::vector<Delivery> dead_letters_in(const MemoryDatabase& database);
[[nodiscard]] std::size_t count_unrouted_events(const MemoryDatabase& database);
/// Returns the failures of this row of a job and of its later generations.
[[nodiscard]] std::vector<JobFailure> job_failures_in(const MemoryDatabase& database,
                                                      const DeliveryId& id);

/// Returns the id of the next generation, or nothing if an open job has the same unique key.
/// Requires: `id` is a dead letter.
std::optional<DeliveryId> retry_dead_letter(MemoryDatabase& database, const DeliveryId& id,
                                            std::optional<Timestamp> now = {});
/// Requires: `id` is a dead letter.
void discard_dead_letter(MemoryDatabase& database, const DeliveryId& id,
                         std::optional<Timestamp> now = {});
/// Cancels a waiting job, or asks a running one to stop. A job that has ended stays as it is.
void cancel_job(MemoryDatabase& database, const DeliveryId& id, Timestamp now);

[[nodiscard]] bool is_route_paused(const MemoryDatabase& database, const std::string& route);
void pause_route(MemoryDatabase& database, const std::string& route);
/// Also ends the route's throttle.
void resume_route(MemoryDatabase& database, const std::string& route);

}  // namespace postrider::testing
