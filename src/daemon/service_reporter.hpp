#pragma once

#include <string>

#include "observe/log.hpp"
#include "service/runner.hpp"

namespace postrider::cli {

using FailureFilter = bool (*)(const std::string& service, const Error& error);

/// Returns how every daemon reports the failures of its services. A failure that `is_expected` is
/// only logged, so `check` does not count it. Ownership: borrows `log`.
[[nodiscard]] service::Reporter service_reporter(observe::Log& log,
                                                 FailureFilter is_expected = nullptr);

}  // namespace postrider::cli
