// The public factories of what src/store/sql implements.

#include <algorithm>
#include <utility>

#include <postrider/libpq.hpp>
#include <postrider/store/inbox.hpp>
#include <postrider/store/sagas.hpp>

#include "store/postgres/connection/postgres_session.hpp"
#include "store/postgres/outbox/postgres_read_mark.hpp"
#include "store/sql/databases.hpp"
#include "store/sql/factories.hpp"
#include "store/sql/inbox/inbox_store.hpp"

namespace postrider {
namespace {

using store::postgres::Use;

store::SharedConnection session_for(Use use, PostgresOptions options) {
  return std::make_shared<store::postgres::PostgresSession>(std::move(options), use);
}

std::optional<ReadProgress> progress_of_mark(const std::string& mark) {
  using store::postgres::XidRange;
  const auto decoded = store::postgres::decode_mark(ReadMark(mark));
  if (!decoded) return std::nullopt;
  const auto awaits = [read = *decoded](std::int64_t seq, std::uint64_t xid) {
    const auto range = std::ranges::lower_bound(read.in_flight, xid, {}, &XidRange::last);
    return range != read.in_flight.end() && range->first <= xid &&
           seq > std::max(read.floor, range->floor);
  };
  return ReadProgress{decoded->seq, awaits};
}

}  // namespace

std::unique_ptr<Operations> make_postgres_operations(PostgresOptions options) {
  const auto session = session_for(Use::people, std::move(options));
  return std::make_unique<Operations>(session, session);
}

std::unique_ptr<JobOperations> make_postgres_job_operations(PostgresOptions options) {
  const auto session = session_for(Use::people, std::move(options));
  return std::make_unique<JobOperations>(session, session);
}

std::unique_ptr<ScheduleStore> make_postgres_schedule_store(PostgresOptions options) {
  return std::make_unique<ScheduleStore>(session_for(Use::relay, std::move(options)));
}

std::unique_ptr<TargetStore> make_postgres_target_store(PostgresOptions options) {
  return std::make_unique<TargetStore>(session_for(Use::relay, std::move(options)));
}

std::unique_ptr<Database> make_postgres_database(PostgresOptions options) {
  return std::make_unique<Database>(session_for(Use::people, std::move(options)), progress_of_mark);
}

std::shared_ptr<Database> make_postgres_saga_store(PostgresOptions options) {
  return make_postgres_database(std::move(options));
}

SagaTransaction::SagaTransaction(pg_conn* connection, const SchemaNames& names)
    : connection_(connection),
      owned_(std::make_shared<store::postgres::BorrowedPostgres>(connection, names)) {}

InboxStoreFactory postgres_inbox_store(Connect<pg_conn> connect, EventHandler<pg_conn> handler,
                                       SchemaNames names) {
  using Bound = store::inbox::BoundInboxStore<pg_conn, store::postgres::BorrowedPostgres,
                                              PostgresTransaction>;
  return Bound::factory(std::move(connect), std::move(handler), std::move(names));
}

}  // namespace postrider
