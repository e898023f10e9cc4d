#include "features/status/problem_view.hpp"

#include <fmt/format.h>

#include "features/common/fields.hpp"

namespace postrider::cli {
namespace {

using observe::Problem;
using observe::ProblemSeverity;

Fields problem_fields(const Problem& problem) {
  Fields fields;
  fields.add("code", problem.code).add("severity", problem.severity);
  fields.add("subject", problem.subject).add("text", problem.text).add("advice", problem.advice);
  fields.add_or_null("check", problem.check).add_or_null("route", problem.route);
  fields.add_or_null("queue", problem.queue).add_or_null("job", problem.job);
  return fields;
}

const char* consequence_of(ProblemSeverity severity) {
  if (severity == ProblemSeverity::critical) return "Work has stopped or is far behind.";
  if (severity == ProblemSeverity::warning) return "A part of the work is not being done.";
  if (severity == ProblemSeverity::paused) return "Work waits until an operator resumes it.";
  return "This is within the limits, so `postrider check` does not fail for it.";
}

}  // namespace

std::string problems_text(const std::vector<Problem>& problems, const Console& console) {
  std::string text = problems.empty() ? "" : "\n";
  for (const auto& problem : problems) {
    const auto alarm = problem.severity == ProblemSeverity::critical ? Style::red : Style::yellow;
    const auto label = fmt::format("{} {}:", to_string(problem.severity), problem.code);
    text += fmt::format("{} {} {}\n",
                        console.styled(problem.exceeds_limit() ? alarm : Style::plain, label),
                        harmless(problem.text), harmless(problem.advice));
  }
  return text;
}

nlohmann::ordered_json problems_json(const std::vector<Problem>& problems) {
  return rows_json(problems, problem_fields);
}

// An error of `doctor` is a fault that no process overcomes by itself, whatever the limits are.
Finding finding_of(const Problem& problem) {
  const bool is_error = problem.check.ends_with("_blocked") || problem.code == "lease_far_ahead";
  const auto other = problem.exceeds_limit() ? FindingSeverity::warning : FindingSeverity::note;
  return {problem.code, is_error ? FindingSeverity::error : other, problem.subject,
          problem.text, consequence_of(problem.severity),          problem.advice};
}

}  // namespace postrider::cli
