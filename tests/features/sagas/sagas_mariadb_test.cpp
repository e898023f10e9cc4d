#include "features/sagas/saga_database.hpp"
#include "stores/mariadb_database.hpp"

namespace postrider::testing {

SagaDatabase saga_database() {
  if (lacks_mariadb()) return {};
  const auto database = std::make_shared<MariadbDatabase>(MariadbOptions{"", saga_names()});
  const auto connect = [database] {
    const std::shared_ptr<MariadbSession> session = database->open_session();
    const std::shared_ptr<st_mysql> handle(session, static_cast<st_mysql*>(session->handle()));
    return std::make_unique<DriverConnection<st_mysql>>(handle, saga_names());
  };
  return {connect, [database] { return make_mariadb_saga_store(database->options()); },
          [database] { return make_mariadb_store(database->options()); },
          [database] { return make_mariadb_purger(database->options()); }, database->options().url};
}

}  // namespace postrider::testing
