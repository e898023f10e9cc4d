#include <utility>

#include <postrider/mariadb.hpp>
#include <postrider/store/inbox.hpp>

#include "store/common/sql_inbox_operations.hpp"
#include "store/common/sql_inbox_store.hpp"
#include "store/mariadb/mariadb_borrowed.hpp"
#include "store/mariadb/mariadb_connection.hpp"
#include "store_mariadb_sql.hpp"

namespace postrider {
namespace {

namespace inbox = store::inbox;
namespace mariadb = store::mariadb;
using Rows = Result<std::vector<inbox::Row>>;

template <class Connection>
Rows run_on(Connection& connection, const inbox::Statement& statement) {
  return inbox::run_query(
      connection.query(inbox::text_of(sql::store_mariadb::statements, statement)),
      &mariadb::MariadbQuery::bind_bytes, statement);
}

struct Driver {
  using Handle = st_mysql;
  using Transaction = MariadbTransaction;
  using Inbox = MariadbInbox;
  static constexpr auto schemas = store::SchemaSupport::none;

  static Rows run(st_mysql* handle, const SchemaNames& names, const inbox::Statement& statement) {
    mariadb::BorrowedMariadb connection(handle, names);
    if (auto checked = connection.check_transaction(); !checked) return checked.error();
    return run_on(connection, statement);
  }
};

}  // namespace

InboxStoreFactory mariadb_inbox_store(Connect<st_mysql> connect, EventHandler<st_mysql> handler,
                                      SchemaNames names) {
  return inbox::bind_handler<Driver>(std::move(connect), std::move(handler), std::move(names));
}

std::unique_ptr<InboxOperations> make_mariadb_inbox_operations(MariadbOptions options) {
  const auto connection = std::make_shared<mariadb::MariadbConnection>(std::move(options));
  return inbox::make_operations([connection](Deadline deadline, const inbox::Body& body) {
    const inbox::Run run = [&](const inbox::Statement& each) { return run_on(*connection, each); };
    return connection->write(deadline, [&] { return body(run); });
  });
}

}  // namespace postrider
