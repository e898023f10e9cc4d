#pragma once
/// \file
/// What the program needs of each database beyond its public factories. Each function is defined in
/// the library of its database, and connects nothing before the first call.

#include <memory>

#include <postrider/store/mariadb.hpp>
#include <postrider/store/postgres.hpp>
#include <postrider/store/sqlite.hpp>

#include "store/sql/database.hpp"

namespace postrider {

[[nodiscard]] std::unique_ptr<Database> make_sqlite_database(SqliteOptions options);
[[nodiscard]] std::unique_ptr<Database> make_postgres_database(PostgresOptions options);
[[nodiscard]] std::unique_ptr<Database> make_mariadb_database(MariadbOptions options);

}  // namespace postrider
