#pragma once
/// \file
/// A schedule that an application defines in code. It enqueues a job directly, so it needs neither
/// a route nor a relay. The contract is docs/internals/job-contracts.md.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/job_operations.hpp>

namespace postrider::tables {

struct JobSchedule {
  /// The limit of the payload, and of the options.
  static constexpr std::size_t max_text_bytes = 64U << 10U;

  std::string name;
  std::string cron;
  std::string time_zone = "UTC";
  std::string job;
  std::string queue = "default";
  std::string options = "{}";  ///< A JSON object.
  std::string payload = "{}";
};

/// Reads options in JSON, with the defaults of an enqueued job. `owner` begins an error's sentence.
[[nodiscard]] Result<void> read_job_options(const std::string& text, std::string_view owner,
                                            EnqueueRequest& request);

/// Returns the job that `schedule` enqueues for a slot. It checks the whole schedule.
///
/// Errors: `invalid_argument` and `limit_exceeded`. No message quotes the payload or a header.
[[nodiscard]] Result<EnqueueRequest> job_of(const JobSchedule& schedule, Timestamp slot);

/// Reads and checks the `schedules` of a handler's `hello`, and sorts them by name. An empty string
/// means that there are none.
///
/// Errors: `config_invalid`.
[[nodiscard]] Result<std::vector<JobSchedule>> parse_declared_schedules(std::string_view json);

}  // namespace postrider::tables
