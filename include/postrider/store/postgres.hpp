#pragma once
/// \file
/// PostgreSQL (13 or later) as store, over libpq: prepared statements, and the
/// statements of one transaction in one pipeline.
///
/// Store and migrator need the primary and a database in UTF-8. Behind a pooler, they leave neither
/// prepared statements nor settings in the server's session.

#include <functional>
#include <memory>
#include <string>

#include <postrider/clock.hpp>
#include <postrider/connection_pool.hpp>
#include <postrider/diagnosis.hpp>
#include <postrider/job_operations.hpp>
#include <postrider/job_store.hpp>
#include <postrider/operations.hpp>
#include <postrider/purger.hpp>
#include <postrider/schedule_store.hpp>
#include <postrider/schema.hpp>
#include <postrider/store.hpp>
#include <postrider/target_store.hpp>

namespace postrider {

struct PostgresOptions {
  /// A URL or keyword string by libpq's own rules; what it leaves open comes from the environment
  /// (PGHOST, PGPASSFILE, …) as with psql.
  std::string conninfo;
  SchemaNames names;
  /// Decided before the first migration: how many partitions relays may share. 1 to 1024.
  int partitions = 64;
  /// If set, it is asked before each connection for a string that replaces `conninfo`, so that a
  /// password can change. Its error fails that connection. Several threads may call it at once.
  std::function<Result<std::string>(Deadline)> conninfo_source = {};
  /// Without a pool, each object has a connection of its own.
  std::shared_ptr<ConnectionPool> pool = {};
};

/// Nothing is connected before the first call.
[[nodiscard]] std::unique_ptr<Store> make_postgres_store(PostgresOptions options);
/// With a second connection while it waits for work, which it is told of by NOTIFY. Behind a
/// pooler in transaction mode it polls instead.
[[nodiscard]] std::unique_ptr<JobStore> make_postgres_job_store(const PostgresOptions& options);
[[nodiscard]] std::unique_ptr<TargetStore> make_postgres_target_store(PostgresOptions options);
[[nodiscard]] std::unique_ptr<Migrator> make_postgres_migrator(PostgresOptions options);
[[nodiscard]] std::unique_ptr<Operations> make_postgres_operations(PostgresOptions options);
[[nodiscard]] std::unique_ptr<JobOperations> make_postgres_job_operations(PostgresOptions options);
[[nodiscard]] std::unique_ptr<ScheduleStore> make_postgres_schedule_store(PostgresOptions options);
[[nodiscard]] std::unique_ptr<Purger> make_postgres_purger(PostgresOptions options);
/// Compares the server's clock with `clock`, which must outlive it.
[[nodiscard]] std::unique_ptr<Doctor> make_postgres_doctor(PostgresOptions options,
                                                           const Clock& clock = system_clock());

}  // namespace postrider
