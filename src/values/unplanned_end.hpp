#pragma once
/// \file
/// What a handler's outcome proves once the handler has been asked to stop.

#include <postrider/job.hpp>

namespace postrider {

/// Whether the request to stop may have caused this outcome, which then counts as an interruption.
/// Handlers report a stop as any kind of error, so only a final failure with their own code counts
/// as planned.
[[nodiscard]] inline bool may_follow_from_stop(const JobOutcome& outcome) {
  using Kind = JobOutcome::Kind;
  if (outcome.kind != Kind::fail)
    return outcome.kind == Kind::cancelled || outcome.kind == Kind::retry;
  return outcome.code == job_code::handler_error || outcome.code.starts_with("exit_");
}

}  // namespace postrider
