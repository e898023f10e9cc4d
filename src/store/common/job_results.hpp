#pragma once
#include <algorithm>
#include <vector>

#include <postrider/job_store_values.hpp>
#include <postrider/result.hpp>

namespace postrider::store {

/// Calls `record(request)`. If the database cannot store results, because it has not been migrated
/// or the role has not been granted their table, the jobs complete without them and say so.
template <class Record>
Result<std::vector<RecordAnswer>> record_with_optional_results(const RecordRequest& request,
                                                               Record record) {
  auto answers = record(request);
  const auto has_result = [](const JobUpdate& update) { return !update.result_json.empty(); };
  if (answers || std::ranges::none_of(request.updates, has_result)) return answers;
  const auto code = answers.error().code;
  if (code != ErrorCode::schema_mismatch && code != ErrorCode::permission_denied) return answers;
  auto plain = request;
  for (auto& update : plain.updates) {
    if (!has_result(update)) continue;
    update.result_json.clear();
    update.failure_code = job_code::result_not_stored;
    update.failure_detail = "run `postrider migrate`, with --grants if you use roles";
  }
  return record(plain);
}

}  // namespace postrider::store
