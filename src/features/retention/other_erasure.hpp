#pragma once
/// \file
/// The places besides events and sagas that can have a copy of erased data.

#include <optional>

#include "cli/session.hpp"
#include "features/retention/erasure_filter.hpp"

namespace postrider::cli {

/// Finds the stored messages that `filter` selects. Each is unfinished, so only a dead letter can
/// go, and only with `discards_dead`. Without `who` it only counts.
Result<maintenance::ErasureCounts> erase_messages(const Session& session,
                                                  const maintenance::ErasureFilter& filter,
                                                  bool discards_dead,
                                                  const std::optional<Operator>& who);

/// Finds the lines of the archive and the schedules that have the filter's aggregate or text. Each
/// name says what an operator has to do.
Result<maintenance::NamedCount> find_other_copies(const Session& session,
                                                  const maintenance::ErasureFilter& filter);

}  // namespace postrider::cli
