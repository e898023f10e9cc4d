#pragma once
/// \file
/// A feed that is a whole relay in front of a database.

#include <string>

#include "bench/publishers/race.hpp"

namespace postrider::bench {

/// Writes `events` events into the empty PostgreSQL database of `conninfo`. The feed drains them
/// with the cursor mark, which changes no event, so that every round drains the same backlog.
[[nodiscard]] Feed cursor_feed(const std::string& conninfo, std::size_t events);

}  // namespace postrider::bench
