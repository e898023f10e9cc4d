#pragma once
/// \file
/// A worker reports its condition as the build metadata of its version, as in "0.2.0+stuck.3". The
/// table of workers has no column for it.

#include <charconv>
#include <cstddef>
#include <string>
#include <string_view>

namespace postrider {

struct WorkerVersion {
  static constexpr std::string_view marker = "+stuck.";
  /// The statements that find overdue attempts look for this string.
  static constexpr std::string_view lock_marker = "+locked";

  std::string version;
  std::size_t stuck = 0;
  /// A locked row keeps the worker from writing a result or a deadline. Job reapers then leave the
  /// deadlines of its attempts to it.
  bool waits_for_lock = false;

  [[nodiscard]] static WorkerVersion parse(std::string_view text) {
    const auto at = text.rfind(marker);
    WorkerVersion parsed{std::string(text.substr(0, at)), 0};
    if (at != std::string_view::npos)
      std::from_chars(text.data() + at + marker.size(), text.data() + text.size(), parsed.stuck);
    parsed.waits_for_lock = parsed.version.ends_with(lock_marker);
    if (parsed.waits_for_lock) parsed.version.resize(parsed.version.size() - lock_marker.size());
    return parsed;
  }

  [[nodiscard]] std::string text() const {
    auto text = version;
    if (waits_for_lock) text += lock_marker;
    return stuck == 0 ? text : text + std::string(marker) + std::to_string(stuck);
  }
};

}  // namespace postrider
