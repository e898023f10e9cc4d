#pragma once
/// \file
/// What is wrong with the work of a store. `runtime::assess` decides it for all who show it.

#include <cstdint>
#include <string>
#include <string_view>

namespace postrider::observe {

/// The worst comes first. All but a notice fail `postrider check` and fire an alert.
enum class ProblemSeverity : std::uint8_t {
  critical,  ///< Work has stopped or is far behind.
  warning,   ///< Some items have failed, and the rest continues.
  paused,    ///< Work waits until an operator resumes it.
  notice,    ///< It is within the limits.
};

[[nodiscard]] inline std::string_view to_string(ProblemSeverity severity) {
  if (severity == ProblemSeverity::critical) return "critical";
  if (severity == ProblemSeverity::warning) return "warning";
  return severity == ProblemSeverity::paused ? "paused" : "notice";
}

/// No field may hold a payload or a secret.
struct Problem {
  std::string code;  ///< A stable word, such as "no_relay".
  ProblemSeverity severity = ProblemSeverity::notice;
  std::string check;    ///< The row of `postrider check` that has its limit, if there is one.
  std::string subject;  ///< What it is about, such as "route orders".
  std::string text;     ///< Sentences that say what was found.
  std::string advice;   ///< Sentences that say what to do.
  /// These three are set where they apply, for links and for the labels of alerts.
  std::string route = {};
  std::string queue = {};
  std::string job = {};

  [[nodiscard]] bool exceeds_limit() const { return severity != ProblemSeverity::notice; }
};

}  // namespace postrider::observe
