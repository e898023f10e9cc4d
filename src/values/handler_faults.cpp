#include "values/handler_faults.hpp"

#include <postrider/job.hpp>

namespace postrider {

FailureWords failure_words(std::string_view code, std::string_view detail) {
  std::string word(code);
  for (auto& letter : word) {
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
    if (letter == '-') letter = '_';
  }
  if (!word.empty() && word.size() <= JobOutcome::code_bytes &&
      word.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == std::string::npos) {
    return {word, std::string(detail)};
  }
  const auto* const separator = code.empty() || detail.empty() ? "" : ": ";
  return {std::string(job_code::handler_error), std::string(code).append(separator).append(detail)};
}

Error frozen_handler_error() {
  return {ErrorCode::unavailable, Disposition::stop,
          "the process that runs the handlers does not answer, and has to be restarted. Look for "
          "code that blocks its event loop.",
          "handler", ""};
}

Error stuck_handlers_error() {
  return {ErrorCode::unavailable, Disposition::stop,
          "handlers that do not stop hold every slot or connection of a queue or a subscriber, so "
          "their process has to be restarted. Give their blocking calls a timeout.",
          "handler", ""};
}

}  // namespace postrider
