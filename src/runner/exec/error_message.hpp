#pragma once
/// \file
/// Finds the error message in the output of a command that has failed.

#include <string_view>

namespace postrider::runner {

/// Returns the last line, or the message of a stack trace at the end, as those of PHP, Node.js,
/// Java, Ruby, Go and Rust are. Requires: `output` does not end with white space.
[[nodiscard]] std::string_view error_message_in(std::string_view output);

}  // namespace postrider::runner
