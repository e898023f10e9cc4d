#pragma once
/// \file
/// What becomes of a job that has not started by its expiry time.
///
/// It is cancelled with the code `expired`. It is no dead letter, so that nobody retries it with
/// the others after an outage. Whoever fetches such a job ends it, and so does a job reaper.

#include <string>
#include <string_view>

#include <postrider/job.hpp>
#include <postrider/job_store_values.hpp>

namespace postrider::core {

/// The code instead of `expired` if an attempt was cut short, and may have had its effect.
inline constexpr std::string_view expired_in_doubt = "expired_in_doubt";

[[nodiscard]] inline JobOutcome expired_outcome() {
  return {JobOutcome::Kind::cancelled, std::string(job_code::expired),
          "no attempt could start before the expiry time", std::nullopt};
}

[[nodiscard]] inline bool has_expired(const JobUpdate& update) {
  return update.status == DeliveryStatus::cancelled &&
         (update.failure_code == job_code::expired || update.failure_code == expired_in_doubt);
}

}  // namespace postrider::core
