#pragma once
/// \file
/// Changes the schema without blocking the application.
///
/// A statement that waits for a table's lock makes every later writer of that table wait behind
/// it. So each change waits only briefly, lets the writers through, and then tries again.

#include <functional>
#include <string_view>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>

namespace postrider::store {

/// A change may run for as long as its table needs. PostgreSQL accepts no timeout beyond 24 days.
inline constexpr milliseconds max_schema_change_time = std::chrono::days(20);
/// How long a change waits for one lock. It exceeds PostgreSQL's default deadlock_timeout, after
/// which autovacuum gives up its lock.
inline constexpr milliseconds max_schema_lock_wait{2000};
/// The statement that sets this limit on MariaDB and MySQL.
inline constexpr std::string_view mariadb_lock_wait_limit = "SET SESSION lock_wait_timeout = 2";

struct SchemaRetry {
  /// No attempt begins later than this after the first one has given way.
  milliseconds timeout = std::chrono::minutes(2);
  /// Is called before each pause, with a sentence for the operator.
  std::function<void(std::string_view)> report = {};
  /// Waits for the given time. By default the thread sleeps.
  std::function<void(milliseconds)> pause = {};
};

/// Runs `attempt` until it no longer fails for a lock or a deadlock. MariaDB and MySQL commit each
/// DDL statement, so there an attempt must be able to continue what an earlier one has begun.
///
/// Errors: that of the last attempt.
Result<void> retry_schema_change(const std::function<Result<void>()>& attempt,
                                 const SchemaRetry& retry = {});

}  // namespace postrider::store
