#pragma once
/// \file
/// What a feature reports about its waiting work. `status`, `check`, `doctor`, the metrics and the
/// dashboard all read these reports, so a feature cannot be stuck while they are green.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include <postrider/clock.hpp>

namespace postrider::observe {

/// The default of `check --max-due-age`, which everything else uses too.
inline constexpr milliseconds max_backlog_age = std::chrono::minutes(15);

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
  /// `check`, `doctor` and the alert rules judge this work under other names, by limits of its own.
  bool has_own_checks = false;
  bool has_own_findings = false;             ///< The same, for `doctor` alone.
  std::optional<std::int64_t> workers = {};  ///< The live workers of a queue.
  bool unattended = false;                   ///< Items are due, and no process serves them.
  std::int64_t blocked_jobs = 0;             ///< These of a queue's due jobs wait for a failed job.
  /// If it is set, it counts in place of `oldest_age`, which includes blocked and paused jobs.
  std::optional<milliseconds> ready_age = {};

  [[nodiscard]] bool is_stuck(milliseconds max_age = max_backlog_age) const {
    return blocked || (!paused && (ready_age ? ready_age : oldest_age) > max_age);
  }
  /// Tells whether the checks and the alert that all features share should report it.
  [[nodiscard]] bool needs_attention(milliseconds max_age = max_backlog_age) const {
    return !has_own_checks && (is_stuck(max_age) || failed > 0);
  }
};

}  // namespace postrider::observe
