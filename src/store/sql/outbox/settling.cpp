#include "store/sql/outbox/settling.hpp"

#include <algorithm>
#include <set>
#include <vector>

#include "base/assert.hpp"
#include "base/try.hpp"
#include "store/common/durations_codec.hpp"
#include "store/common/finders/deferred_jobs.hpp"
#include "store/sql/outbox/owed_events.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store {
namespace {

/// Binds what every new or changed row has.
template <class Change>
void bind_outcome(Query& row, const Change& change, Timestamp now) {
  row.bind_id(":id", change.id.value()).bind(":status", to_string(change.status));
  row.bind(":failure_code", change.failure_code).bind(":failure_detail", change.failure_detail);
  const bool open = change.status == DeliveryStatus::held ||
                    change.status == DeliveryStatus::pending ||
                    change.status == DeliveryStatus::dispatched;
  if (!open) row.bind(":finished_at", now);
  if (change.status == DeliveryStatus::pending)
    row.bind(":available_at", now + change.available_in);
}

/// Binds what a new job does not have.
template <class Change>
void bind_dispatch(Query& row, const Change& change, Timestamp now) {
  row.bind(":attempts", change.attempts).bind(":ambiguous", std::int64_t{change.ambiguous});
  row.bind_if(":dispatch_id", id_text(change.dispatch_id));
  if (change.status == DeliveryStatus::dispatched) row.bind(":dispatched_at", now);
}

/// SQLite cannot add to a time with the precision of microseconds.
Result<void> bind_timeout(Session& session, AnyQuery& row, const DeliveryUpdate& update,
                          Timestamp now) {
  if (update.status != DeliveryStatus::dispatched || !row.has(":delivery_timeout_at")) return {};
  const auto timeout =
      first_integer(session.named("deliveries_timeout").bind_id(":id", update.id.value()));
  if (!timeout) return timeout.error();
  row.bind(":delivery_timeout_at", now + milliseconds(timeout->value_or(0)));
  return {};
}

Result<void> apply_updates(Session& session, std::span<const DeliveryUpdate> updates, Timestamp now,
                           SettleResult& result) {
  Result<void> bound;
  const auto bind = [&](AnyQuery& row, std::size_t i) {
    const auto& update = updates[i];
    row.bind(":expected_status", to_string(update.expected_status));
    row.bind_if(":expected_dispatch_id", id_text(update.expected_dispatch_id));
    row.bind_if(":ordering_key", update.ordering_key);
    bind_outcome(row, update, now);
    bind_dispatch(row, update, now);
    if (bound) bound = bind_timeout(session, row, update, now);
  };
  const auto read = [&](Query& row, std::size_t i) -> Result<void> {
    if (!bound) return bound;
    const auto changed = session.changed_by(row);
    if (!changed) return changed.error();
    if (!*changed) result.stale_deliveries.push_back(updates[i].id);
    return {};
  };
  return session.run_each("deliveries_update", updates.size(), bind, read);
}

}  // namespace

void assert_leases(const SettleRequest& request) {
  std::set<Partition> leased;
  for (const auto& lease : request.leases)
    leased.insert(lease.partition);
  const auto is_leased = [&](const auto& row) { return leased.contains(row.partition); };
  const auto all_leased = [&](const auto& rows) {
    return std::all_of(rows.begin(), rows.end(), is_leased);
  };
  POSTRIDER_ASSERT(all_leased(request.routed) && all_leased(request.deliveries) &&
                   all_leased(request.updates) && all_leased(request.suspicions));
}

void bind_new_delivery(Query& row, const NewDelivery& delivery, Timestamp now) {
  bind_outcome(row, delivery, now);
  if (delivery.status != DeliveryStatus::pending) row.bind(":available_at", now);
  row.bind(":event_seq", delivery.event_seq.value())
      .bind_id(":event_id", delivery.event_id.value());
  row.bind(":route", delivery.route).bind(":on_failed", to_string(delivery.on_failed));
  row.bind(":retry_delays", encode_durations(delivery.retry_delays));
  row.bind(":timeout_ms", delivery.timeout.count());
  if (delivery.job) {
    bind_job_policy(row.bind(":transport", to_string(delivery.job->transport)),
                    delivery.job->policy);
    row.bind_if(":expires_at", delivery.job->expires_at);
    return;
  }
  bind_dispatch(row.bind_if(":ordering_key", delivery.ordering_key), delivery, now);
  if (delivery.status == DeliveryStatus::dispatched) {
    row.bind(":delivery_timeout_at", now + delivery.timeout);
  }
}

Result<void> free_running_keys(Session& session, const SettleRequest& request) {
  std::set<std::pair<std::string_view, std::string_view>> freed;
  for (const auto& delivery : request.deliveries) {
    if (!delivery.job || !claims_unique_key(delivery)) continue;
    const auto& policy = delivery.job->policy;
    if (!freed.emplace(policy.job, policy.unique_key).second) continue;
    auto row = session.named("jobs_free_running_key");
    row.bind(":job", policy.job).bind(":unique_key", policy.unique_key);
    POSTRIDER_TRY(row.bind(":event_seq", delivery.event_seq.value()).run_queued());
  }
  return {};
}

Result<void> settle_changes(Session& session, const SettleRequest& request, Timestamp now,
                            SettleResult& result) {
  if (auto done = apply_updates(session, request.updates, now, result); !done) return done;
  for (const auto& id : request.released) {
    auto done = session.named("deliveries_release").bind_id(":id", id.value()).run_queued();
    if (!done) return done;
  }
  for (const auto& route : request.stopped_routes) {
    auto row = session.named("routes_pause");
    row.bind(":route", route).bind(":kind", "stopped").bind(":paused_by", "postrider");
    row.bind(":reason", "a dead letter on a route with on_failed = stop").bind(":now", now);
    if (auto done = session.inserted_by(row); !done) return done.error();
  }
  for (const auto& [route, remaining] : request.throttles) {
    auto row = session.named("throttles_extend");
    row.bind(":route", route).bind(":throttled_until", now + remaining);
    if (auto done = row.run_queued(); !done) return done;
  }
  for (const auto& [partition, suspicion] : request.suspicions) {
    const auto& route = std::ranges::find(request.leases, partition, &Lease::partition)->route;
    auto row =
        session.named(route.empty() ? "partitions_set_suspicion" : "route_leases_set_suspicion");
    route.empty() ? row.bind(":partition", partition.value()) : row.bind(":route", route);
    row.bind(":crashes", suspicion.crashes);
    if (suspicion.probe_seq) row.bind(":probe_seq", suspicion.probe_seq->value());
    if (auto done = row.run_queued(); !done) return done;
  }
  return apply_owed_changes(session, owed_changes(request, result.stale_events));
}

}  // namespace postrider::store
