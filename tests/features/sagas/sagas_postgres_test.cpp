#include <libpq-fe.h>

#include <algorithm>

#include "features/sagas/saga_database.hpp"
#include "stores/postgres_database.hpp"

namespace postrider::testing {

SagaDatabase saga_database() {
  if (lacks_postgres()) return {};
  const auto database = std::make_shared<PostgresDatabase>(PostgresOptions{"", saga_names()});
  const auto connect = [database] {
    const std::shared_ptr<pg_conn> handle(PQconnectdb(database->conninfo().c_str()), PQfinish);
    return std::make_unique<DriverConnection<pg_conn>>(handle, saga_names());
  };
  auto url = "postgresql://?" + database->conninfo();
  std::ranges::replace(url, ' ', '&');
  return {connect, [database] { return make_postgres_saga_store(database->options()); },
          [database] { return make_postgres_store(database->options()); },
          [database] { return make_postgres_purger(database->options()); }, url};
}

}  // namespace postrider::testing
