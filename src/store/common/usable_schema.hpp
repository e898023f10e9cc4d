#pragma once
/// \file
/// Which schemas this build works on.

namespace postrider::store {

/// The schema of the first release. Later steps only add features and speed, so an upgraded program
/// works before `postrider migrate` has run. A new feature checks for its own tables.
inline constexpr int oldest_usable_schema = 7;

/// Whether a database whose last step is `last_applied` can do without step `number`.
[[nodiscard]] constexpr bool is_optional_step(int number, int last_applied) {
  return last_applied >= oldest_usable_schema && number > last_applied;
}

}  // namespace postrider::store
