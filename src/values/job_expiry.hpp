#pragma once

#include <optional>

#include <postrider/job.hpp>

namespace postrider {

/// When a job that is first due at `due` expires, if it does.
[[nodiscard]] inline std::optional<Timestamp> expiry_of(const JobPolicy& policy, Timestamp due) {
  if (policy.expires_after <= milliseconds::zero()) return std::nullopt;
  return due + policy.expires_after;
}

}  // namespace postrider
