// The public classes that work on an application's connection.

#include <utility>

#include <postrider/inbox.hpp>
#include <postrider/mariadb.hpp>
#include <postrider/store/inbox.hpp>
#include <postrider/store/sagas.hpp>

#include "store/mariadb/connection/mariadb_borrowed.hpp"
#include "store/sql/factories.hpp"
#include "store/sql/inbox/inbox_store.hpp"
#include "store/sql/outbox/writing.hpp"

namespace postrider {

using store::mariadb::BorrowedMariadb;

class MariadbOutbox::Impl : public store::SqlOutbox {
 public:
  using SqlOutbox::SqlOutbox;
};

MariadbOutbox::MariadbOutbox(OutboxOptions options)
    : impl_(std::make_unique<Impl>(std::move(options))) {}
MariadbOutbox::~MariadbOutbox() = default;
MariadbOutbox::MariadbOutbox(MariadbOutbox&&) noexcept = default;
MariadbOutbox& MariadbOutbox::operator=(MariadbOutbox&&) noexcept = default;

Result<EventId> MariadbOutbox::add(st_mysql* connection, const NewEvent& event) const {
  return impl_->add(BorrowedMariadb(connection, impl_->names()), event);
}

Result<EventId> MariadbOutbox::add(st_mysql* connection, const NewEvent& event,
                                   const IdempotencyKey& key) const {
  return impl_->add(BorrowedMariadb(connection, impl_->names()), event, key);
}

Result<std::vector<EventId>> MariadbOutbox::add_all(st_mysql* connection,
                                                    std::span<const NewEvent> events) const {
  return impl_->add_all(BorrowedMariadb(connection, impl_->names()), events);
}

Result<InboxResult> MariadbInbox::claim(st_mysql* connection, const InboxMessage& message) const {
  return store::inbox::claim_receipt(BorrowedMariadb(connection, names_), message);
}

InboxStoreFactory mariadb_inbox_store(Connect<st_mysql> connect, EventHandler<st_mysql> handler,
                                      SchemaNames names) {
  using Bound =
      store::inbox::BoundInboxStore<st_mysql, BorrowedMariadb, MariadbTransaction, MariadbInbox>;
  return Bound::factory(std::move(connect), std::move(handler), std::move(names));
}

SagaTransaction::SagaTransaction(st_mysql* connection, const SchemaNames& names)
    : connection_(connection), owned_(std::make_shared<BorrowedMariadb>(connection, names)) {}

}  // namespace postrider
