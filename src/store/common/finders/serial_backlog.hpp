#pragma once
/// \file
/// What a job store remembers so that a fetch does not read the same blocked jobs again and again.
///
/// Jobs that wait behind a serial key are due, so they stand at the front of the index that fetches
/// read. A store remembers the position where such a backlog ends, and the keys that occur in it.
/// A fetch then reads only the first open jobs of those keys, and continues behind the position.
///
/// This is only a hint, and the tables do not change. A job of another key can be committed with a
/// due time inside the backlog, so the backlog is read again from time to time. That also finds the
/// jobs of blocked keys for which there was no room, unless a `TurnFinder` finds them first.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include <postrider/clock.hpp>

namespace postrider::store {

struct SerialBacklog {
  /// A shorter backlog is cheaper to read than to remember.
  static constexpr std::int64_t min_jobs = 64;
  /// Each key costs one index lookup per fetch.
  static constexpr std::size_t max_keys = 1000;
  /// A fetch reads no more of a backlog than this. Reading it whole could take longer than the
  /// fetch may, and then the store would never learn where it ends.
  static constexpr std::int64_t max_read_jobs = 1 << 15;
  /// Younger jobs are never skipped, because open transactions may still add jobs between them.
  static constexpr milliseconds min_age{1000};

  /// The highest `serial_limit` of the skipped jobs, by queue and serial key.
  std::map<std::pair<std::string, std::string>, std::int64_t> keys;
  std::int64_t jobs = 0;
  Timestamp read_at;

  /// Returns false if there is no room for another key.
  bool add_key(const std::string& queue, const std::string& key, std::int64_t serial_limit) {
    if (keys.size() >= max_keys && !keys.contains({queue, key})) return false;
    auto& limit = keys[{queue, key}];
    limit = std::max(limit, serial_limit);
    return true;
  }

  /// A backlog is trusted in proportion to its length, so rereading takes a constant share of time.
  [[nodiscard]] bool is_stale(Timestamp now) const {
    constexpr std::int64_t jobs_per_millisecond = 4;
    constexpr milliseconds max_lifetime = std::chrono::minutes(1);
    const auto lifetime =
        std::clamp(milliseconds(jobs / jobs_per_millisecond), min_age, max_lifetime);
    return now < read_at || now - read_at >= lifetime;
  }
};

}  // namespace postrider::store
