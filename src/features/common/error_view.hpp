#pragma once
/// \file
/// The stored errors of jobs, received messages and sagas, as the `errors` commands print them.

#include <string>
#include <vector>

#include <postrider/error_text.hpp>

#include "cli/options.hpp"
#include "features/common/fields.hpp"

namespace postrider::cli {

struct ShownError {
  std::string heading;  ///< says which failure it is
  Fields fields;        ///< says the same in JSON
  ErrorText text;
};

/// Returns the heading and the indented text, with nothing that a terminal would obey.
[[nodiscard]] std::string error_text(const ShownError& error, const Console& console);

void print_errors(const std::string& id, const std::vector<ShownError>& errors, bool json,
                  Console& console);

/// Records in the audit log that a client of the API reads the errors of `object`. It does nothing
/// on the command line, whose user can read the tables anyway.
[[nodiscard]] CliResult<void> audit_error_view(const std::string& object, const Invocation& call,
                                               Console& console);

}  // namespace postrider::cli
