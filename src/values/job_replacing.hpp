#pragma once
#include <postrider/content_hash.hpp>
#include <postrider/job_operations.hpp>

#include "base/digest.hpp"

namespace postrider {

/// Returns the request of a job that takes its unique key from a running one.
[[nodiscard]] inline EnqueueRequest as_successor(EnqueueRequest request) {
  request.replace = true;
  return request;
}

/// Returns the policy that is stored for `request`. A job that replaces another one gets a serial
/// key, so that it waits for a running predecessor, which could otherwise finish last. The clients
/// derive the same key; see docs/internals/job-contracts.md.
[[nodiscard]] inline JobPolicy stored_policy(const EnqueueRequest& request) {
  auto policy = request.policy;
  if (request.replace && policy.serial_key.empty()) {
    const ContentHash hash{sha256({policy.job, " ", policy.unique_key})};
    policy.serial_key = "replace:" + to_string(hash).substr(0, 32);
  }
  return policy;
}

}  // namespace postrider
