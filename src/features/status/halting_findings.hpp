#pragma once
/// \file
/// Finds what keeps `on_failed = "halt"` from working for jobs: a daemon that predates it, or a
/// missing migration.

#include <vector>

#include <postrider/diagnosis.hpp>

#include "cli/session.hpp"

namespace postrider::cli {

/// A role that may not read one of the tables gets no findings.
///
/// Cost: three statements on small tables. Only if one of them shows an older daemon or schema, it
/// also reads the routes, and up to 10,000 dead letters and open jobs each.
[[nodiscard]] Result<std::vector<Finding>> halting_findings(const Session& session);

}  // namespace postrider::cli
