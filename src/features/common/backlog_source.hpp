#pragma once
/// \file
/// What a feature gets in order to report its backlogs. See `Feature::read_backlogs`.

#include <algorithm>
#include <chrono>
#include <vector>

#include <postrider/job_operations.hpp>

#include "config/settings.hpp"
#include "observe/backlog.hpp"
#include "registry/registry.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {

using Backlogs = std::vector<observe::Backlog>;

struct BacklogSource {
  const config::Settings& settings;
  const registry::Backend& backend;
  /// Use this and no connection from `backend`. A feature is asked several times for one report.
  /// The queries that it tries before it returns an error share a round trip; see `gather_reads`.
  Tables& tables;
  Timestamp now;          ///< It is the database's time.
  const JobStatus& jobs;  ///< Its counts of finished jobs may be incomplete.

  [[nodiscard]] milliseconds age_of(Timestamp time) const {
    return std::max(std::chrono::floor<milliseconds>(now - time), milliseconds(0));
  }
};

}  // namespace postrider::cli
