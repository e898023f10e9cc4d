#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/clock.hpp>

#include "base/words.hpp"
#include "cli/console.hpp"

namespace postrider::cli {

/// A table for people. Cells are shown with control characters and invalid UTF-8 replaced, as an
/// event's type may hold what a terminal would obey.
class Table {
 public:
  struct Column {
    std::string name;
    bool number = false;  ///< aligned to the right
  };
  struct Cell {
    std::string text;
    Style style = Style::plain;
  };

  explicit Table(std::vector<Column> columns) : columns_(std::move(columns)) {}

  void add(std::vector<Cell> row);
  [[nodiscard]] bool empty() const { return rows_.empty(); }

  /// Lines with two spaces between columns; where they do not fit the terminal, one line per cell.
  [[nodiscard]] std::string text(const Console& console) const;

 private:
  using Selection = std::vector<std::size_t>;  ///< indexes of columns

  [[nodiscard]] std::size_t width_of(std::size_t column) const;
  [[nodiscard]] std::size_t width_of(const Selection& selection) const;
  [[nodiscard]] std::string lines(const Selection& selection, const Console& console) const;
  [[nodiscard]] std::string fitted(std::size_t width, const Console& console) const;
  [[nodiscard]] std::string upright(const Console& console) const;

  std::vector<Column> columns_;
  std::vector<std::vector<Cell>> rows_;
};

/// Number of columns that a terminal needs for `text`, taking one for each character.
[[nodiscard]] std::size_t columns_of(std::string_view text);

/// Breaks the lines that are too long for the terminal at spaces, but not between backticks.
[[nodiscard]] std::string wrapped(std::string_view text, const Console& console);

/// Returns equal JSON in which DEL, C1 controls and bidirectional marks are escaped too.
[[nodiscard]] std::string harmless_json(std::string_view json);

}  // namespace postrider::cli
