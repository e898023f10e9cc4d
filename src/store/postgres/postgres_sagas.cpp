#include <utility>

#include <postrider/store/sagas.hpp>

#include "store/common/outbox_writing.hpp"
#include "store/postgres/postgres_session.hpp"
#include "store/postgres/postgres_sql_call.hpp"

namespace postrider {
namespace store::postgres {
namespace {

/// Portable statements let the server infer the types of their parameters.
template <class Native>
class BinarySession : public SqlSession {
 public:
  template <class... Arguments>
  explicit BinarySession(Arguments... arguments) : native_(std::move(arguments)...) {}

  [[nodiscard]] SqlDialect dialect() const final { return SqlDialect::postgres; }

  Result<SqlAnswer> run(const SqlCall& call) override {
    return run_sql_call(call, [this](const Call& numbered) { return native_.send(numbered); });
  }

  Result<void> add(std::span<const NewEvent> events) final {
    std::vector<EventId> ids;
    for (const auto& event : events)
      ids.push_back(ids_.id_of(event));
    return native_.insert_events(events, ids);
  }

 protected:
  Native& native() { return native_; }

 private:
  Native native_;
  OutboxIds ids_;
};

class LibpqSession final : public BinarySession<BorrowedPostgres> {
 public:
  LibpqSession(pg_conn* connection, const SchemaNames& names) : BinarySession(connection, names) {}

  Result<SqlAnswer> run(const SqlCall& call) override {
    if (auto checked = native().check_names(); !checked) return checked.error();
    // A handler may refuse because a constraint failed; its savepoint then revives the transaction.
    if (!call.text.starts_with("ROLLBACK TO")) {
      if (auto checked = native().check_transaction(); !checked) return checked.error();
    }
    return BinarySession::run(call);
  }
};

class PostgresSagaStore final : public SagaStore, public BinarySession<PostgresSession> {
 public:
  explicit PostgresSagaStore(PostgresOptions options)
      : BinarySession(std::move(options), Use::people) {}

  Result<void> transact(Deadline deadline, const SagaStore::Work& work) override {
    return native().write(deadline, [&] { return work(*this); });
  }
};

}  // namespace
}  // namespace store::postgres

SagaTransaction::SagaTransaction(pg_conn* connection, const SchemaNames& names)
    : connection_(connection),
      owned_(std::make_unique<store::postgres::LibpqSession>(connection, names)) {}

std::unique_ptr<SagaStore> make_postgres_saga_store(PostgresOptions options) {
  return std::make_unique<store::postgres::PostgresSagaStore>(std::move(options));
}

}  // namespace postrider
