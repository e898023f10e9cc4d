#include <libpq-fe.h>

#include "backends/postgres_database.hpp"
#include "sagas/saga_database.hpp"

namespace postrider::testing {

SagaDatabase saga_database() {
  if (lacks_postgres()) return {};
  const auto database = std::make_shared<PostgresDatabase>(PostgresOptions{"", saga_names()});
  const auto connect = [database] {
    const std::shared_ptr<pg_conn> handle(PQconnectdb(database->conninfo().c_str()), PQfinish);
    return std::make_unique<DriverConnection<pg_conn>>(handle, saga_names());
  };
  return {connect, [database] { return make_postgres_saga_store(database->options()); }};
}

}  // namespace postrider::testing
