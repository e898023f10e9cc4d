#pragma once
/// \file
/// What a store remembers about the lines of one route between two polls.
///
/// Every line whose head can be sent is *watched*, or has that head at or behind the *cursor*,
/// which moves through the route's rows by due time. So a poll reads the watched lines and the rows
/// that have become due since the last one. A blocked line is forgotten: the cursor meets its head
/// again when the retry is due, and an operator's command rewinds the cursor.
///
/// A *lap* visits the head of every line once, by key. It lets the cursor jump over long lines, and
/// finds heads that somebody changed by hand.
///
/// All of this only says where to look. A row is returned only after its line has been read from
/// the head in the same poll, so wrong memory can delay a delivery, but cannot reorder it.
///
/// Thread safety: one thread at a time.

#include <compare>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "store/common/finders/open_rows.hpp"

namespace postrider::store {

/// What all routes of one poll share.
struct DuePoll {
  OpenRowReader& reader;
  Timestamp now;
  std::size_t limit = 1;
  std::set<Partition> partitions;
  std::set<std::string> skipped_keys;
};

/// A poll calls `read_watched`, `advance` and `take_runs`, in this order.
class RouteLines {
 public:
  /// The maximum number of rows that the cursor passes in one poll. It also bounds a lap's step.
  static constexpr std::size_t max_step_rows = 4096;
  /// While nothing is urgent, a lap reads this many rows per `check_interval`.
  static constexpr std::size_t check_rows = 256;
  static constexpr milliseconds check_interval{1000};
  /// Even a small batch is chosen from this many lines, so that it has their oldest events.
  static constexpr std::size_t min_lines = 64;
  /// Bounds the remembered retries, and the watched lines that wait for a result.
  static constexpr std::size_t max_waiting_lines = 4096;

  /// The key of a line, or else the id of its only row.
  struct Line {
    std::string key;
    std::string id;
    friend std::strong_ordering operator<=>(const Line&, const Line&) = default;
  };

  explicit RouteLines(std::string route) : route_(std::move(route)) {}

  /// Makes the cursor return to the front, because a blocked line may have become free.
  void rewind() { rewind_is_wanted_ = true; }
  /// Lets a retry go ahead of the backlog that the cursor has yet to pass.
  void expect_retry(Line line, Timestamp at);
  /// Notes that the relay has got this row, and may therefore complete it at any time.
  void on_returned(const OpenRow& row);

  Result<void> read_watched(const DuePoll& poll);
  /// The rows that `advance` begins with. They are read for all routes at once.
  [[nodiscard]] TimeRange next_range(const DuePoll& poll) const;
  /// Once per `check_interval`, returns a range that has a row if the cursor has left one behind.
  [[nodiscard]] std::optional<TimeRange> check_range(const DuePoll& poll);
  Result<void> advance(const DuePoll& poll, OpenRows rows, bool has_rows_behind);
  /// Appends an unbroken run of each line that can be sent. Returns whether more may be due.
  Result<bool> take_runs(const DuePoll& poll, OpenRows& rows);

 private:
  /// The first rows of a line that can be sent now.
  struct Run {
    OpenRows rows;
    bool is_cut = false;  ///< the row behind them has not been read
  };
  using Runs = std::map<Line, Run>;

  struct Lap {
    Timestamp covered_until;  ///< at its end, every free head before this time is watched
    std::string key = {};
    std::optional<std::int64_t> keyless_seq = std::nullopt;  ///< set once the keys are done
  };

  enum class Head : std::uint8_t { free, watched, forgotten };

  [[nodiscard]] std::size_t room(const DuePoll& poll) const;
  Result<Runs> read_lines(const DuePoll& poll, const std::set<Line>& lines, std::size_t per_key);
  Head judge(const DuePoll& poll, const Line& line, const OpenRows& rows);
  void admit(const DuePoll& poll, const Line& line, Run run);
  void leave_to_cursor(const OpenRow& head);
  Result<bool> pass_rows(const DuePoll& poll, const OpenRows& rows);
  Result<void> continue_lap(const DuePoll& poll, std::size_t budget);
  std::size_t visit_heads(const DuePoll& poll, const OpenRows& rows);
  [[nodiscard]] std::set<Line> lines_to_extend(const DuePoll& poll) const;

  std::string route_;
  std::map<Line, std::int64_t> watched_;  // with the highest seq that was returned
  std::set<std::pair<Timestamp, Line>> retries_;
  TimePosition cursor_;
  std::optional<Lap> lap_;
  std::optional<Timestamp> checked_at_;
  bool rewind_is_wanted_ = false;
  bool is_searching_ = false;  // The last poll passed `max_step_rows` and still had room.
  Runs runs_;                  // of the current poll
};

}  // namespace postrider::store
