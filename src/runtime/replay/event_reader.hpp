#pragma once
/// \file
/// Reads the events of a replay in batches, in the order of `seq`, from the table and the archive.
/// A job route gets only those that have no job of it, and has no archive.
///
/// Thread safety: one thread at a time.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <postrider/route.hpp>

#include "runtime/replay/archive_file.hpp"
#include "runtime/replay/job_survey.hpp"
#include "runtime/replay/replay.hpp"
#include "runtime/replay/replayed_route.hpp"
#include "tables/tables.hpp"

namespace postrider::replay {

/// Counts the events that match the filter but are not sent.
struct LeftOut {
  std::int64_t undelivered =
      0;  ///< The relay still owes them to the route, or they are dead letters.
  std::int64_t has_job = 0;
  std::int64_t discarded = 0;
  std::int64_t empty = 0;          ///< They have been erased.
  std::int64_t possible_jobs = 0;  ///< See `ArchivedEvent::may_be_job`.
  std::int64_t unreadable = 0;
  std::int64_t unreadable_lines = 0;  ///< They are in the archive, and may hold any events.
};

struct Batch {
  std::vector<std::shared_ptr<const Event>> events;
  std::int64_t end = 0;  ///< The next batch starts after this seq. A batch may be empty.
};

/// Tells whether the event has the time, the type and the aggregate of `selection`.
[[nodiscard]] bool selects(const Selection& selection, const Event& event);

struct ReplayedRow;

class EventReader {
 public:
  enum class Purpose { count, send };

  /// Ownership: borrows `tables` and `replayed`. A reader that only counts may omit payloads.
  EventReader(Tables& tables, const ReplayedRoute& replayed, Selection selection,
              const ArchiveSource& archive, Purpose purpose);

  /// Reads the next events in (after, last]. One call examines a bounded number of rows and returns
  /// about `max_events` events and 8 MiB at most, plus one event.
  [[nodiscard]] Result<Batch> next(std::int64_t after, std::int64_t last, std::size_t max_events);

  [[nodiscard]] LeftOut left_out() const;
  /// Shows `survey` the events of a job route, also those outside the selection. It is borrowed.
  void report_to(JobSurvey& survey) { survey_ = &survey; }

 private:
  struct Extent {
    std::int64_t last_row = 0;  // Rows that were inserted after the scan are not read.
    std::int64_t end = 0;
  };

  /// The rows in (after, last_row] are few enough for one statement. Several batches share them.
  struct Scan {
    std::int64_t after = 0;
    std::int64_t last = 0;
    std::int64_t last_row = 0;
    bool is_at_end = false;
  };

  [[nodiscard]] SqlParameters range(std::int64_t after, std::int64_t last,
                                    const SqlParameters& more) const;
  Result<Extent> table_batch_end(std::int64_t after, std::int64_t last, std::size_t max_events);
  Result<std::set<std::int64_t>> read_jobs(const std::vector<std::string>& names,
                                           std::int64_t after, std::int64_t last);
  Result<void> add_row(ReplayedRow& row, Batch& batch);
  Result<void> add_archived(std::int64_t after, Batch& batch);
  /// Whether the route or the selection has this very type, and not only a pattern for it.
  [[nodiscard]] bool is_named(const std::string& type) const;

  Tables& tables_;
  const Route& route_;
  std::vector<std::string> names_;  // A rename moves jobs to the present one, so that comes last.
  JobSurvey* survey_ = nullptr;
  Selection selection_;
  std::optional<ArchiveFile> archive_;
  Purpose purpose_;
  LeftOut left_out_;
  std::optional<Scan> scan_;
};

}  // namespace postrider::replay
