#include "store/common/finders/deferred_jobs.hpp"

#include <algorithm>

namespace postrider::store {
namespace {

constexpr milliseconds key_suspicion_time{5000};

void defer_job(NewDelivery& row) {
  row.route = deferred_route(row.route);
  row.failure_code = deferred_job_code;
  row.failure_detail = std::exchange(row.job->policy.job, row.route);
  row.job->transport = JobTransport::broker;
}

}  // namespace

bool claims_unique_key(const NewDelivery& row) {
  return row.job && row.status == DeliveryStatus::pending && !row.job->policy.unique_key.empty() &&
         row.failure_code != deferred_job_code;
}

std::string deferred_route(std::string_view route) {
  return "@deferred:" + std::string(route);
}

Result<SettleResult> JobDeferral::settle(const SettleRequest& request, const Settle& run) {
  if (!request.defer_locked_jobs || std::ranges::none_of(request.deliveries, claims_unique_key))
    return run(request, false);
  if (suspected_until_.passed()) suspects_.clear();
  auto changed = request;
  for (auto& row : changed.deliveries) {
    if (claims_unique_key(row) && suspects_.contains({row.route, row.job->policy.unique_key}))
      defer_job(row);
  }
  auto settled = run(changed, true);
  if (settled || settled.error().code != ErrorCode::busy) return settled;
  suspects_.clear();
  suspected_until_ = Deadline::after(key_suspicion_time);
  for (const auto& row : request.deliveries) {
    if (claims_unique_key(row)) suspects_.emplace(row.route, row.job->policy.unique_key);
  }
  for (auto& row : changed.deliveries) {
    if (claims_unique_key(row)) defer_job(row);
  }
  return run(changed, false);
}

}  // namespace postrider::store
