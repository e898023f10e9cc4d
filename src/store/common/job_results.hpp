#pragma once
#include <vector>

#include <postrider/job_store_values.hpp>
#include <postrider/result.hpp>

namespace postrider::store {

[[nodiscard]] inline bool stores_error(const JobUpdate& update) {
  return update.keeps_failure && !update.error.empty();
}

/// Calls `record(request)`. A replication group can refuse the tables of failures and results. The
/// jobs then end without them, and a job that loses its result says so.
template <class Record>
Result<std::vector<RecordAnswer>> record_with_optional_results(const RecordRequest& request,
                                                               Record record) {
  auto answers = record(request);
  if (answers || answers.error().code != ErrorCode::unsupported ||
      answers.error().disposition != Disposition::reject)
    return answers;
  auto bare = request;
  for (auto& update : bare.updates) {
    update.keeps_failure = false;
    if (update.result_json.empty()) continue;
    update.result_json.clear();
    update.failure_code = job_code::result_not_stored;
    update.failure_detail =
        "the database refuses writes to outbox_job_results; run `postrider doctor`";
  }
  return record(bare);
}

}  // namespace postrider::store
