#include "tables/job_writing.hpp"

#include <string>
#include <vector>

#include "store/common/durations_codec.hpp"
#include "store/common/hooks_codec.hpp"
#include "values/job_expiry.hpp"

namespace postrider::tables {
namespace {

SqlValue sql_text_or_null(const std::string& text) {
  return text.empty() ? SqlValue() : SqlValue(text);
}

SqlParameters job_columns(const EnqueueRequest& request, const Uuid& id, Timestamp now) {
  const auto& policy = request.policy;
  return {{":id", id.to_string()},
          {":job", policy.job},
          {":queue", policy.queue},
          {":priority", std::int64_t{policy.priority}},
          {":available_at", request.due.at.value_or(now + request.due.in)},
          {":retry_delays", store::encode_durations(request.retry_delays)},
          {":timeout_ms", std::int64_t{request.timeout.count()}},
          {":timeout_limit_ms", std::int64_t{policy.timeout_limit.count()}},
          {":on_worker_death", std::string(to_string(policy.on_worker_death))},
          {":max_deaths", std::int64_t{policy.max_deaths}},
          {":serial_key", sql_text_or_null(policy.serial_key)},
          {":serial_limit",
           policy.serial_key.empty() ? SqlValue() : SqlValue(std::int64_t{policy.serial_limit})},
          {":unique_key", sql_text_or_null(policy.unique_key)},
          {":hooks", sql_text_or_null(store::encode_hooks(policy.hooks).value_or(""))}};
}

Result<void> queue_job_row(Tables& tables, const EnqueueRequest& request, const Uuid& id,
                           Timestamp now, std::optional<Timestamp> slot) {
  const auto& policy = request.policy;
  POSTRIDER_TRY(tables.execute_queued("job_insert", job_columns(request, id, now)));
  const auto due = slot.value_or(request.due.at.value_or(now + request.due.in));
  if (const auto expires_at = expiry_of(policy, due); expires_at || !policy.fairness_key.empty()) {
    POSTRIDER_TRY(tables.execute_queued("job_set_late_options",
                                        {{":id", id.to_string()},
                                         {":fairness_key", sql_text_or_null(policy.fairness_key)},
                                         {":expires_at", value_or_null(expires_at)}}));
  }
  return {};
}

}  // namespace

Result<bool> is_unique_key_taken(Tables& tables, const std::string& job, const std::string& key) {
  if (key.empty()) return false;
  const auto open = POSTRIDER_TRY(
      tables.values<std::int64_t>("job_with_unique_key", {{":job", job}, {":unique_key", key}}));
  return !open.empty();
}

Result<void> write_routed_event(Tables& tables, NewEvent event, const Uuid& id, Timestamp now) {
  event.id = EventId(id);
  POSTRIDER_TRY(tables.session().add({&event, 1}));
  POSTRIDER_TRY(tables.execute("job_mark_event_routed", {{":now", now}, {":id", id.to_string()}}));
  return {};
}

Result<bool> write_job(Tables& tables, const EnqueueRequest& request, const Uuid& id, Timestamp now,
                       std::optional<Timestamp> slot) {
  const auto& policy = request.policy;
  const auto is_taken = POSTRIDER_TRY(is_unique_key_taken(tables, policy.job, policy.unique_key));
  if (is_taken) return false;
  POSTRIDER_TRY(write_routed_event(tables, request.event, id, now));
  POSTRIDER_TRY(queue_job_row(tables, request, id, now, slot));
  return true;
}

Result<void> write_jobs(Tables& tables, const EnqueueRequest& request,
                        std::span<const NewEvent> events, Timestamp now) {
  POSTRIDER_TRY(tables.session().add(events));
  for (const auto& event : events) {
    const auto& id = event.id->value();
    POSTRIDER_TRY(
        tables.execute_queued("job_mark_event_routed", {{":now", now}, {":id", id.to_string()}}));
    POSTRIDER_TRY(queue_job_row(tables, request, id, now, std::nullopt));
  }
  return {};
}

}  // namespace postrider::tables
