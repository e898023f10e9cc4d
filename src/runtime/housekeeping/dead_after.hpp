#pragma once
/// \file
/// Keeps a relay from taking a worker for crashed before the worker's own `dead_after` has passed.
/// Until then the worker lets its jobs run, so they would overlap their next attempts.

#include <atomic>
#include <memory>
#include <vector>

#include <postrider/job_store.hpp>

#include "runtime/housekeeping/registrations.hpp"
#include "runtime/session/session.hpp"

namespace postrider::housekeeping {

/// Returns the longest `dead_after` of the processes that may still be running jobs.
[[nodiscard]] milliseconds longest_dead_after(const std::vector<StoredRegistration>& stored,
                                              Timestamp now);

/// Returns a job store whose `lost` waits at least for `longest`, which a daemon's housekeeping
/// keeps current. A single pass has none, so its store reads the registrations itself.
///
/// Ownership: borrows both arguments.
[[nodiscard]] std::unique_ptr<JobStore> patient_job_store(const runtime::Session& session,
                                                          const std::atomic<milliseconds>* longest);

}  // namespace postrider::housekeeping
