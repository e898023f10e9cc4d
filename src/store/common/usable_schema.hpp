#pragma once
/// \file
/// Which schemas this build works on.

#include <string_view>

namespace postrider::store {

/// The `native_code` with which `check_schema` reports that the tables are missing, and that the
/// database has a set which the configuration may have meant.
inline constexpr std::string_view tables_are_elsewhere = "tables_elsewhere";

/// The schema of the first release. Later steps only add features and speed, so an upgraded program
/// works before `postrider migrate` has run. A new feature may simply ask for that command.
inline constexpr int oldest_usable_schema = 7;

/// Whether a database whose last step is `last_applied` can do without step `number`.
[[nodiscard]] constexpr bool is_optional_step(int number, int last_applied) {
  return last_applied >= oldest_usable_schema && number > last_applied;
}

}  // namespace postrider::store
