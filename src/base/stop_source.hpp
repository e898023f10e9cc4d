#pragma once

#include <stop_token>

namespace postrider {

/// Use it for a local variable, which GCC 12 would otherwise report as uninitialized.
[[gnu::noinline]] inline std::stop_source make_stop_source() {
  return {};
}

}  // namespace postrider
