#pragma once
/// \file
/// What people give on the command line, as values. Each refusal says what to write instead.

#include <optional>
#include <string>
#include <string_view>

#include <postrider/event.hpp>
#include <postrider/ids.hpp>
#include <postrider/result.hpp>

#include "cli/console.hpp"

namespace postrider::cli {

/// Returns the error for input that a command refuses. Its exit code is `ExitCode::data`.
[[nodiscard]] Error bad_input(std::string message);

/// TYPE/ID; the id may hold further slashes.
[[nodiscard]] Result<Aggregate> aggregate_of(const std::string& given);
/// `of` says whose: "an event", "a delivery".
[[nodiscard]] Result<Uuid> id_of(const std::string& given, std::string_view of);
[[nodiscard]] Result<milliseconds> duration_of(const std::string& given, std::string_view option);
/// Reads the --older-than of a command that deletes data, and refuses a number without a unit.
[[nodiscard]] Result<milliseconds> older_than_of(const std::string& given);

/// Nothing for an option that was not given.
[[nodiscard]] inline std::optional<std::string> if_given(const std::string& text) {
  return text.empty() ? std::nullopt : std::optional(text);
}

}  // namespace postrider::cli
