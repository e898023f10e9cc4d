#pragma once
/// \file
/// A service's domain code, in a shared library that has its own hidden copy of our archives.

struct sqlite3;

namespace postrider::testing {

/// Adds the event "order.placed" and enqueues the job "ship".
[[gnu::visibility("default")]] void place_order_in_library(sqlite3* tx);

}  // namespace postrider::testing
