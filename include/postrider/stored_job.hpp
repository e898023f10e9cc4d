#pragma once
/// \file
/// A stored job, as `get_job` and `list_jobs` of postrider/client.hpp return it.

#include <optional>
#include <string>
#include <vector>

#include <postrider/delivery.hpp>
#include <postrider/error_text.hpp>
#include <postrider/job_type.hpp>

namespace postrider {

struct FailedAttempt {
  int attempt = 0;  ///< It counts from 1 again after an operator has retried the job.
  Timestamp failed_at;
  std::string code;
  std::string detail;
  ErrorText error;
};

struct JobInfo {
  JobId id;
  std::string name;
  std::string queue;
  DeliveryStatus status = DeliveryStatus::pending;
  int attempts = 0;  ///< the number of failed attempts
  int priority = 0;
  /// Why the last attempt has failed, or why a completed job has no result.
  std::string error_code;
  std::string error_detail;
  Timestamp created_at;
  Timestamp run_at;
  std::optional<Timestamp> started_at;
  std::optional<Timestamp> finished_at;
  std::string payload;
  std::optional<std::string> result;  ///< what the handler has returned, as JSON
  std::optional<int> percent;         ///< the latest progress, together with `note`
  std::string note;
  std::vector<FailedAttempt> errors;  ///< the latest ones, oldest first

  [[nodiscard]] bool is_finished() const noexcept {
    return status != DeliveryStatus::pending && status != DeliveryStatus::dispatched;
  }

  /// Throws `not_found`, with the job's state, if it has no result, and `invalid_argument` if the
  /// result does not fit the type.
  template <class T>
  [[nodiscard]] T result_as() const {
    return decode_payload<T>(required_result()).value();
  }

 private:
  [[nodiscard]] const std::string& required_result() const;
};

struct JobQuery {
  std::optional<std::string> queue = {};
  std::optional<std::string> name = {};  ///< Without it, the jobs that drive sagas are left out.
  std::optional<DeliveryStatus> status = {};
  std::optional<std::string> key = {};    ///< the unique key or the serial key
  int limit = 100;                        ///< 1 to 1000
  std::optional<std::string> after = {};  ///< the `next` of the previous page
};

struct JobList {
  std::vector<JobInfo> jobs;        ///< newest first
  std::optional<std::string> next;  ///< It is absent on the last page.
};

}  // namespace postrider
