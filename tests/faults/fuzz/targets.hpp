#pragma once
/// \file
/// Fuzz targets. A target passes when it returns: no crash, no exception, no report of a sanitizer,
/// and no broken assertion. Each has a folder of its name in corpus/.

#include <map>
#include <string_view>

#include <postrider/clock.hpp>

#include "base/assert.hpp"

namespace postrider::fuzz {

using Targets = std::map<std::string_view, void (*)(std::string_view input)>;

/// What peers send: servers, clients and child processes.
[[nodiscard]] Targets answer_targets();
/// What people write, and what is read back from tables.
[[nodiscard]] Targets document_targets();

inline constexpr Timestamp now{std::chrono::seconds(1'700'000'000)};

/// Removes the first line from `input`, for targets that need several values.
inline std::string_view take_line(std::string_view& input) {
  const auto line = input.substr(0, input.find('\n'));
  input.remove_prefix(line.size() == input.size() ? line.size() : line.size() + 1);
  return line;
}

/// What `parse` accepts is printed as something that it accepts, and that prints the same.
template <class Input, class Parse, class Print>
void expect_round_trip(const Input& input, Parse parse, Print print) {
  const auto first = parse(input);
  if (!first) return;
  const auto printed = print(*first);
  const auto second = parse(printed);
  POSTRIDER_ASSERT(second && print(*second) == printed);
}

}  // namespace postrider::fuzz
