#pragma once
/// \file
/// The bounded reads of `outbox_deliveries` from which `DueFinder` works out what is due.
///
/// A *line* is the blocking deliveries of one route and ordering key, in the order of their events.
/// Its first row is its *head*. A delivery without a key is a line of its own.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/delivery.hpp>
#include <postrider/ids.hpp>
#include <postrider/result.hpp>

namespace postrider::store {

/// A delivery of the kind `publish`, without its event.
struct OpenRow {
  std::string id;
  std::int64_t seq = 0;
  std::string key;  ///< empty if it has none
  Partition partition;
  DeliveryStatus status = DeliveryStatus::pending;
  Timestamp due_at;  ///< the deadline if it is dispatched, or else `available_at`
  bool is_retry = false;
};

using OpenRows = std::vector<OpenRow>;

/// A place in the order of due times. A store breaks ties by `seq` or by `id`. Without them, the
/// place is before all rows that are due `at` that time.
struct TimePosition {
  Timestamp at = {};
  std::int64_t seq = 0;
  std::string id = {};

  /// The default position is before every row, however old.
  [[nodiscard]] bool is_front() const { return at == Timestamp() && seq == 0; }
};

/// The first `limit` pending or dispatched rows of a route behind `after`, up to the time `until`.
struct TimeRange {
  std::string route;
  TimePosition after;
  Timestamp until;
  std::size_t limit = 0;
};

/// Each function reads about as many index entries as it returns rows, whatever the statistics say.
/// The calls need not share a snapshot.
class OpenRowReader {
 public:
  /// Returns the rows of each range, by due time.
  virtual Result<std::vector<OpenRows>> by_time(std::span<const TimeRange> ranges) = 0;
  /// Returns the first `per_key` rows of each of these lines, in any order. The rows of one line
  /// are chosen in one snapshot, or a row could be missed when the line moves.
  virtual Result<OpenRows> of_keys(const std::string& route, std::span<const std::string> keys,
                                   std::size_t per_key) = 0;
  /// Returns those of these rows that exist, in any status and order.
  virtual Result<OpenRows> of_ids(std::span<const std::string> ids) = 0;
  /// Returns the first rows of the lines whose keys follow `key`, by key and seq.
  virtual Result<OpenRows> after_key(const std::string& route, const std::string& key,
                                     std::size_t limit) = 0;
  /// Returns the first blocking rows without a key behind `after_seq`, by seq.
  virtual Result<OpenRows> without_key(const std::string& route, std::int64_t after_seq,
                                       std::size_t limit) = 0;

 protected:
  ~OpenRowReader() = default;
};

}  // namespace postrider::store
