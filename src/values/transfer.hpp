#pragma once
/// \file
/// Work that moves between places, page by page. docs/internals/deployments.md has a table of the
/// kinds, and core/routes/transfers.hpp decides what each does with an event.

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include <postrider/relay_values.hpp>
#include <postrider/route.hpp>

namespace postrider {

/// As an upper bound, it includes every event.
inline constexpr std::int64_t highest_seq = std::numeric_limits<std::int64_t>::max();

/// A filter that a route has or has had.
struct KnownFilter {
  Route route;
  /// It has taken no later event of any backlog. A filter that is in force has no such bound.
  std::int64_t last_seq = highest_seq;
  bool is_sorted_out = false;  ///< What only this filter asks for has been set aside.
};

namespace transfer {

/// A renamed route takes all the work of its former name.
struct HandOver {};

/// The rename was declared after both names had been stored, so the new one has got some events.
struct LateHandOver {
  std::int64_t missed_up_to = 0;  ///< as in `RouteRecord`
  std::int64_t wanted_up_to = 0;  ///< The former name had a process until this event.
  Unrouted unrouted = Unrouted::hold;
  std::vector<KnownFilter> filters = {};  ///< The new name has had these on its own.
};

/// What a route no longer asks for moves to a side place.
struct SetAside {};

/// What a route asks for moves back from a side place.
struct Collect {};

/// New routes and changed filters get a copy of the held events, which no route has got.
struct Offer {
  std::int64_t last_seq = highest_seq;
  std::vector<KnownFilter> former_filters = {};  ///< Each has the name of its route.
  std::int64_t wanted_up_to = 0;  ///< The source had a process for these, so they are not held.
};

/// The later owed events of a retired route are dropped, or follow `unrouted`.
struct Retire {
  std::int64_t kept_up_to = 0;
  Unrouted unrouted = Unrouted::hold;
};

/// Owed events become jobs. It is stored only for a retired subscriber, which has no record.
struct MakeJobs {
  std::optional<Route> retired_route = {};
};

/// The open jobs of a subscriber move to its new queue.
struct MoveJobs {};

/// A job route is owed retained events that it has no job for. It names that route as its source.
/// One without a source is what version 0.7.0 has begun for its first routes, of any kind.
struct Backfill {
  enum class Purpose : std::uint8_t {
    start,    ///< It also waits until the readers have routed the route's events up to `last_seq`.
    replay,   ///< The row `replay` of `outbox_replays` selects the events, and gets the progress.
    rebuild,  ///< It first deletes the jobs that the events have.
    /// A start under another route's former name. It deletes the jobs that are left under it.
    fresh_start,
  };

  std::int64_t last_seq = 0;
  Purpose purpose = Purpose::start;
  std::int64_t replay = 0;
};

using Kind = std::variant<HandOver, LateHandOver, SetAside, Collect, Offer, Retire, MakeJobs,
                          MoveJobs, Backfill>;

}  // namespace transfer

struct Transfer {
  transfer::Kind kind;
  std::string from = {};
  std::vector<std::string> to = {};
  /// These two are its position. The owed events come first, and then the deliveries.
  std::int64_t after_seq = 0;
  bool reads_deliveries = false;

  template <class... Kinds>
  [[nodiscard]] bool is() const {
    return (std::holds_alternative<Kinds>(kind) || ...);
  }

  /// Such a transfer may add to the held place too.
  [[nodiscard]] bool may_drop_events() const {
    return is<transfer::Retire, transfer::LateHandOver>();
  }

  /// Returns null if it is of another kind.
  template <class Kind>
  [[nodiscard]] const Kind* as() const {
    return std::get_if<Kind>(&kind);
  }
};

}  // namespace postrider
