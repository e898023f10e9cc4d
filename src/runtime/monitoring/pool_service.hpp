#pragma once
#include <memory>

#include "observe/log.hpp"
#include "runtime/session/session.hpp"
#include "service/service.hpp"

namespace postrider::runtime {

/// Maintains the session's pool, and logs each change of server. Returns null for a store without a
/// pool. Ownership: borrows `log`.
[[nodiscard]] std::shared_ptr<service::Service> pool_service(const Session& session,
                                                             observe::Log& log);

}  // namespace postrider::runtime
