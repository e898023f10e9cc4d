#pragma once

#include <cstdlib>
#include <string>

#include <gtest/gtest.h>

#include "support/servers/server_process.hpp"

namespace postrider::testing {

/// Without `program` the running test is skipped, or fails where CI is set, and this is false.
inline bool need_server(const std::string& program) {
  if (!find_server(program).empty()) return true;
  [why = program + " is not installed"] {
    if (std::getenv("CI") != nullptr) FAIL() << why;  // NOLINT(concurrency-mt-unsafe)
    GTEST_SKIP() << why;
  }();
  return false;
}

}  // namespace postrider::testing
