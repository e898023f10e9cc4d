#include <postrider/store/sagas.hpp>

#include "store/mariadb/mariadb_borrowed.hpp"
#include "store/mariadb/mariadb_connection.hpp"
#include "store/mariadb/mariadb_dialect.hpp"

namespace postrider {
namespace {

namespace mariadb = store::mariadb;

}  // namespace

SagaTransaction::SagaTransaction(st_mysql* connection, const SchemaNames& names)
    : connection_(connection),
      owned_(std::make_unique<
             store::BorrowedSession<mariadb::MariadbDialect, mariadb::BorrowedMariadb>>(connection,
                                                                                        names)) {}

std::unique_ptr<SagaStore> make_mariadb_saga_store(MariadbOptions options) {
  return std::make_unique<
      store::QuerySagaStore<mariadb::MariadbDialect, mariadb::MariadbConnection>>(
      std::move(options));
}

}  // namespace postrider
