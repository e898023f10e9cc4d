#pragma once
/// \file
/// The table `outbox_service_failures`, in which each daemon lists its failing background work.

#include <memory>
#include <string>

#include "cli/session.hpp"
#include "features/common/backlog_source.hpp"
#include "service/service.hpp"

namespace postrider::cli {

/// Returns a service that keeps this process's rows equal to `observe::service_failures()`. It
/// connects only when something fails. Operators see the name `process`, which replicas may share.
[[nodiscard]] std::shared_ptr<service::Service> failure_recorder(const Session& session,
                                                                 std::string process);

/// Adds each stored failure to the backlog that it names, or else as a backlog of its own.
[[nodiscard]] Result<void> add_stored_failures(BacklogSource& source, Backlogs& backlogs);

}  // namespace postrider::cli
