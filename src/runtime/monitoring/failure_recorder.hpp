#pragma once
/// \file
/// Lists failing background work in `outbox_service_failures`, where `check` sees it.

#include <memory>
#include <string>
#include "runtime/session/session.hpp"
#include "service/service.hpp"

namespace postrider::runtime {

/// The rows of a process that has crashed count for so long.
inline constexpr milliseconds failure_lifetime{60'000};

/// Returns a service that keeps this process's rows equal to `session.failures()`. It
/// connects only when something fails. Operators see the name `process`, which replicas may share.
[[nodiscard]] std::shared_ptr<service::Service> failure_recorder(const Session& session,
                                                                 std::string process);

}  // namespace postrider::runtime
