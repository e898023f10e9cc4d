#pragma once
/// \file
/// The connections that `with_saga_retention` needs, each defined in the library of its database.
/// Nothing is connected before the first call.

#include <memory>

#include <postrider/saga/store.hpp>
#include <postrider/store/mariadb.hpp>
#include <postrider/store/postgres.hpp>
#include <postrider/store/sqlite.hpp>

namespace postrider {

[[nodiscard]] std::shared_ptr<store::Database> make_sqlite_saga_store(SqliteOptions options);
[[nodiscard]] std::shared_ptr<store::Database> make_postgres_saga_store(PostgresOptions options);
[[nodiscard]] std::shared_ptr<store::Database> make_mariadb_saga_store(MariadbOptions options);

}  // namespace postrider
