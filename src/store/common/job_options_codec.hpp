#pragma once
/// \file
/// A job's options as the JSON object of docs/reference/job-options.md.
///
/// Requires: the request passes `check`, and its headers are UTF-8.

#include <string>

#include <postrider/job_operations.hpp>

namespace postrider::store {

/// Returns the options that a schedule stores to make jobs like `request`.
[[nodiscard]] std::string encode_job_options(const EnqueueRequest& request);
/// Adds the job's name, queue, due time and `replace`, for postrider_enqueue_jobs.
[[nodiscard]] std::string encode_enqueue_options(const EnqueueRequest& request);

}  // namespace postrider::store
