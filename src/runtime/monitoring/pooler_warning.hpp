#pragma once
#include <memory>

#include "observe/log.hpp"
#include "runtime/session/session.hpp"
#include "service/service.hpp"

namespace postrider::runtime {

/// Logs what a relay or a worker does differently if its store is behind a pooler in transaction
/// mode. It finds that out in the background. Ownership: borrows both.
[[nodiscard]] std::shared_ptr<service::Service> pooler_warning_service(const Session& session,
                                                                       observe::Log& log);

}  // namespace postrider::runtime
