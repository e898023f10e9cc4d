#pragma once
/// \file
/// Which jobs a store may lock without dispatching them; see `JobStore::hold`.

#include <postrider/job.hpp>

namespace postrider::store {

/// A crash during a hold leaves no trace. So it must not hit a job that may never run twice, or one
/// whose crashes are being counted.
[[nodiscard]] inline bool may_be_held(const Job& job) {
  return job.max_deaths > 0 && job.deaths == 0 && !job.serial &&
         job.last_code != job_code::crash_suspect && job.last_code != job_code::crash_suspect_again;
}

}  // namespace postrider::store
