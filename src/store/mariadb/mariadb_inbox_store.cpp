#include <utility>

#include <postrider/mariadb.hpp>
#include <postrider/store/inbox.hpp>

#include "store/common/query_inbox.hpp"
#include "store/mariadb/mariadb_borrowed.hpp"
#include "store/mariadb/mariadb_connection.hpp"
#include "store_mariadb_sql.hpp"

namespace postrider {
namespace {

struct InboxDialect {
  using Handle = st_mysql;
  using Transaction = MariadbTransaction;
  using Inbox = MariadbInbox;
  using Borrowed = store::mariadb::BorrowedMariadb;
  static constexpr const auto& statements = sql::store_mariadb::statements;
  static constexpr auto bind_bytes = &store::mariadb::MariadbQuery::bind_bytes;
};
using InboxDriver = store::inbox::QueryDriver<InboxDialect>;

}  // namespace

InboxStoreFactory mariadb_inbox_store(Connect<st_mysql> connect, EventHandler<st_mysql> handler,
                                      SchemaNames names) {
  return store::inbox::bind_handler<InboxDriver>(std::move(connect), std::move(handler),
                                                 std::move(names));
}

std::unique_ptr<InboxOperations> make_mariadb_inbox_operations(MariadbOptions options) {
  return InboxDriver::operations(
      std::make_shared<store::mariadb::MariadbConnection>(std::move(options)));
}

}  // namespace postrider
