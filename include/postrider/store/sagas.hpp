#pragma once
/// \file
/// A `SagaStore` for each database, defined in the library of that database. Nothing is connected
/// before the first call.

#include <memory>

#include <postrider/saga/store.hpp>
#include <postrider/store/mariadb.hpp>
#include <postrider/store/postgres.hpp>
#include <postrider/store/sqlite.hpp>

namespace postrider {

[[nodiscard]] std::unique_ptr<SagaStore> make_sqlite_saga_store(SqliteOptions options);
[[nodiscard]] std::unique_ptr<SagaStore> make_postgres_saga_store(PostgresOptions options);
[[nodiscard]] std::unique_ptr<SagaStore> make_mariadb_saga_store(MariadbOptions options);

}  // namespace postrider
