#pragma once
/// \file
/// The database roles of Postrider's parts, and the least that each one needs.
/// docs/reference/tables.md has the same table; a test holds the databases to it.

#include <array>
#include <compare>
#include <set>
#include <string>
#include <string_view>

#include <postrider/saga/store.hpp>

namespace postrider::runtime {

inline constexpr std::array<std::string_view, 9> role_names{
    "writer", "relay", "worker", "inbox", "saga", "monitor", "reader", "operator", "jobs"};

struct Right {
  std::string table;      ///< or view, or sequence; empty: it is not limited to one
  std::string privilege;  ///< "SELECT"
  std::string column;     ///< empty: all
  friend auto operator<=>(const Right&, const Right&) = default;
};
using Rights = std::set<Right>;

/// Tables are named without their prefix; not every database has all of them.
/// Requires: `role` is one of `role_names`.
[[nodiscard]] Rights rights_needed(std::string_view role, SqlDialect dialect);

/// Returns what `role` needs on MySQL in addition to `rights_needed`.
[[nodiscard]] Rights rights_needed_on_mysql(std::string_view role);

}  // namespace postrider::runtime
