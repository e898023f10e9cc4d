#pragma once

#include <string>

#include "observe/log.hpp"
#include "observe/service_failures.hpp"
#include "service/runner.hpp"

namespace postrider::runtime {

using FailureFilter = bool (*)(const std::string& service, const Error& error);

/// Returns how every daemon reports the failures of its services. A failure that `is_expected` is
/// only logged, so `check` does not count it. Ownership: borrows `log` and `failures`.
[[nodiscard]] service::Reporter service_reporter(observe::Log& log,
                                                 observe::ServiceFailures& failures,
                                                 FailureFilter is_expected = nullptr);

}  // namespace postrider::runtime
