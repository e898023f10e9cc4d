#pragma once
/// \file
/// Finds the jobs that `job list` shows, and those that a bulk change applies to.
///
/// A search reads the table in slices, each with a statement of its own, so it holds no lock and no
/// snapshot for long. It can be cut short by a limit or a timeout, and then says where to continue.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include <postrider/job_operations.hpp>

#include "features/jobs/commands.hpp"
#include "features/jobs/job_causes.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {

/// What the jobs are wanted for. A search finds only those to which the action applies.
enum class JobAction : std::uint8_t { list, retry, cancel, rerun, discard };

struct FoundJob {
  Seq event_seq;
  DeliveryId row;  ///< of the latest generation
  DeliveryStatus status = DeliveryStatus::pending;
};

struct JobMatches {
  /// Oldest first for `retry` and `rerun`, so that serial keys keep their order. Otherwise newest
  /// first, so that no job starts because the one before it was cancelled.
  std::vector<FoundJob> jobs;
  std::size_t of_sagas = 0;  ///< neither cancelled nor discarded, because their sagas need them
  std::string_view cut;      ///< "limit" or "timeout" if the search has not reached the end
  std::string next;          ///< the cursor at which it continues, if it was cut
  int percent = 100;         ///< of the table that has been searched
  /// The end of each cursor. It keeps a search that goes oldest first away from newer jobs.
  std::string cursor_suffix;
  CauseCounts causes;  ///< of `jobs`, with `--by-cause`

  [[nodiscard]] std::string cursor_after(const FoundJob& job) const {
    return job.row.value().to_string() + cursor_suffix;
  }
};

/// With `ids`, it looks only at these jobs, and ignores an id that is unknown. With a batch, it
/// looks only at the rows of that, and applies no filter.
///
/// Errors: `invalid_argument` for an option, and those of the database.
[[nodiscard]] Result<JobMatches> find_jobs(const Call<JobSearchOptions>& call, JobAction action,
                                           std::size_t limit, Tables& tables, Console& console);

/// Returns `text` as it stands in JSON that is limited to ASCII, or nothing if it is ASCII anyway.
[[nodiscard]] std::string ascii_escaped(const std::string& text);

/// Adds the fields `next` and `search`.
void add_search_json(const JobMatches& matches, nlohmann::ordered_json& json);

/// Returns the filter for the audit log, such as "queue=mail code=timed_out". A viewer can read
/// that log, so this leaves out the text that is searched in payloads and errors.
[[nodiscard]] std::string described_filter(const JobSearchOptions& options);

/// Returns false for a call of the API that a viewer can make.
[[nodiscard]] inline bool may_read_messages(const Call<JobSearchOptions>& call) {
  return call.api_caller.empty() || call.flags.preview || call.flags.cause;
}

}  // namespace postrider::cli
