#pragma once
/// \file
/// Lets fetches read on from a position while the front of a lane is slow; see
/// postgres_dead_entries.hpp. A lane is a queue and a priority, or a broker route.
///
/// Fetches normally read from the front, and one in each `max_delay` is measured. If it was slow, a
/// scan counts the dead entries of each lane, and the slow lanes get a position. Each fetch then
/// first asks where its lanes begin. The scan is repeated after `max_delay`, which finds the jobs
/// that were committed behind a position, and drops the positions that are no longer needed.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <postrider/job.hpp>

#include "store/postgres/connection/postgres_connection.hpp"

namespace postrider::store::postgres {

/// A place in a lane. Without a time it is the front.
struct JobPosition {
  std::optional<Timestamp> available_at;
  Uuid id;
};

/// The lanes that have due jobs.
struct DueLanes {
  struct Lane {
    std::string name;
    std::int32_t priority = 0;
    JobPosition first;
    bool has_serial_key = false;  ///< of its first job
  };

  std::vector<Lane> lanes;
  std::optional<milliseconds> next_in;  ///< until another lane or the next scan is due
  bool scanned = false;                 ///< a lane was read from its front
};

/// The positions in all queues, or in all broker routes. Thread safety: one thread at a time.
class JobPositions {
 public:
  /// One fetch. See `TakeRequest::max_delay`.
  struct Fetch {
    std::vector<std::string> names;
    milliseconds max_delay{0};
    std::optional<Timestamp> now;
  };

  explicit JobPositions(JobTransport transport) : broker_(transport == JobTransport::broker) {}

  /// Returns nothing, at no cost, if the fetch should read from the front.
  [[nodiscard]] Result<std::optional<DueLanes>> find_lanes(PostgresConnection& connection,
                                                           const Fetch& fetch, Deadline deadline);

  /// If it is time to measure a fetch from the front, returns the call to run before and after it.
  [[nodiscard]] std::optional<Call> read_counter(const Fetch& fetch) const;
  void on_measured(const Fetch& fetch, const Rows& before, const Rows& after);

 private:
  struct Source {
    bool is_slow = false;
    Timestamp checked_at;
    std::map<std::int32_t, JobPosition> positions;  // of its slow lanes, by priority
  };
  struct Ranges;

  [[nodiscard]] bool needs_check(const std::string& name, const Fetch& fetch) const;
  void add_ranges(const std::string& name, bool scans, Ranges& ranges);
  void choose_slow_lanes(const Ranges& ranges, const Rows& rows);
  [[nodiscard]] DueLanes advance(const Fetch& fetch, const Rows& rows);

  const bool broker_;
  std::map<std::string, Source> sources_;  // by queue or route
};

}  // namespace postrider::store::postgres
