// What works on an application's connection.

#include <utility>

#include <postrider/inbox.hpp>
#include <postrider/sqlite.hpp>
#include <postrider/store/inbox.hpp>
#include <postrider/store/sagas.hpp>

#include "store/sql/factories.hpp"
#include "store/sql/inbox/inbox_store.hpp"
#include "store/sqlite/connection/sqlite_borrowed.hpp"

namespace postrider {

using store::sqlite::BorrowedSqlite;

InboxStoreFactory sqlite_inbox_store(Connect<sqlite3> connect, EventHandler<sqlite3> handler,
                                     SchemaNames names) {
  using Bound = store::inbox::BoundInboxStore<sqlite3, BorrowedSqlite, SqliteTransaction>;
  return Bound::factory(std::move(connect), std::move(handler), std::move(names));
}

SagaTransaction::SagaTransaction(sqlite3* database, const SchemaNames& names)
    : connection_(database), owned_(std::make_shared<BorrowedSqlite>(database, names)) {}

}  // namespace postrider
