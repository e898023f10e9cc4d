#pragma once
/// \file
/// How far the event table has been read: the position P, and the numbers at or below it that were
/// not there when it went over them.
///
/// Numbers are drawn before commit, so a row below P may appear after P was reached. Each number
/// that was missing is looked for again, until a row with it is there, or until it is given up: it
/// has been missing for `gap_grace`, and nobody holds a lock on a row with it (see
/// events_probe). The grace covers the moment between drawing a number and inserting its row, in
/// which there is nothing that could be locked.
///
/// A mark holds for the partitions that its claim asked for, and for no others: rows of others were
/// passed over.
///
/// Text form, also of the column mark:
///   mark    = position [ ';' missing { ',' missing } ]
///   missing = seq [ '-' seq ] '@' milliseconds since 1970 at which it was missed first
///
/// Thread safety: values.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>
#include <postrider/store_values.hpp>

namespace postrider::store::mariadb {

/// How long a missing number is looked for at least.
inline constexpr milliseconds gap_grace{std::chrono::minutes(10)};
/// With more ranges than `crowded` the patience is this, as every claim looks for each of them.
inline constexpr milliseconds crowded_gap_grace{std::chrono::minutes(1)};
inline constexpr std::size_t crowded = 256;
/// Beyond this many the oldest are given up unasked, to bound the size of the mark. Only
/// rolled back transactions leave gaps for long; this is 10,000 of them within a minute.
inline constexpr std::size_t most_ranges = 10'000;

/// Numbers that were not there, both ends included.
struct Missing {
  std::int64_t first = 0;
  std::int64_t last = 0;
  std::int64_t since_ms = 0;
  friend bool operator==(const Missing&, const Missing&) = default;
};

struct ReadPosition {
  std::int64_t seq = 0;
  std::vector<Missing> missing;  ///< ascending, without overlap
  friend bool operator==(const ReadPosition&, const ReadPosition&) = default;
};

/// Errors: `invalid_argument` for a text that is not one of ours.
[[nodiscard]] Result<ReadPosition> decode_mark(const ReadMark& mark);
[[nodiscard]] ReadMark encode_mark(const ReadPosition& position);

/// Returns what stands for a long mark in all partition rows but one, so that its gaps are written
/// once. It is a valid mark that ends at the first gap, with a digest of `mark` in the place of the
/// time. By that digest a reader finds the whole mark, and without it the reader only repeats work.
/// A mark with few gaps is returned unchanged.
[[nodiscard]] ReadMark short_form(const ReadMark& mark);

/// From which everything is read that is unread after any of the two.
[[nodiscard]] ReadPosition earlier(const ReadPosition& a, const ReadPosition& b);

/// Decodes `marks`, and returns the position that is `earlier` than all of them.
[[nodiscard]] Result<ReadPosition> decode_earliest(std::span<const ReadMark> marks);

/// Moves the position to the next row above it; what lies between is missing from `now_ms` on.
/// Nothing is missing between two numbers that are one `step` apart, the server's increment.
void go_on_to(ReadPosition& position, std::int64_t seq, std::int64_t now_ms, std::int64_t step = 1);

/// A number that was missing has its row.
void take_found(ReadPosition& position, std::int64_t seq, std::int64_t step = 1);

// Where several nodes draw numbers, each leaves room for others, so every row follows a gap that
// may still be filled. The next two keep the list short, by letting a range also cover rows that
// need not be read. The reader must then ask only for the rows that it wants.

/// Moves the position to a row that is not wanted.
void pass_over(ReadPosition& position, std::int64_t seq, std::int64_t now_ms);

/// Joins neighbouring ranges of the same minute if the rows between them are settled.
void join_across_settled(ReadPosition& position, const ReadPosition& settled);

/// How long a range has to be missed before it may be given up.
[[nodiscard]] milliseconds patience_for(const ReadPosition& position);

/// Keeps `most_ranges`, the latest.
void forget_beyond_bound(ReadPosition& position);

}  // namespace postrider::store::mariadb
