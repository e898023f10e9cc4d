#include <utility>

#include <postrider/sqlite.hpp>
#include <postrider/store/inbox.hpp>

#include "store/common/query_inbox.hpp"
#include "store/sqlite/sqlite_borrowed.hpp"
#include "store/sqlite/sqlite_connection.hpp"
#include "store_sqlite_sql.hpp"

namespace postrider {
namespace {

struct InboxDialect {
  using Handle = sqlite3;
  using Transaction = SqliteTransaction;
  using Inbox = SqliteInbox;
  using Borrowed = store::sqlite::BorrowedSqlite;
  static constexpr const auto& statements = sql::store_sqlite::statements;
  static constexpr auto bind_bytes = &store::sqlite::SqliteQuery::bind_borrowed_bytes;
};
using InboxDriver = store::inbox::QueryDriver<InboxDialect>;

}  // namespace

InboxStoreFactory sqlite_inbox_store(Connect<sqlite3> connect, EventHandler<sqlite3> handler,
                                     SchemaNames names) {
  return store::inbox::bind_handler<InboxDriver>(std::move(connect), std::move(handler),
                                                 std::move(names));
}

std::unique_ptr<InboxOperations> make_sqlite_inbox_operations(SqliteOptions options) {
  return InboxDriver::operations(std::make_shared<store::sqlite::SqliteConnection>(
      store::sqlite::without_create(std::move(options)), store::sqlite::Access::read_write));
}

}  // namespace postrider
