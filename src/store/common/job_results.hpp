#pragma once
#include <algorithm>
#include <vector>

#include <postrider/job_store_values.hpp>
#include <postrider/result.hpp>

namespace postrider::store {

[[nodiscard]] inline bool stores_error(const JobUpdate& update) {
  return update.keeps_failure && !update.error.empty();
}

/// Calls `record(request)`. If the database cannot store errors or results, because it has not been
/// migrated or the role has not been granted their table, the jobs end without them. A job that
/// loses its result says so.
template <class Record>
Result<std::vector<RecordAnswer>> record_with_optional_results(const RecordRequest& request,
                                                               Record record) {
  auto answers = record(request);
  const auto lacks_table = [&] {
    return !answers && (answers.error().code == ErrorCode::schema_mismatch ||
                        answers.error().code == ErrorCode::permission_denied);
  };
  if (!lacks_table()) return answers;
  auto plain = request;
  if (std::ranges::any_of(plain.updates, stores_error)) {
    for (auto& update : plain.updates)
      update.error = {};
    answers = record(plain);
  }
  const auto has_result = [](const JobUpdate& update) { return !update.result_json.empty(); };
  if (!lacks_table() || std::ranges::none_of(plain.updates, has_result)) return answers;
  for (auto& update : plain.updates) {
    if (!has_result(update)) continue;
    update.result_json.clear();
    update.failure_code = job_code::result_not_stored;
    update.failure_detail = "run `postrider migrate`, with --grants if you use roles";
  }
  return record(plain);
}

}  // namespace postrider::store
