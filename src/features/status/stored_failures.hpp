#pragma once
/// \file
/// The table `outbox_service_failures`, in which each daemon lists its failing background work.

#include "features/common/backlog_source.hpp"

namespace postrider::cli {

/// Adds each stored failure to the backlog that it names, or else as a backlog of its own.
[[nodiscard]] Result<void> add_stored_failures(BacklogSource& source, Backlogs& backlogs);

}  // namespace postrider::cli
