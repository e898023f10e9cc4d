#pragma once
/// \file
/// When the front of an index counts as slow.
///
/// While any transaction holds an old snapshot, PostgreSQL keeps the index entry of every row that
/// has been dealt with since, and a scan from the front visits all of these rows. Readers compare
/// the server's count of entries with this limit. Unlike a time, it does not depend on the load.

#include <cstdint>

namespace postrider::store::postgres {

/// Reading so many costs about as much as a fetch. The largest batch leaves fewer behind.
inline constexpr std::int64_t max_dead_entries = 2500;

}  // namespace postrider::store::postgres
