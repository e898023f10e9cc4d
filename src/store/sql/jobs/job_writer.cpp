#include "store/sql/jobs/job_writer.hpp"

#include <vector>

#include "base/try.hpp"
#include "store/common/durations_codec.hpp"
#include "store/common/hooks_codec.hpp"
#include "store/sql/rows.hpp"
#include "values/job_expiry.hpp"
#include "values/job_replacing.hpp"

namespace postrider::store::jobs {
namespace {

std::vector<Uuid> event_ids_of(std::span<const NewEvent> events) {
  std::vector<Uuid> ids;
  for (const auto& event : events)
    ids.push_back(event.id->value());
  return ids;
}

Result<std::optional<KeyHolder>> find_key_holder(Session& session, const JobPolicy& policy) {
  if (policy.unique_key.empty()) return std::optional<KeyHolder>();
  auto open = session.named("jobs_find_unique");
  open.bind(":job", policy.job).bind(":unique_key", policy.unique_key);
  return open.first(read_key_holder);
}

}  // namespace

KeyHolder read_key_holder(const Query& row) {
  return {.id = id_in<DeliveryId>(row, 0).value_or(DeliveryId()).value(),
          .event_id = id_in<EventId>(row, 2).value_or(EventId()),
          .is_running = row.text(1) == "dispatched",
          .has_begun = row.integer(3) != 0};
}

Result<bool> release_unique_key(Session& session, const KeyHolder& holder, bool replace,
                                std::optional<Timestamp> now) {
  const bool goes_on = holder.is_running || !replace;
  const auto at = POSTRIDER_TRY(session.now(now));
  auto change = session.named(goes_on ? "jobs_release_unique_key" : "jobs_cancel_replaced");
  if (!goes_on) change.bind(":now", at);
  POSTRIDER_TRY(change.bind_id(":id", holder.id).run());
  return goes_on;
}

Result<EnqueueAnswer> write_jobs(Session& session, const EnqueueRequest& request,
                                 std::span<const NewEvent> events, const JobOverrides& overrides) {
  const auto holder = POSTRIDER_TRY(find_key_holder(session, request.policy));
  if (holder && !holder->has_begun && !request.replace)
    return EnqueueAnswer{DeliveryId(holder->id), holder->event_id, false};
  const auto& event_id = events.front().id.value();
  EnqueueAnswer made{DeliveryId(overrides.id.value_or(event_id.value())), event_id};
  made.replaced = holder && request.replace;
  const auto successor = holder ? std::optional(as_successor(request)) : std::nullopt;
  if (holder && successor &&
      POSTRIDER_TRY(release_unique_key(session, *holder, request.replace, overrides.now))) {
    auto join = session.named("jobs_join_serial_key");
    join.bind_id(":id", holder->id).bind(":serial_key", stored_policy(*successor).serial_key);
    POSTRIDER_TRY(join.run());
  }
  POSTRIDER_TRY(insert_routed_events(session, events, overrides.now));
  POSTRIDER_TRY(insert_jobs(session, successor ? *successor : request, events, overrides));
  return made;
}

Result<void> insert_routed_events(Session& session, std::span<const NewEvent> events,
                                  std::optional<Timestamp> now) {
  const auto ids = event_ids_of(events);
  POSTRIDER_TRY(session.insert_events(events, std::vector<EventId>(ids.begin(), ids.end())));
  auto mark = session.named("jobs_enqueue_event");
  return mark.bind_ids(":event_ids", ids).bind_if(":now", now).run_queued();
}

Result<void> insert_jobs(Session& session, const EnqueueRequest& request,
                         std::span<const NewEvent> events, const JobOverrides& overrides) {
  const auto policy = stored_policy(request);
  auto rows = session.named("jobs_enqueue");
  bind_job_policy(rows.bind_ids(":event_ids", event_ids_of(events)), policy);
  rows.bind(":retry_delays", encode_durations(request.retry_delays));
  rows.bind(":timeout_ms", request.timeout.count()).bind(":route", enqueue_route);
  rows.bind(":transport", "database");
  rows.bind(":on_failed", to_string(request.on_failed_or_default()));
  if (overrides.id) rows.bind_id(":id", *overrides.id);
  if (const auto& due = request.due; due.at || overrides.now) {
    const auto at = due.at ? *due.at : *overrides.now + due.in;
    rows.bind(":available_at", at)
        .bind_if(":expires_at", expiry_of(policy, overrides.slot.value_or(at)));
  } else {
    rows.bind(":delay_ms", due.in.count());
    if (policy.expires_after.count() > 0)
      rows.bind(":expires_in_ms", (due.in + policy.expires_after).count());
  }
  // A caller may want to go on after a unique key was taken, so it needs that answer at once.
  return policy.unique_key.empty() ? rows.run_queued() : rows.run();
}

Result<void> write_options(Session& session, const Task& task) {
  const auto& job = task.job;
  auto row = session.named("jobs_change_options");
  row.bind_id(":id", job.delivery_id.value()).bind_id(":dispatch_id", task.dispatch_id.value());
  row.bind(":retry_delays", encode_durations(job.retry_delays));
  row.bind(":timeout_ms", job.timeout.count()).bind(":timeout_limit_ms", job.timeout_limit.count());
  row.bind(":until_timeout_ms", task.until_timeout.count());
  row.bind(":on_worker_death", to_string(job.on_worker_death));
  row.bind(":max_deaths", std::int64_t{job.max_deaths});
  if (job.hooks) row.bind_if(":hooks", encode_hooks(job.hooks->hooks));
  return row.run_queued();
}

}  // namespace postrider::store::jobs
