#include <libpq-fe.h>

#include <algorithm>
#include <utility>

#include <postrider/store/sagas.hpp>

#include "base/assert.hpp"
#include "store/common/outbox_writing.hpp"
#include "store/common/sql_names.hpp"
#include "store/postgres/libpq_driver.hpp"
#include "store/postgres/postgres_connection.hpp"
#include "store/postgres/postgres_event_columns.hpp"
#include "store_postgres_sql.hpp"

namespace postrider {
namespace store::postgres {
namespace {

/// Replaces each `:name` by the number of its parameter. The server infers the types.
std::string number_parameters(const SqlCall& call) {
  std::string sql;
  auto rest = call.text;
  for (auto colon = rest.find(':'); colon != std::string_view::npos; colon = rest.find(':')) {
    const auto end = rest.find_first_not_of("abcdefghijklmnopqrstuvwxyz_", colon + 1);
    const auto name = rest.substr(colon, end - colon);
    const auto found = std::ranges::find(call.parameters, name, &SqlParameter::name);
    POSTRIDER_ASSERT(found != call.parameters.end());
    sql.append(rest.substr(0, colon))
        .append("$")
        .append(std::to_string(found - call.parameters.begin() + 1));
    rest.remove_prefix(colon + name.size());
  }
  return sql.append(rest);
}

struct AppendParameter {
  Parameters& parameters;

  void operator()(std::monostate /*null*/) const { parameters.null(); }
  void operator()(std::int64_t value) const { parameters.integer(value); }
  void operator()(const std::string& value) const { parameters.text(value); }
  void operator()(Timestamp value) const { parameters.time(value); }
  void operator()(const SqlBytes& value) const { parameters.bytes(value.bytes); }
};

SqlRow read_row(const Rows& rows, int row, const std::vector<SqlType>& types) {
  SqlRow values(types.size());
  for (std::size_t i = 0; i < types.size(); ++i) {
    const auto column = static_cast<int>(i);
    if (rows.is_null(row, column)) continue;
    if (types[i] == SqlType::integer) values[i] = rows.integer(row, column);
    if (types[i] == SqlType::text) values[i] = std::string(rows.text(row, column));
    if (types[i] == SqlType::time) values[i] = rows.time(row, column);
  }
  return values;
}

/// What is the same on our own connection and on an application's.
class BinarySession : public SqlSession {
 public:
  [[nodiscard]] SqlDialect dialect() const final { return SqlDialect::postgres; }

  Result<SqlAnswer> run(const SqlCall& call) final {
    const auto sql = number_parameters(call);
    Call numbered{call.name, {}, sql};
    for (const auto& parameter : call.parameters)
      std::visit(AppendParameter{numbered.parameters}, parameter.value);
    const auto rows = execute(numbered);
    if (!rows) return rows.error();
    SqlAnswer answer{{}, rows->affected()};
    for (int row = 0; row < rows->size(); ++row)
      answer.rows.push_back(read_row(*rows, row, call.columns));
    return answer;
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
    : owned_(std::make_unique<store::postgres::LibpqSession>(connection, names)) {}

std::unique_ptr<SagaStore> make_postgres_saga_store(PostgresOptions options) {
  return std::make_unique<store::postgres::PostgresSagaStore>(std::move(options));
}

}  // namespace postrider
