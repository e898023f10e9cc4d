#pragma once
/// \file
/// How `postrider_schema` records a step, and which versions may run on it.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include <postrider/result.hpp>

namespace postrider::store {

/// The last step of version 0.3.0. Every later step records the oldest version that runs on it.
inline constexpr int last_unversioned_step = 23;

/// A row of `postrider_schema`.
struct StepRecord {
  /// Negative for a later step that allows version 0.3.0, which refuses every number above 23.
  int number = 0;
  /// The step's name and its oldest version, as in "add_colors >=0.4.0".
  std::string name;

  [[nodiscard]] int step() const { return number < 0 ? -number : number; }
  [[nodiscard]] std::string step_name() const { return name.substr(0, name.find(' ')); }
};

/// Returns major * 10000 + minor * 100 + patch, as leases and registrations store a version. What
/// follows the three numbers is ignored.
[[nodiscard]] std::int64_t version_number(std::string_view version);
/// Returns that number for this build.
[[nodiscard]] std::int64_t own_version_number();

/// Returns the row of a step, whose script declares the version in a line "-- Oldest version: ".
[[nodiscard]] StepRecord record_of_step(int number, std::string_view name, std::string_view script);

/// Errors: `schema_mismatch` if a step needs a later version than this one. The message names the
///   version that all steps allow.
[[nodiscard]] Result<void> check_oldest_versions(std::span<const StepRecord> records);

}  // namespace postrider::store
