#pragma once
/// \file
/// An event as people give it on the command line: for `emit` and `job enqueue`.

#include <istream>
#include <memory>
#include <optional>
#include <string>

#include <postrider/event.hpp>
#include <postrider/job_operations.hpp>
#include <postrider/result.hpp>

#include "cli/options.hpp"

namespace postrider::cli {

/// The error for a payload above the limit, which the command line cannot raise.
[[nodiscard]] Error too_large(std::string_view what);

/// Opens @FILE, standard input for "-", or the string itself. The first read reports a failure.
[[nodiscard]] std::unique_ptr<std::istream> input_of(const std::string& given);

/// Returns the string itself, or the content of @FILE or of standard input for "-".
[[nodiscard]] Result<std::string> payload_of(const std::string& given);

/// If the event's content type is JSON, removes a byte order mark from the payload and checks the
/// rest. `what` names the payload in the error.
[[nodiscard]] Result<void> validate_payload(std::string_view what, NewEvent& event);

/// `--available-at` and `--delay`.
[[nodiscard]] Result<DueTime> due_of(const std::optional<std::string>& at,
                                     const std::optional<std::string>& delay);

/// Checked. Reads what the payload refers to.
[[nodiscard]] Result<NewEvent> event_of(const EventOptions& options);

}  // namespace postrider::cli
