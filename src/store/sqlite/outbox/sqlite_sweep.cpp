#include "store/sqlite/outbox/sqlite_sweep.hpp"

#include <algorithm>
#include <charconv>
#include <string>

#include "store_sqlite_sql.hpp"

namespace postrider::store::sqlite {
namespace {

Result<std::int64_t> position_of(const ReadMark& mark) {
  const auto& text = mark.text();
  if (text.empty()) return std::int64_t{0};
  std::int64_t position = 0;
  const char* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, position);
  if (read.ec != std::errc() || read.ptr != end || position < 0) {
    return Error{ErrorCode::invalid_argument, Disposition::stop,
                 "the read mark is not one of this store. Start from a default-constructed mark.",
                 "sqlite", ""};
  }
  return position;
}

}  // namespace

Result<Positions> positions_of(std::span<const ReadMark> marks) {
  Positions positions;
  for (std::size_t i = 0; i < marks.size(); ++i) {
    const auto position = position_of(marks[i]);
    if (!position) return position.error();
    positions.least = i == 0 ? *position : std::min(positions.least, *position);
    positions.most = std::max(positions.most, *position);
  }
  return positions;
}

Result<Numbering> SqliteSweptTable::numbering() {
  const auto positions = positions_of(scope_.settled);
  if (!positions) return positions.error();
  auto row = connection_.query(sql::store_sqlite::events_numbering);
  if (!row.next()) return row.result().error();
  return Numbering{positions->least, std::max(row.integer(0), row.integer(1)), row.integer(1)};
}

Result<SweptRows> SqliteSweptTable::examine(const SweepSlice& slice) {
  auto row = connection_.query(sql::store_sqlite::events_sweep);
  row.bind(":above", slice.above).bind(":up_to", slice.up_to).bind(":limit", slice.limit);
  if (!row.next()) return row.result().error();
  return SweptRows{row.integer(0), row.integer(1), row.integer(2), row.integer(3)};
}

ReadMark SqliteSweptTable::mark_at(std::int64_t seq) const {
  return ReadMark(std::to_string(seq));
}

}  // namespace postrider::store::sqlite
