#pragma once
/// \file
/// How a statement is written once for all databases. There are two means:
///
/// - A word in braces, such as `{now}`, is replaced by its text for the database. The table of
///   words is in dialect_texts.cpp. A word may take an argument: `{in :ids}`.
/// - A statement whose name ends in `_sqlite`, `_postgres`, `_mariadb` or `_mysql` replaces the
///   statement without that suffix on that database. MySQL falls back to `_mariadb`.
///
/// `{schema}` and `{prefix}` are left for the connection; see sql_names.hpp.
///
/// Thread safety: immutable once constructed.

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "values/sql_call.hpp"

namespace postrider::store {

/// The values of the public `SqlDialect`, which reports MySQL as `mariadb`, and MySQL itself.
enum class Dialect : std::uint8_t { sqlite, postgres, mariadb, mysql };

/// A word with its braces, then its text in the order of `Dialect`. The text for MySQL may be left
/// out when it is MariaDB's. `@` in a text stands for the word's argument.
using Placeholder = std::array<std::string_view, 5>;

/// Replaces the words in `text`. The words of `own` take precedence over those of the table.
[[nodiscard]] std::string fill_words(std::string_view text, Dialect dialect,
                                     std::span<const Placeholder> own = {});

/// A set of statements in every dialect.
class DialectTexts {
 public:
  /// `statements` is the array of that name in embedded SQL. Ownership: borrows its names.
  template <class Statements>
  explicit DialectTexts(const Statements& statements, std::span<const Placeholder> own = {}) {
    add(statements, own);
  }

  /// Adds more statements. Of two with the same name, the first is kept.
  template <class Statements>
  DialectTexts& add(const Statements& statements, std::span<const Placeholder> own = {}) {
    for (const auto& statement : statements)
      add_one(statement.name, statement.text, own);
    return *this;
  }

  /// Requires: there is such a statement for the dialect.
  [[nodiscard]] std::string_view at(std::string_view name, Dialect dialect) const;
  [[nodiscard]] std::string_view at(std::string_view name, SqlDialect dialect) const {
    return at(name, static_cast<Dialect>(dialect));
  }
  /// Returns the statement as a call for `Session::run`.
  [[nodiscard]] SqlCall call(std::string_view name, SqlDialect dialect,
                             std::vector<SqlParameter> parameters,
                             std::vector<SqlType> columns) const;
  /// The names of all statements that the dialect has.
  [[nodiscard]] std::vector<std::string_view> names(Dialect dialect) const;

 private:
  struct Text {
    std::string sql;
    int rank = 0;  ///< how specific the statement is that it came from; 0 when there is none
  };

  void add_one(std::string_view name, std::string_view text, std::span<const Placeholder> own);

  std::unordered_map<std::string_view, std::array<Text, 4>> texts_;
};

}  // namespace postrider::store
