#include "features/common/error_view.hpp"

#include <sstream>

#include "cli/api_call.hpp"

namespace postrider::cli {
namespace {

std::string indented_lines(const std::string& text) {
  std::string indented;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);)
    indented += "  " + harmless(line) + "\n";
  return indented;
}

}  // namespace

std::string error_text(const ShownError& error, const Console& console) {
  const auto& [type, message, stack] = error.text;
  auto text = console.styled(Style::bold, harmless(error.heading)) + "\n";
  // Most stack traces include the message.
  if (stack.empty() || stack.find(message) == std::string::npos)
    text += indented_lines(type.empty() ? message : type + ": " + message);
  return text + indented_lines(stack);
}

void print_errors(const std::string& id, const std::vector<ShownError>& errors, bool json,
                  Console& console) {
  auto rows = Fields::Json::array();
  std::string text;
  for (const auto& error : errors) {
    auto fields = error.fields;
    fields.add("type", error.text.type).add("message", error.text.message);
    rows.push_back(fields.add("stack", error.text.stack).json());
    text += (text.empty() ? "" : "\n") + error_text(error, console);
  }
  if (errors.empty()) {
    text =
        "No error is stored. Either no handler has reported one, or it was erased, or "
        "worker.keep_errors is off.\n";
  }
  console.print(json ? printed({{"id", id}, {"errors", rows}}) : text);
}

CliResult<void> audit_error_view(const std::string& object, const Invocation& call,
                                 Console& console) {
  if (call.api_caller.empty()) return {};
  return record_api_call("error_view", object, call, console);
}

}  // namespace postrider::cli
