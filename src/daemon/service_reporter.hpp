#pragma once

#include "observe/log.hpp"
#include "service/runner.hpp"

namespace postrider::cli {

/// Returns how every daemon reports the failures of its services. Ownership: borrows `log`.
[[nodiscard]] service::Reporter service_reporter(observe::Log& log);

}  // namespace postrider::cli
