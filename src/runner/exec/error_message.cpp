#include "runner/exec/error_message.hpp"

#include <algorithm>
#include <array>

namespace postrider::runner {
namespace {

constexpr auto not_found = std::string_view::npos;

std::string_view last_line_in(std::string_view text) {
  return text.substr(text.rfind('\n') + 1);
}

std::string_view line_from(std::string_view text, std::size_t start) {
  return text.substr(start, text.find('\n', start) - start);
}

/// PHP writes "Uncaught TYPE: MESSAGE in FILE:LINE", and "Next …" for each that wraps it.
std::string_view php_message_in(std::string_view output) {
  constexpr std::string_view uncaught = "Uncaught ";
  constexpr std::string_view next = "\nNext ";
  const auto first = output.rfind(uncaught, output.rfind("\nStack trace:\n"));
  const auto outer = output.rfind(next);
  if (first == not_found && outer == not_found) return {};
  const bool is_wrapped = outer != not_found && (first == not_found || outer > first);
  const auto line = line_from(output, is_wrapped ? outer + next.size() : first + uncaught.size());
  return line.substr(0, line.rfind(" in /"));
}

bool ends_stack_trace(std::string_view line) {
  constexpr std::array openings{"\tat ",   "    at ",   "\t... ",
                                "\tfrom ", "Node.js v", "note: run with `RUST_BACKTRACE"};
  return std::ranges::any_of(openings, [&](const char* each) { return line.starts_with(each); });
}

bool is_in_stack_trace(std::string_view line) {
  return line.empty() || line == "}" || line.front() == ' ' || ends_stack_trace(line) ||
         line.front() == '\t';
}

}  // namespace

std::string_view error_message_in(std::string_view output) {
  const auto last = last_line_in(output);
  if (last.starts_with("  thrown in ")) {
    if (const auto message = php_message_in(output); !message.empty()) return message;
  }
  if (const auto stack = output.find("\n\ngoroutine "); stack != not_found) {
    if (const auto panic = output.rfind("panic: ", stack); panic != not_found)
      return line_from(output, panic);
  }
  if (!ends_stack_trace(last)) return last;
  for (auto rest = output; rest.find('\n') != not_found;) {
    rest = rest.substr(0, rest.rfind('\n'));
    if (!is_in_stack_trace(last_line_in(rest))) return last_line_in(rest);
  }
  return last;
}

}  // namespace postrider::runner
