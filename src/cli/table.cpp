#include "cli/table.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include <fmt/format.h>

namespace postrider::cli {
namespace {

constexpr std::string_view gap = "  ";

std::string padded(std::string_view text, std::size_t width, bool right) {
  const std::string space(width - std::min(width, columns_of(text)), ' ');
  return right ? space + std::string(text) : std::string(text) + space;
}

std::string without_trailing_spaces(std::string line) {
  line.erase(line.find_last_not_of(' ') + 1);
  return line;
}

}  // namespace

std::size_t columns_of(std::string_view text) {
  return static_cast<std::size_t>(std::count_if(text.begin(), text.end(), [](char c) {
    return (static_cast<unsigned char>(c) & 0xC0U) != 0x80;
  }));
}

std::string wrapped(std::string_view text, const Console& console) {
  const auto width = console.width();
  if (!width) return std::string(text);
  std::string shown;
  std::size_t column = 0;
  std::optional<std::pair<std::size_t, std::size_t>> last_space;  // its index, and its next column
  bool is_command = false;
  bool is_colour = false;
  for (const char c : text) {
    shown += c;
    if (c == '\n') {
      column = 0;
      last_space.reset();
      is_command = false;
    } else if (is_colour || c == '\x1b') {
      is_colour = c != 'm';
    } else {
      column += columns_of({&c, 1});
      is_command = is_command != (c == '`');
      if (c == ' ' && !is_command) last_space = {shown.size() - 1, column};
      if (column <= *width || !last_space) continue;
      shown[last_space->first] = '\n';
      column -= last_space->second;
      last_space.reset();
    }
  }
  return shown;
}

std::string harmless_json(std::string_view json) {
  // These can stand only between values, where an escape would not be JSON.
  constexpr std::string_view spacing = "\n\r\t";
  std::string shown;
  for (auto at = json.find_first_of(spacing); at != json.npos; at = json.find_first_of(spacing)) {
    shown.append(harmless(json.substr(0, at))).push_back(json[at] == '\r' ? ' ' : json[at]);
    json.remove_prefix(at + 1);
  }
  return shown.append(harmless(json));
}

void Table::add(std::vector<Cell> row) {
  for (auto& cell : row)
    cell.text = harmless(cell.text);
  row.resize(columns_.size());
  rows_.push_back(std::move(row));
}

std::string Table::text(const Console& console) const {
  Selection all(columns_.size());
  std::iota(all.begin(), all.end(), std::size_t{0});
  const auto terminal = console.width();
  if (!terminal || width_of(all) <= *terminal) return lines(all, console);
  return console.fits_tables() ? fitted(*terminal, console) : upright(console);
}

std::size_t Table::width_of(std::size_t column) const {
  auto width = columns_of(columns_[column].name);
  for (const auto& row : rows_)
    width = std::max(width, columns_of(row[column].text));
  return width;
}

std::size_t Table::width_of(const Selection& selection) const {
  std::size_t total = 0;
  for (const auto column : selection)
    total += width_of(column) + (total > 0 ? gap.size() : 0);
  return total;
}

std::string Table::lines(const Selection& selection, const Console& console) const {
  std::vector<std::size_t> widths(columns_.size());
  for (const auto i : selection)
    widths[i] = width_of(i);
  const auto line = [&](auto&& cell) {
    std::string text;
    for (const auto i : selection) {
      if (i != selection.front()) text += gap;
      const Cell shown = cell(i);
      // Spaces inside a colour could not be removed from the end of the line.
      const bool is_open = i == selection.back() && !columns_[i].number;
      text += console.styled(shown.style,
                             padded(shown.text, is_open ? 0 : widths[i], columns_[i].number));
    }
    return without_trailing_spaces(std::move(text)) + "\n";
  };
  auto text = line([&](std::size_t i) { return Cell{columns_[i].name, Style::bold}; });
  for (const auto& row : rows_)
    text += line([&](std::size_t i) { return row[i]; });
  return text;
}

// The columns before the first number say what a row is about, so each part repeats them.
std::string Table::fitted(std::size_t width, const Console& console) const {
  Selection names{0};
  while (names.size() < std::min<std::size_t>(2, columns_.size()) && !columns_[names.size()].number)
    names.push_back(names.size());
  std::vector<Selection> parts{names};
  for (auto i = names.size(); i < columns_.size(); ++i) {
    const auto is_empty = [&](const auto& row) { return row[i].text == "0" || row[i].text == "-"; };
    if (std::ranges::all_of(rows_, is_empty)) continue;
    if (width_of(parts.back()) + gap.size() + width_of(i) > width) parts.push_back(names);
    parts.back().push_back(i);
    if (width_of(parts.back()) > width) return upright(console);
  }
  std::string text;
  for (const auto& part : parts)
    text += (text.empty() ? "" : "\n") + lines(part, console);
  return text;
}

std::string Table::upright(const Console& console) const {
  std::size_t width = 0;
  for (const auto& column : columns_)
    width = std::max(width, columns_of(column.name));
  std::string text;
  for (const auto& row : rows_) {
    if (!text.empty()) text += "\n";
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      text += console.styled(Style::bold, padded(columns_[i].name, width, false));
      text.append(gap).append(console.styled(row[i].style, row[i].text)).append("\n");
    }
  }
  return text;
}

}  // namespace postrider::cli
