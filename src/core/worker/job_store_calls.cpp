#include "core/worker/job_store_calls.hpp"

#include "base/assert.hpp"

namespace postrider::core {

JobStoreCalls::JobStoreCalls(CurrentStep& step, bool overlap, Random& random)
    : step_(step), overlap_(overlap), calls_{Call(random), Call(random), Call(random)} {}

void JobStoreCalls::open(Kind kind, const WorkerId& caller) {
  calls_[kind].open = true;
  calls_[kind].caller = caller;
  if (kind != start) fetch_precedes_record_ = kind == record && !overlap_;
  if (kind != record) start_precedes_fetch_ = kind == fetch;
}

void JobStoreCalls::on_success(Kind kind) {
  POSTRIDER_ASSERT(is_open(kind));
  const bool failed_before = store_fails();
  auto& call = calls_[kind];
  call.open = false;
  call.backoff.reset();
  call.at = step_.now();
  call.gathers_until = call.at + gather_time;
  if (failed_before && !store_fails()) step_.log_recovery(NoticeKind::store_recovered);
}

void JobStoreCalls::on_failure(Kind kind, const Error& error, Instant last_try) {
  POSTRIDER_ASSERT(is_open(kind));
  if (!store_fails()) step_.log(NoticeKind::store_failed, error.message, to_string(error.code));
  auto& call = calls_[kind];
  call.open = false;
  call.at = std::min(step_.now() + call.backoff.next(), std::max(step_.now(), last_try));
}

}  // namespace postrider::core
