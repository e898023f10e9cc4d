#pragma once
/// \file
/// What a feature reports about its waiting work. `status`, `check`, `doctor`, the metrics and the
/// dashboard all read these reports, so a feature cannot be stuck while they are green.

#include <cstdint>
#include <optional>
#include <string>

#include <postrider/clock.hpp>

namespace postrider::observe {

/// No field may hold a payload or a secret.
struct Backlog {
  std::string feature;  ///< A word in `snake_case`, such as "replay".
  std::string name;     ///< Which table, consumer or queue it is. It is unique within the feature.
  std::int64_t waiting = 0;
  /// How long the oldest item has waited that should have been handled by now.
  std::optional<milliseconds> oldest_age = {};
  std::int64_t failed = 0;        ///< Items that were set aside for an operator.
  bool blocked = false;           ///< It cannot continue until an operator acts.
  bool paused = false;            ///< An operator has paused it, so its age does not count.
  std::string last_failure = {};  ///< A sentence about what still holds it up or has failed.
  std::string advice = {};        ///< A sentence that says what to run.
  std::optional<std::int64_t> workers = {};  ///< The live workers of a queue.
  bool unattended = false;                   ///< Items are due, and no process serves them.
  std::int64_t blocked_jobs = 0;             ///< These of a queue's due jobs wait for a failed job.
  /// If it is set, it counts in place of `oldest_age`, which includes blocked and paused jobs.
  std::optional<milliseconds> ready_age = {};

  [[nodiscard]] bool is_stuck(milliseconds max_age) const {
    return blocked || (!paused && (ready_age ? ready_age : oldest_age) > max_age);
  }
  /// The problems of queues and of stuck sagas follow from their own counts, and not from this.
  [[nodiscard]] bool is_background_work() const { return !workers && feature != "sagas"; }
};

}  // namespace postrider::observe
