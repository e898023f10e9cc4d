#include <postrider/store/sagas.hpp>

#include "store/common/query_session.hpp"
#include "store/mariadb/mariadb_borrowed.hpp"
#include "store/mariadb/mariadb_connection.hpp"
#include "store/mariadb/mariadb_writing.hpp"

namespace postrider {
namespace {

namespace mariadb = store::mariadb;

struct MariadbDialect {
  static constexpr auto dialect = SqlDialect::mariadb;

  static void bind(mariadb::MariadbQuery& query, const char* name, Timestamp value) {
    query.bind(name, value);
  }
  static void bind(mariadb::MariadbQuery& query, const char* name, const SqlBytes& value) {
    query.bind_bytes(name, value.bytes);
  }
  static std::optional<Timestamp> time(const mariadb::MariadbQuery& query, int column) {
    return query.time(column);
  }

  template <class Connection>
  static Result<void> insert(Connection& connection, const NewEvent& event, const EventId& id) {
    return mariadb::insert_events(connection, {&event, 1}, {&id, 1});
  }
};

}  // namespace

SagaTransaction::SagaTransaction(st_mysql* connection, const SchemaNames& names)
    : owned_(std::make_unique<store::BorrowedSession<MariadbDialect, mariadb::BorrowedMariadb>>(
          connection, names)) {}

std::unique_ptr<SagaStore> make_mariadb_saga_store(MariadbOptions options) {
  return std::make_unique<store::QuerySagaStore<MariadbDialect, mariadb::MariadbConnection>>(
      std::move(options));
}

}  // namespace postrider
