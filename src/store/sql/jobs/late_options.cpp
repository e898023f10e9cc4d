#include "store/sql/jobs/late_options.hpp"

#include <utility>

#include "base/try.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store::jobs {

Result<bool> LateOptionColumns::exist(Session& session) {
  if (exist_) return true;
  auto rows = session.named("jobs_have_late_options");
  const auto steps = POSTRIDER_TRY(integers_of(rows));
  exist_ = !steps.empty();
  return exist_;
}

Result<void> write_late_options(Session& session, const DeliveryId& id, const NewJob& job) {
  if (!has_late_options(job)) return {};
  auto row = session.named("jobs_set_late_options");
  row.bind_id(":id", id.value()).bind_if(":expires_at", job.expires_at);
  if (!job.policy.fairness_key.empty()) row.bind(":fairness_key", job.policy.fairness_key);
  return row.run_queued();
}

Result<void> inherit_late_options(Session& session, const std::vector<DeliveryId>& ids) {
  if (ids.empty()) return {};
  const bool has_columns = POSTRIDER_TRY(LateOptionColumns().exist(session));
  if (!has_columns) return {};
  auto rows = session.named("jobs_inherited_late_options");
  const auto inherited =
      POSTRIDER_TRY(rows.bind_ids(":ids", uuids_of(ids)).all([](const Query& row) {
        NewJob job;
        job.policy.fairness_key = row.text(0);
        job.expires_at = row.time(1);
        return std::pair(id_in<DeliveryId>(row, 2).value_or(DeliveryId()), std::move(job));
      }));
  for (const auto& [id, job] : inherited)
    POSTRIDER_TRY(write_late_options(session, id, job));
  return {};
}

Result<void> read_late_options(Session& session, JobDetail& job) {
  const bool has_columns = POSTRIDER_TRY(LateOptionColumns().exist(session));
  if (!has_columns) return {};
  auto row = session.named("jobs_get_late_options");
  if (row.bind_id(":id", job.delivery.id.value()).next()) {
    job.fairness_key = row.optional_text(0);
    job.expires_at = row.time(1);
  }
  return row.result();
}

}  // namespace postrider::store::jobs
