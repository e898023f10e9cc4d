#pragma once
/// \file
/// A replay sends retained events to one route again, or gives a job route those that it has
/// missed. It is a row of `outbox_replays`: a command inserts it, and one process at a time works
/// through its events in the order of `seq`. For a job route, a backfill does that.

#include <cstdint>
#include <string>

#include <postrider/clock.hpp>
#include <postrider/event.hpp>

namespace postrider::replay {

/// The values of the column `state`.
namespace state {
inline constexpr const char* running = "running";
inline constexpr const char* completed = "completed";
inline constexpr const char* failed = "failed";
inline constexpr const char* cancelled = "cancelled";
}  // namespace state

/// The detail of a replay begins with this after a relay has had to give it up.
inline constexpr const char* obstacle_opening = "The relay cannot continue: ";

/// Which of the route's events a replay sends.
struct Selection {
  Timestamp since;      ///< The epoch means that there is no lower bound.
  Timestamp until;      ///< Both bounds are inclusive.
  std::string type;     ///< A type or a pattern such as "order.*". Empty selects all.
  Aggregate aggregate;  ///< An empty id selects all.
  bool with_archive = false;
  bool with_discarded = false;
  bool with_empty = false;  ///< Events that have been erased.
};

struct Progress {
  std::int64_t done_seq = 0;  ///< Every event up to this seq has been handled.
  std::int64_t sent = 0;
  std::int64_t failed = 0;  ///< Events that were skipped because they could not be delivered.
  std::string detail;       ///< The current problem, if there is one.
};

struct Replay {
  std::int64_t id = 0;
  std::string route;
  std::string state;
  Selection selection;
  bool skip_failed = false;  ///< Whether it continues after an event that cannot be delivered.
  std::int64_t rate = 0;     ///< Maximum number of events per second.
  std::int64_t last_seq = 0;
  std::int64_t total = 0;  ///< The number of selected events when it was created.
  Progress progress;
  std::string relay;  ///< The name of the relay that had the lease last.
  std::int64_t token = 0;
  Timestamp leased_until;
  std::string created_by;
  std::string reason;
  Timestamp created_at;
  Timestamp updated_at;

  // These fields describe the moment at which the row was read.
  Timestamp now;
  bool route_paused = false;
  std::int64_t first_in_line = 0;  ///< The replays of one route run one after the other.

  [[nodiscard]] bool is_leased() const { return leased_until > now; }
  [[nodiscard]] bool may_send() const {
    return state == state::running && !route_paused && first_in_line == id;
  }
};

}  // namespace postrider::replay
