#pragma once
/// \file
/// The report of `Publisher::check_destination` may end with a warning about settings under which
/// the destination can lose a confirmed message. `postrider doctor` turns it into a finding.

#include <string>
#include <string_view>

namespace postrider {

inline constexpr std::string_view check_warning_label = " Warning: ";

/// Returns `report` unchanged if `warning` is empty.
[[nodiscard]] inline std::string with_check_warning(std::string report, std::string_view warning) {
  if (!warning.empty()) report.append(check_warning_label).append(warning);
  return report;
}

/// Returns an empty string if `report` has no warning.
[[nodiscard]] inline std::string check_warning_of(std::string_view report) {
  const auto label = report.find(check_warning_label);
  if (label == std::string_view::npos) return {};
  return std::string(report.substr(label + check_warning_label.size()));
}

}  // namespace postrider
