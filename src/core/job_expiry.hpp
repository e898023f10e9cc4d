#pragma once
/// \file
/// What becomes of a job that has not started by its expiry time.
///
/// It is cancelled with the code `expired`. It is no dead letter, so that nobody retries it with
/// the others after an outage. Whoever fetches such a job ends it, and so does a job reaper.

#include <string>

#include <postrider/job.hpp>
#include <postrider/job_store_values.hpp>

namespace postrider::core {

[[nodiscard]] inline JobOutcome expired_outcome() {
  return {JobOutcome::Kind::cancelled, std::string(job_code::expired),
          "no attempt could start before the expiry time", std::nullopt};
}

[[nodiscard]] inline bool has_expired(const JobUpdate& update) {
  return update.status == DeliveryStatus::cancelled && update.failure_code == job_code::expired;
}

}  // namespace postrider::core
