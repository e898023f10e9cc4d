#pragma once
/// \file
/// Statements that are written once for all databases, with placeholders for what differs.
///
/// Thread safety: immutable.

#include <array>
#include <cstddef>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include <postrider/saga/store.hpp>

namespace postrider::store {

/// A placeholder, then its text in the order of `SqlDialect`.
using Placeholder = std::array<std::string_view, 4>;

/// When the event `e` was routed, under any mark.
inline constexpr Placeholder routed_at_placeholder{
    "{routed_at}", "e.routed_at", "coalesce(e.routed_at, {schema}{prefix}outbox_routed_at(e.seq))",
    "e.routed_at"};

class DialectTexts {
 public:
  /// Ownership: borrows the names of `statements`.
  template <class Statements>
  DialectTexts(const Statements& statements, std::span<const Placeholder> placeholders) {
    for (const auto& statement : statements) {
      for (const auto each : {SqlDialect::sqlite, SqlDialect::postgres, SqlDialect::mariadb})
        texts_[{statement.name, each}] = fill(std::string(statement.text), placeholders, each);
    }
  }

  /// Requires: there is such a statement.
  [[nodiscard]] std::string_view at(std::string_view name, SqlDialect dialect) const {
    return texts_.at({name, dialect});
  }

 private:
  static std::string fill(std::string text, std::span<const Placeholder> placeholders,
                          SqlDialect dialect) {
    for (const auto& row : placeholders) {
      for (auto at = text.find(row[0]); at != std::string::npos; at = text.find(row[0], at))
        text.replace(at, row[0].size(), row[1 + static_cast<std::size_t>(dialect)]);
    }
    return text;
  }

  std::map<std::pair<std::string_view, SqlDialect>, std::string> texts_;
};

}  // namespace postrider::store
