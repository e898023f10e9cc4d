// The public classes that work on an application's connection.

#include <utility>

#include <postrider/inbox.hpp>
#include <postrider/sqlite.hpp>
#include <postrider/store/inbox.hpp>
#include <postrider/store/sagas.hpp>

#include "store/sql/factories.hpp"
#include "store/sql/inbox/inbox_store.hpp"
#include "store/sql/outbox/writing.hpp"
#include "store/sqlite/connection/sqlite_borrowed.hpp"

namespace postrider {

using store::sqlite::BorrowedSqlite;

class SqliteOutbox::Impl : public store::SqlOutbox {
 public:
  using SqlOutbox::SqlOutbox;
};

SqliteOutbox::SqliteOutbox(OutboxOptions options)
    : impl_(std::make_unique<Impl>(std::move(options))) {}
SqliteOutbox::~SqliteOutbox() = default;
SqliteOutbox::SqliteOutbox(SqliteOutbox&&) noexcept = default;
SqliteOutbox& SqliteOutbox::operator=(SqliteOutbox&&) noexcept = default;

Result<EventId> SqliteOutbox::add(sqlite3* database, const NewEvent& event) const {
  return impl_->add(BorrowedSqlite(database, impl_->names()), event);
}

Result<EventId> SqliteOutbox::add(sqlite3* database, const NewEvent& event,
                                  const IdempotencyKey& key) const {
  return impl_->add(BorrowedSqlite(database, impl_->names()), event, key);
}

Result<std::vector<EventId>> SqliteOutbox::add_all(sqlite3* database,
                                                   std::span<const NewEvent> events) const {
  return impl_->add_all(BorrowedSqlite(database, impl_->names()), events);
}

Result<InboxResult> SqliteInbox::claim(sqlite3* database, const InboxMessage& message) const {
  return store::inbox::claim_receipt(BorrowedSqlite(database, names_), message);
}

InboxStoreFactory sqlite_inbox_store(Connect<sqlite3> connect, EventHandler<sqlite3> handler,
                                     SchemaNames names) {
  using Bound =
      store::inbox::BoundInboxStore<sqlite3, BorrowedSqlite, SqliteTransaction, SqliteInbox>;
  return Bound::factory(std::move(connect), std::move(handler), std::move(names));
}

SagaTransaction::SagaTransaction(sqlite3* database, const SchemaNames& names)
    : connection_(database), owned_(std::make_shared<BorrowedSqlite>(database, names)) {}

}  // namespace postrider
