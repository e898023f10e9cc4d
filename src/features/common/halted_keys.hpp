#pragma once
/// \file
/// Says which key a dead letter holds up.

#include <map>
#include <span>
#include <string>

#include <postrider/job_operations.hpp>

#include "tables/tables.hpp"

namespace postrider::cli {

/// Requires: `job` is the latest generation.
[[nodiscard]] inline bool holds_up_its_key(const JobDetail& job) {
  return job.delivery.status == DeliveryStatus::failed &&
         job.delivery.on_failed == OnFailed::halt && job.serial_key.has_value();
}

/// Returns the serial key of each job among `letters` that holds it up.
///
/// Requires: `letters` is sorted by `event_seq`. Cost: at most one statement.
[[nodiscard]] Result<std::map<DeliveryId, std::string>> halted_serial_keys(
    Tables& tables, std::span<const DeadLetter> letters);

}  // namespace postrider::cli
