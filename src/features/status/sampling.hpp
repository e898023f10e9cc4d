#pragma once
/// \file
/// Reads the figures that `runtime::assess` judges, in the same way for commands and for daemons.

#include <string>
#include <vector>

#include "cli/feature.hpp"
#include "cli/session.hpp"
#include "observe/sampler.hpp"

namespace postrider::cli {

/// What a reading had to leave out.
struct SampleGaps {
  std::vector<std::string> denied;  ///< The database role may not read these features' tables.
  Result<void> read = {};           ///< The first other failure.
};

/// Returns a sample with only the counts of open and failed work.
[[nodiscard]] Result<observe::Sample> count_open_work(const Session& session);

/// Adds all other figures to the counts of `sample`. It may be called within `gather_reads`.
[[nodiscard]] SampleGaps add_figures(const Session& session, Tables& tables,
                                     observe::Sample& sample);

/// Does the same for a daemon's sample, and assesses it by the configured limits.
void sample_problems(const SampleSource& source, observe::Sample& sample);

}  // namespace postrider::cli
