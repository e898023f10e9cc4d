#pragma once
/// \file
/// Lets the queries of independent readers share their round trips.

#include <functional>

#include "tables/tables.hpp"

namespace postrider::cli {

/// Calls `read` several times, and only its last call counts. A query that has not been answered
/// yet fails and is noted. All noted queries are then sent together, so the round trips follow the
/// longest chain of queries and not their number.
///
/// Requires: `tables` only reads; `read` changes nothing but its own result.
void gather_reads(Tables& tables, const std::function<void(Tables&)>& read);

}  // namespace postrider::cli
