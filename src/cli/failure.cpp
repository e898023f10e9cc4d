#include "cli/failure.hpp"

#include <fmt/format.h>

namespace postrider::cli {

Failure::Failure(const Error& error) : Failure(exit_code_of(error.code), error.message) {
  // A missing database stops all work, whereas an unknown id or name only rejects this request.
  if (error.code == ErrorCode::not_found && error.disposition == Disposition::reject)
    code = ExitCode::data;
  if (!error.native_code.empty())
    complaints.front().message += fmt::format(" [{} {}]", error.origin, error.native_code);
  is_forbidden = error.code == ErrorCode::permission_denied && error.origin == "api";
}

}  // namespace postrider::cli
