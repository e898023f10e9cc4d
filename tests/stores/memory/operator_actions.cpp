#include "stores/memory/operator_actions.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/assert.hpp"
#include "stores/memory/memory_database.hpp"

namespace postrider::testing {
namespace {

Delivery dead_letter_with_id(const Tables& tables, const DeliveryId& id) {
  const auto* const dead = tables.find_delivery(id);
  POSTRIDER_ASSERT(dead != nullptr && dead->status == DeliveryStatus::failed);
  POSTRIDER_ASSERT(tables.is_open({dead->event_seq, dead->route, dead->generation}));
  return *dead;
}

Delivery next_generation(const Delivery& dead, DeliveryId id, Timestamp now) {
  Delivery next;
  next.id = id;
  next.event_seq = dead.event_seq;
  next.event_id = dead.event_id;
  next.route = dead.route;
  next.ordering_key = dead.ordering_key;
  next.retry_delays = dead.retry_delays;
  next.timeout = dead.timeout;
  next.on_failed = dead.on_failed;
  next.available_at = now;
  next.generation = dead.generation + 1;
  return next;
}

/// Keeps the policy, and resets the counters.
JobColumns next_generation(const JobColumns& dead) {
  JobColumns next;
  next.policy = dead.policy;
  next.transport = dead.transport;
  next.checkpoint = dead.checkpoint;
  next.expires_at = dead.expires_at;
  return next;
}

/// Tells the relay that owns the delivery's partition that an operator has changed it.
void bump_partition(Tables& tables, const Delivery& delivery) {
  ++tables.partition(tables.event_of(delivery).partition).generation;
}

}  // namespace

std::vector<Delivery> deliveries_in(const MemoryDatabase& database) {
  const MutexLock lock(database.mutex);
  return database.tables.deliveries() | std::views::values | std::views::reverse |
         std::ranges::to<std::vector>();
}

std::vector<Delivery> dead_letters_in(const MemoryDatabase& database) {
  const MutexLock lock(database.mutex);
  std::vector<Delivery> dead;
  for (const auto* delivery : database.tables.open_deliveries()) {
    if (delivery->status == DeliveryStatus::failed) dead.push_back(*delivery);
  }
  return dead;
}

std::size_t count_unrouted_events(const MemoryDatabase& database) {
  const MutexLock lock(database.mutex);
  return static_cast<std::size_t>(std::ranges::count_if(
      database.tables.events(), [](const auto& event) { return !event.second.routed_at; }));
}

std::vector<JobFailure> job_failures_in(const MemoryDatabase& database, const DeliveryId& id) {
  const MutexLock lock(database.mutex);
  const auto& tables = database.tables;
  std::vector<JobFailure> failures;
  for (const auto* row : tables.generations_of(id)) {
    if (row->generation < tables.find_delivery(id)->generation) continue;
    for (const auto& failure : tables.find_job(row->id)->failures)
      failures.emplace_back(failure).generation = row->generation;
  }
  return failures;
}

std::optional<DeliveryId> retry_dead_letter(MemoryDatabase& database, const DeliveryId& id,
                                            std::optional<Timestamp> now) {
  const MutexLock lock(database.mutex);
  auto& tables = database.tables;
  const auto dead = dead_letter_with_id(tables, id);
  const DeliveryId next_id(database.ids.next());
  auto next = next_generation(dead, next_id, database.time_of(now));
  const auto* const job = tables.find_job(id);
  const bool is_inserted = job == nullptr
                               ? tables.insert_delivery(std::move(next))
                               : tables.insert_job(std::move(next), next_generation(*job));
  if (!is_inserted) return std::nullopt;
  bump_partition(tables, dead);
  return next_id;
}

void discard_dead_letter(MemoryDatabase& database, const DeliveryId& id,
                         std::optional<Timestamp> now) {
  const MutexLock lock(database.mutex);
  auto dead = dead_letter_with_id(database.tables, id);
  dead.status = DeliveryStatus::discarded;
  dead.finished_at = database.time_of(now);
  bump_partition(database.tables, dead);
  database.tables.write_delivery(std::move(dead));
}

void cancel_job(MemoryDatabase& database, const DeliveryId& id, Timestamp now) {
  const MutexLock lock(database.mutex);
  auto& tables = database.tables;
  if (tables.find_job(id) == nullptr) return;
  auto delivery = *tables.generations_of(id).back();
  auto job = *tables.find_job(delivery.id);
  if (delivery.status == DeliveryStatus::pending) {
    delivery.status = DeliveryStatus::cancelled;
    delivery.finished_at = now;
    delivery.failure_code = job_code::cancelled;
    delivery.failure_detail.clear();
  } else if (delivery.status != DeliveryStatus::dispatched || job.cancel_requested_at) {
    return;
  }
  job.cancel_requested_at = now;
  tables.write_job(std::move(delivery), std::move(job));
}

bool is_route_paused(const MemoryDatabase& database, const std::string& route) {
  const MutexLock lock(database.mutex);
  return database.tables.paused_routes().contains(route);
}

void pause_route(MemoryDatabase& database, const std::string& route) {
  const MutexLock lock(database.mutex);
  database.tables.paused_routes().insert(route);
}

void resume_route(MemoryDatabase& database, const std::string& route) {
  const MutexLock lock(database.mutex);
  database.tables.throttles().erase(route);
  database.tables.paused_routes().erase(route);
}

}  // namespace postrider::testing
