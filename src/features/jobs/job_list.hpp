#pragma once
/// \file
/// A page of jobs with all their fields, for `job list` and `schedule show`.

#include <span>
#include <string>
#include <vector>

#include "cli/session.hpp"
#include "features/common/fields.hpp"
#include "features/jobs/job_search.hpp"

namespace postrider::cli {

struct JobListing {
  JobMatches matches;
  std::vector<Fields> rows;
  bool has_previews = false;

  /// Adds the fields `jobs`, `next` and `search`.
  void add_to(nlohmann::ordered_json& json) const;
  /// Prints the table, and says how to continue if the search was cut.
  void print(Console& console) const;
};

[[nodiscard]] Result<JobListing> list_jobs(const Call<JobSearchOptions>& call,
                                           const Session& session, Console& console);

/// Returns the rows of these jobs in the same order. A job that was purged meanwhile is missing.
[[nodiscard]] Result<std::vector<JobDetail>> details_of(std::span<const FoundJob> jobs,
                                                        const Session& session);

}  // namespace postrider::cli
