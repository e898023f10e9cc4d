#pragma once
/// \file
/// A worker reports its stuck handlers as the build metadata of its version, as in "0.2.0+stuck.3".
/// That works with every schema, and older programs show it, too.

#include <charconv>
#include <cstddef>
#include <string>
#include <string_view>

namespace postrider {

struct WorkerVersion {
  static constexpr std::string_view marker = "+stuck.";

  std::string version;
  std::size_t stuck = 0;

  [[nodiscard]] static WorkerVersion parse(std::string_view text) {
    const auto at = text.rfind(marker);
    WorkerVersion parsed{std::string(text.substr(0, at)), 0};
    if (at != std::string_view::npos)
      std::from_chars(text.data() + at + marker.size(), text.data() + text.size(), parsed.stuck);
    return parsed;
  }

  [[nodiscard]] std::string text() const {
    return stuck == 0 ? version : version + std::string(marker) + std::to_string(stuck);
  }
};

}  // namespace postrider
