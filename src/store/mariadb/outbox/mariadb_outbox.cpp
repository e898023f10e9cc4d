// What works on an application's connection.

#include <utility>

#include <postrider/inbox.hpp>
#include <postrider/mariadb.hpp>
#include <postrider/store/inbox.hpp>
#include <postrider/store/sagas.hpp>

#include "store/mariadb/connection/mariadb_borrowed.hpp"
#include "store/sql/factories.hpp"
#include "store/sql/inbox/inbox_store.hpp"

namespace postrider {

using store::mariadb::BorrowedMariadb;

InboxStoreFactory mariadb_inbox_store(Connect<st_mysql> connect, EventHandler<st_mysql> handler,
                                      SchemaNames names) {
  using Bound = store::inbox::BoundInboxStore<st_mysql, BorrowedMariadb, MariadbTransaction>;
  return Bound::factory(std::move(connect), std::move(handler), std::move(names));
}

SagaTransaction::SagaTransaction(st_mysql* connection, const SchemaNames& names)
    : connection_(connection), owned_(std::make_shared<BorrowedMariadb>(connection, names)) {}

}  // namespace postrider
