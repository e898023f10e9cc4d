// The public factories of what src/store/sql implements.

#include <utility>

#include <postrider/libpq.hpp>
#include <postrider/store/inbox.hpp>

#include "store/postgres/postgres_session.hpp"
#include "store/sql/factories.hpp"
#include "store/sql/inbox/inbox_store.hpp"

namespace postrider {
namespace {

using store::postgres::Use;

store::SharedConnection session_for(Use use, PostgresOptions options) {
  return std::make_shared<store::postgres::PostgresSession>(std::move(options), use);
}

}  // namespace

std::unique_ptr<Operations> make_postgres_operations(PostgresOptions options) {
  const auto session = session_for(Use::people, std::move(options));
  return store::make_operations(session, session);
}

std::unique_ptr<JobOperations> make_postgres_job_operations(PostgresOptions options) {
  const auto session = session_for(Use::people, std::move(options));
  return store::make_job_operations(session, session);
}

std::unique_ptr<ScheduleStore> make_postgres_schedule_store(PostgresOptions options) {
  return store::make_schedule_store(session_for(Use::relay, std::move(options)));
}

std::unique_ptr<TargetStore> make_postgres_target_store(PostgresOptions options) {
  return store::make_target_store(session_for(Use::relay, std::move(options)));
}

std::unique_ptr<InboxOperations> make_postgres_inbox_operations(PostgresOptions options) {
  return store::make_inbox_operations(session_for(Use::people, std::move(options)));
}

InboxStoreFactory postgres_inbox_store(Connect<pg_conn> connect, EventHandler<pg_conn> handler,
                                       SchemaNames names) {
  using Bound = store::inbox::BoundInboxStore<pg_conn, store::postgres::BorrowedPostgres,
                                              PostgresTransaction, PostgresInbox>;
  return Bound::factory(std::move(connect), std::move(handler), std::move(names));
}

}  // namespace postrider
