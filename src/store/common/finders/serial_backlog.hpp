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
///
/// Few jobs are committed long after their due time. So while a backlog shows no change, most
/// readings cover only its young end, and the older a job is, the less often it is read.

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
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
  std::optional<Timestamp> whole_read_at;  ///< It is empty if that is `read_at`.
  /// An old job may have become ready without a remembered key, so the next reading is whole.
  bool has_changed = false;

  /// Returns false if there is no room for another key.
  bool add_key(const std::string& queue, const std::string& key, std::int64_t serial_limit) {
    if (keys.size() >= max_keys && !keys.contains({queue, key})) {
      has_changed = true;
      return false;
    }
    auto& limit = keys[{queue, key}];
    limit = std::max(limit, serial_limit);
    return true;
  }

  /// Notes a job that may start. If it is old, it may be put back into the backlog.
  void on_found(Timestamp due_at, Timestamp now) {
    has_changed = has_changed || due_at < now - lifetimes_read_back * min_age;
  }

  [[nodiscard]] bool is_stale(Timestamp now) const {
    return now < read_at || now - read_at >= lifetime();
  }

  /// Begins the reading of a stale backlog. Returns the due time at which that starts, or nothing
  /// if the backlog has to be forgotten and read whole. Every second reading reaches twice as far
  /// back as the first, every fourth four times as far, and so on.
  [[nodiscard]] std::optional<Timestamp> begin_reading(Timestamp now) {
    constexpr milliseconds max_partial_time = std::chrono::minutes(10);
    constexpr std::int64_t max_partial_lifetimes = 64;
    const auto since = whole_read_at.value_or(read_at);
    if (has_changed || jobs < min_jobs || now < read_at ||
        now - since >= std::min(max_partial_lifetimes * lifetime(), max_partial_time))
      return std::nullopt;
    const auto lifetimes_at = [&](Timestamp at) {
      return static_cast<std::uint32_t>((at - since) / lifetime());
    };
    const auto reach = std::bit_floor((lifetimes_at(now) ^ lifetimes_at(read_at)) | 1U);
    whole_read_at = since;
    return std::exchange(read_at, now) - lifetimes_read_back * reach * lifetime();
  }

 private:
  static constexpr std::int64_t lifetimes_read_back = 4;

  /// A backlog is trusted in proportion to its length, which bounds the cost of rereading.
  [[nodiscard]] milliseconds lifetime() const {
    constexpr std::int64_t jobs_per_millisecond = 4;
    constexpr milliseconds max_lifetime = std::chrono::minutes(1);
    return std::clamp(milliseconds(jobs / jobs_per_millisecond), min_age, max_lifetime);
  }
};

}  // namespace postrider::store
