#include <utility>

#include <postrider/sqlite.hpp>
#include <postrider/store/inbox.hpp>

#include "store/common/sql_inbox_operations.hpp"
#include "store/common/sql_inbox_store.hpp"
#include "store/sqlite/sqlite_borrowed.hpp"
#include "store/sqlite/sqlite_connection.hpp"
#include "store_sqlite_sql.hpp"

namespace postrider {
namespace {

namespace inbox = store::inbox;
namespace sqlite = store::sqlite;
using Rows = Result<std::vector<inbox::Row>>;

template <class Connection>
Rows run_on(Connection& connection, const inbox::Statement& statement) {
  return inbox::run_query(
      connection.query(inbox::text_of(sql::store_sqlite::statements, statement)),
      &sqlite::SqliteQuery::bind_borrowed_bytes, statement);
}

struct Driver {
  using Handle = sqlite3;
  using Transaction = SqliteTransaction;
  using Inbox = SqliteInbox;
  static constexpr auto schemas = store::SchemaSupport::none;

  static Rows run(sqlite3* handle, const SchemaNames& names, const inbox::Statement& statement) {
    sqlite::BorrowedSqlite connection(handle, names);
    if (auto checked = connection.check_transaction(); !checked) return checked.error();
    return run_on(connection, statement);
  }
};

}  // namespace

InboxStoreFactory sqlite_inbox_store(Connect<sqlite3> connect, EventHandler<sqlite3> handler,
                                     SchemaNames names) {
  return inbox::bind_handler<Driver>(std::move(connect), std::move(handler), std::move(names));
}

std::unique_ptr<InboxOperations> make_sqlite_inbox_operations(SqliteOptions options) {
  const auto connection = std::make_shared<sqlite::SqliteConnection>(
      sqlite::without_create(std::move(options)), sqlite::Access::read_write);
  return inbox::make_operations([connection](Deadline deadline, const inbox::Body& body) {
    const inbox::Run run = [&](const inbox::Statement& each) { return run_on(*connection, each); };
    return connection->write(deadline, [&] { return body(run); });
  });
}

}  // namespace postrider
