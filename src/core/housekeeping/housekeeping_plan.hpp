#pragma once
/// \file
/// Decides which housekeeping a process does when it is not the active relay: recovering the jobs
/// of crashed workers, firing schedules, and applying retention.
///
/// Processes on one database can have different configurations, or none. Each therefore registers
/// its settings, and the plan never does what another configuration would not want.

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/retention.hpp>

namespace postrider::core {

enum class ProcessKind : std::uint8_t { relay, relay_without_routes, worker, receiver };

/// The settings of all processes that have one configuration.
struct Registration {
  ProcessKind kind = ProcessKind::worker;
  std::string name = {};  ///< The queues of a worker, or the consumer of a receiver.
  milliseconds dead_after{0};
  /// The periods that the configuration states, in the order of `all_kept`. Zero means forever.
  std::array<std::optional<milliseconds>, all_kept.size()> periods = {};
  bool archives = false;
  std::set<std::string> schedules = {};  ///< The hashes of their definitions.
  Timestamp live_until = {};
};

/// What a process has read from the database.
struct HousekeepingState {
  Timestamp now;
  bool relay_has_lease = false;
  std::vector<Registration> registrations = {};
};

/// Why rows that the process's own settings would purge are left alone.
enum class RetentionObstacle : std::uint8_t {
  none,
  archive_elsewhere,  ///< Events are left to the process that archives them.
};

struct HousekeepingPlan {
  bool recovers_jobs = false;
  /// Another process recovers jobs. This one only polls seldom, in case that one crashes.
  bool stands_by = false;
  milliseconds dead_after{0};
  bool purges = false;
  Retention retention = {};
  RetentionObstacle obstacle = RetentionObstacle::none;
  /// Stored definitions that belong to a relay, and that this process must not replace.
  std::set<std::string> relay_schedules = {};
  bool keeps_all_schedules = false;  ///< A relay is running whose schedules are not known.

  [[nodiscard]] bool may_replace_schedule(const std::string& stored_hash) const {
    return !keeps_all_schedules && !relay_schedules.contains(stored_hash);
  }
};

/// A stated period overrides a longer one once its process has been gone for this long. A default
/// period never does.
inline constexpr std::chrono::days registration_yields_after{7};

/// Requires: `own` is not a relay with routes, which does all three kinds of work by itself.
[[nodiscard]] HousekeepingPlan plan_housekeeping(const Registration& own,
                                                 const HousekeepingState& state);

/// Whether `own` may delete `other`, because it is an earlier configuration of the same process, or
/// because it is long gone and protects nothing.
[[nodiscard]] bool supersedes(const Registration& own, const Registration& other, Timestamp now);

}  // namespace postrider::core
