#pragma once
/// \file
/// How code that stores share finds their statements.

#include <algorithm>
#include <iterator>
#include <string_view>

#include "base/assert.hpp"

namespace postrider::store {

/// `table` is the array `statements` of a store's embedded SQL. Requires: it has one of this name.
template <class Table>
[[nodiscard]] std::string_view statement_text(const Table& table, std::string_view name) {
  const auto found = std::find_if(std::begin(table), std::end(table),
                                  [&](const auto& each) { return each.name == name; });
  POSTRIDER_ASSERT(found != std::end(table));
  return found->text;
}

}  // namespace postrider::store
