#pragma once
/// \file
/// Says at the start of a worker which of its handlers and routes cannot work.

#include <memory>
#include <vector>

#include "observe/log.hpp"
#include "runtime/session/session.hpp"
#include "runtime/subscribers/declarations.hpp"
#include "service/service.hpp"

namespace postrider::runtime {

/// Ownership: borrows the session and the log.
[[nodiscard]] std::shared_ptr<service::Service> handler_warnings_service(
    const Session& session, const Declarations& declared, const std::vector<QueueShare>& queues,
    observe::Log& log);

}  // namespace postrider::runtime
