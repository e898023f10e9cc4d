#include <postrider/store/sagas.hpp>

#include "store/sqlite/sqlite_borrowed.hpp"
#include "store/sqlite/sqlite_connection.hpp"
#include "store/sqlite/sqlite_dialect.hpp"

namespace postrider {
namespace {

namespace sqlite = store::sqlite;

}  // namespace

SagaTransaction::SagaTransaction(sqlite3* database, const SchemaNames& names)
    : connection_(database),
      owned_(
          std::make_unique<store::BorrowedSession<sqlite::SqliteDialect, sqlite::BorrowedSqlite>>(
              database, names)) {}

std::unique_ptr<SagaStore> make_sqlite_saga_store(SqliteOptions options) {
  return std::make_unique<store::QuerySagaStore<sqlite::SqliteDialect, sqlite::SqliteConnection>>(
      sqlite::without_create(std::move(options)), sqlite::Access::read_write);
}

}  // namespace postrider
