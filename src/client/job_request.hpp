#pragma once
/// \file
/// Turns the options of a call into the request that `postrider job enqueue` would make.

#include <postrider/job_operations.hpp>
#include <postrider/job_type.hpp>

namespace postrider::client {

/// Fills in what the call has left out. Its `delay` or `at` replaces both defaults, and so does its
/// `retry_delays` or `backoff`.
[[nodiscard]] JobOptions with_defaults(JobOptions options, const JobOptions& defaults);

/// Returns a checked request without a payload.
[[nodiscard]] EnqueueRequest request_of(const std::string& job, const JobOptions& options);

/// Returns the options that a worker gives to a job which was enqueued without its definition.
[[nodiscard]] EnqueueRequest attempt_options_of(const JobOptions& options);

}  // namespace postrider::client
