#pragma once
/// \file
/// How the adopted tables are doing, for `doctor`, `status`, `check` and the metrics.

#include <cstdint>
#include <optional>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/diagnosis.hpp>

#include "store/adoption/plan.hpp"

namespace postrider::adoption {

struct TableHealth {
  AdoptionRecord record;
  std::int64_t waiting = 0;
  std::optional<milliseconds> oldest_age = {};  ///< of the rows that are due
  std::int64_t set_aside = 0;
  /// What keeps rows from becoming events until an operator acts.
  std::optional<Finding> obstacle = {};
  std::optional<Finding> invalid_rows = {};
  /// Why this database user cannot tell how the table is doing.
  std::optional<Finding> blind_spot = {};
  std::vector<Finding> other_findings = {};
};

/// With `thorough`, it also looks for what is costly to find and is only a warning.
/// Requires: a statement that fails leaves `session` usable.
[[nodiscard]] Result<std::vector<TableHealth>> watch_adopted_tables(Tables& tables, bool thorough);

/// The same as facts and findings.
[[nodiscard]] Result<Diagnosis> examine_adoptions(Tables& tables);

}  // namespace postrider::adoption
