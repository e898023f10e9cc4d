#pragma once

#include <chrono>
#include <string>

namespace postrider {

/// Whole seconds, as a finding of `doctor` says them: "90 s".
[[nodiscard]] inline std::string seconds_text(std::chrono::milliseconds duration) {
  return std::to_string(std::chrono::duration_cast<std::chrono::seconds>(duration).count()) + " s";
}

}  // namespace postrider
