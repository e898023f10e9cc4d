#pragma once
/// \file
/// A `TableReader` for each database, defined in the library of that database.

#include <memory>

#include <postrider/store/mariadb.hpp>
#include <postrider/store/postgres.hpp>
#include <postrider/store/sqlite.hpp>
#include <postrider/table_reader.hpp>

namespace postrider {

[[nodiscard]] std::unique_ptr<TableReader> make_sqlite_table_reader(SqliteOptions options);
[[nodiscard]] std::unique_ptr<TableReader> make_postgres_table_reader(PostgresOptions options);
[[nodiscard]] std::unique_ptr<TableReader> make_mariadb_table_reader(MariadbOptions options);

}  // namespace postrider
