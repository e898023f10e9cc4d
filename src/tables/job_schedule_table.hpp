#pragma once
/// \file
/// The table `outbox_job_schedules`. The functions that change it need a transaction.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "tables/job_schedule.hpp"
#include "tables/tables.hpp"

namespace postrider::tables {

/// A row without its payload and its options.
struct JobScheduleState {
  JobSchedule schedule;
  Timestamp next_at;
  std::optional<Timestamp> declared_until;  ///< It is set if workers declare the schedule.
  std::optional<Timestamp> paused_at;
  std::optional<Timestamp> last_slot_at;
  std::string last_job_id;
  std::string problem;

  /// Whether workers have declared it, and none does now.
  [[nodiscard]] bool is_undeclared(Timestamp now) const {
    return declared_until && *declared_until < now;
  }
};

/// Returns a page of the rows whose name contains `part`, by name.
[[nodiscard]] Result<std::vector<JobScheduleState>> list_job_schedules(Tables& tables,
                                                                       const std::string& part,
                                                                       std::int64_t skipped,
                                                                       std::int64_t limit);
/// The same for one name.
[[nodiscard]] Result<std::optional<JobScheduleState>> find_job_schedule(Tables& tables,
                                                                        const std::string& name);
/// The same for the first rows that are not paused, and are late or have a problem.
[[nodiscard]] Result<std::vector<JobScheduleState>> list_troubled_job_schedules(Tables& tables,
                                                                                Timestamp now);

/// Returns nothing if there is no such schedule.
[[nodiscard]] Result<std::optional<JobSchedule>> read_job_schedule(Tables& tables,
                                                                   const std::string& name);

/// Which definition of the same name `store_job_schedules` replaces.
enum class Replacing : std::uint8_t { any, undeclared };

/// `declared_until` is empty for a schedule that no worker declares.
[[nodiscard]] Result<void> store_job_schedules(Tables& tables,
                                               std::span<const JobSchedule> schedules,
                                               std::optional<Timestamp> declared_until,
                                               Replacing replacing, Timestamp now);

struct JobScheduleRun {
  bool is_locked = false;         ///< Another transaction has the row, or has deleted it.
  std::optional<Timestamp> slot;  ///< It is set if a job was enqueued.
  std::int64_t skipped_slots = 0;
};

/// Enqueues the job of the latest slot that has come, with the id `job_id`, and moves `next_at` on.
/// It does nothing if the schedule is not due, and waits for no other worker. For a paused schedule
/// it only moves `next_at`, so that polls no longer read the row.
///
/// Errors: also those of `job_of`.
[[nodiscard]] Result<JobScheduleRun> fire_job_schedule(Tables& tables, const std::string& name,
                                                       const Uuid& job_id);

}  // namespace postrider::tables
