#pragma once
/// \file
/// The schema as plain SQL, for applications that run it with their own migration tool.
///
/// Each script records itself in `postrider_schema`, so relays and `Migrator` accept the result.
/// The scripts have no client commands and no transaction control.

#include <string>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>

namespace postrider {

struct MariadbOptions;
struct PostgresOptions;
struct SqliteOptions;

struct MigrationScript {
  int number = 0;
  std::string name;
  std::string sql;
};

struct MigrationScripts {
  std::vector<MigrationScript> steps;
  /// What had to be assumed because the database could not be read. It is empty otherwise.
  std::string assumption;
  /// Drops everything that the steps create, with all data and without asking.
  std::string removal = {};
};

/// Returns the scripts of all steps. They leave out the optional view `outbox` if `with_view` is
/// false, or if the database has another object of that name. The database is only read, and need
/// not be reachable before `deadline`.
///
/// Errors: `config_invalid` for a schema or prefix that cannot be used.
[[nodiscard]] Result<MigrationScripts> sqlite_migration_scripts(const SqliteOptions& options,
                                                                bool with_view, Deadline deadline);
/// Without a schema in `options`, the scripts use the connection's current one, or else `public`.
[[nodiscard]] Result<MigrationScripts> postgres_migration_scripts(const PostgresOptions& options,
                                                                  bool with_view,
                                                                  Deadline deadline);
/// The scripts are for MySQL if the server says that it is one, and otherwise for MariaDB.
[[nodiscard]] Result<MigrationScripts> mariadb_migration_scripts(const MariadbOptions& options,
                                                                 bool with_view, Deadline deadline);

}  // namespace postrider
