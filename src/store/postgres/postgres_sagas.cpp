#include <libpq-fe.h>

#include <utility>

#include <postrider/store/sagas.hpp>

#include "store/common/outbox_writing.hpp"
#include "store/common/sql_names.hpp"
#include "store/postgres/libpq_driver.hpp"
#include "store/postgres/postgres_connection.hpp"
#include "store/postgres/postgres_event_columns.hpp"
#include "store/postgres/postgres_sql_call.hpp"
#include "store_postgres_sql.hpp"

namespace postrider {
namespace store::postgres {
namespace {

/// What is the same on our own connection and on an application's.
class BinarySession : public SqlSession {
 public:
  [[nodiscard]] SqlDialect dialect() const final { return SqlDialect::postgres; }

  Result<SqlAnswer> run(const SqlCall& call) final {
    return run_sql_call(call, [this](const Call& numbered) { return execute(numbered); });
  }

  Result<void> add(std::span<const NewEvent> events) final {
    NewEventColumns columns;
    for (const auto& event : events) {
      if (auto added = columns.add(event, ids_.id_of(event)); !added) return added;
    }
    const auto rows =
        execute({"events_insert", columns.insert_parameters(), sql::store_postgres::events_insert});
    if (!rows) return rows.error();
    if (rows->affected() != std::ssize(events)) return nothing_written("postgres");
    return {};
  }

 private:
  virtual Result<Rows> execute(const Call& call) = 0;

  OutboxIds ids_;
};

class LibpqSession final : public BinarySession {
 public:
  LibpqSession(pg_conn* connection, SchemaNames names)
      : connection_(connection), names_(std::move(names)) {}

 private:
  Result<Rows> execute(const Call& call) override {
    if (auto checked = validate(names_, SchemaSupport::optional); !checked) return checked.error();
    // A handler may refuse because a constraint failed; its savepoint then revives the transaction.
    if (!call.text.starts_with("ROLLBACK TO")) {
      if (auto checked = LibpqDriver(connection_).check_transaction(); !checked)
        return checked.error();
    }
    const auto raw = call.parameters.raw();
    ResultHandle result(PQexecParams(connection_, substitute_names(call.text, names_).c_str(),
                                     call.parameters.count(), nullptr, raw.values.data(),
                                     raw.lengths.data(), raw.formats.data(), 1));
    const auto status = PQresultStatus(result.get());
    if (status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK) return Rows(result.release());
    return error_of(connection_, result.get(), call.statement);
  }

  pg_conn* connection_;
  SchemaNames names_;
};

class PostgresSagaStore final : public SagaStore, public BinarySession {
 public:
  explicit PostgresSagaStore(PostgresOptions options)
      : connection_(std::move(options), Use::people) {}

  Result<void> transact(Deadline deadline, const Work& work) override {
    deadline_ = deadline;
    if (auto begun = connection_.begin(deadline); !begun) return begun;
    auto done = work(*this);
    if (done) return connection_.commit(deadline);
    connection_.rollback(deadline);
    return done;
  }

 private:
  Result<Rows> execute(const Call& call) override {
    const auto rows = connection_.run({&call, 1}, deadline_);
    if (!rows) return rows.error();
    return rows->front();
  }

  PostgresConnection connection_;
  Deadline deadline_ = Deadline::after({});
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
