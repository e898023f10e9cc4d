#include <libpq-fe.h>

#include <utility>

#include <postrider/libpq.hpp>
#include <postrider/store/inbox.hpp>

#include "store/common/sql_inbox_operations.hpp"
#include "store/common/sql_inbox_store.hpp"
#include "store/common/statement_text.hpp"
#include "store/postgres/libpq_driver.hpp"
#include "store/postgres/postgres_connection.hpp"
#include "store_postgres_sql.hpp"

namespace postrider {
namespace {

namespace inbox = store::inbox;
namespace postgres = store::postgres;
using Rows = Result<std::vector<inbox::Row>>;

postgres::Parameters parameters_of(const inbox::Statement& statement) {
  postgres::Parameters parameters;
  for (const auto& [name, value] : statement.parameters) {
    if (const auto* number = std::get_if<std::int64_t>(&value)) parameters.integer(*number);
    if (const auto* text = std::get_if<std::string_view>(&value)) parameters.text(*text);
    if (const auto* raw = std::get_if<inbox::Bytes>(&value)) parameters.bytes(raw->bytes);
  }
  return parameters;
}

Rows rows_of(const postgres::Rows& answer, int columns) {
  std::vector<inbox::Row> rows;
  for (int index = 0; index < answer.size(); ++index) {
    auto& row = rows.emplace_back();
    for (int column = 0; column < columns; ++column)
      row.emplace_back(answer.text(index, column));
  }
  return rows;
}

struct Driver {
  using Handle = pg_conn;
  using Transaction = PostgresTransaction;
  using Inbox = PostgresInbox;
  static constexpr auto schemas = store::SchemaSupport::optional;

  static Rows run(pg_conn* handle, const SchemaNames& names, const inbox::Statement& statement) {
    if (auto checked = postgres::LibpqDriver(handle).check_transaction(); !checked) {
      return checked.error();
    }
    const auto text = store::substitute_names(
        store::statement_text(sql::store_postgres::statements, statement.name), names);
    const auto parameters = parameters_of(statement);
    const auto raw = parameters.raw();
    postgres::ResultHandle result(PQexecParams(handle, text.c_str(), parameters.count(), nullptr,
                                               raw.values.data(), raw.lengths.data(),
                                               raw.formats.data(), /*resultFormat=*/1));
    const auto status = PQresultStatus(result.get());
    if (status != PGRES_COMMAND_OK && status != PGRES_TUPLES_OK) {
      return postgres::error_of(handle, result.get(), statement.name);
    }
    return rows_of(postgres::Rows(result.release()), statement.columns);
  }
};

}  // namespace

InboxStoreFactory postgres_inbox_store(Connect<pg_conn> connect, EventHandler<pg_conn> handler,
                                       SchemaNames names) {
  return inbox::bind_handler<Driver>(std::move(connect), std::move(handler), std::move(names));
}

std::unique_ptr<InboxOperations> make_postgres_inbox_operations(PostgresOptions options) {
  const auto connection =
      std::make_shared<postgres::PostgresConnection>(std::move(options), postgres::Use::people);
  return inbox::make_operations([connection](Deadline deadline, const inbox::Body& body) {
    if (auto begun = connection->begin(deadline); !begun) return begun;
    auto done = body([&](const inbox::Statement& statement) -> Rows {
      const postgres::Call call{statement.name, parameters_of(statement)};
      const auto answers = connection->run({&call, 1}, deadline);
      if (!answers) return answers.error();
      return rows_of(answers->front(), statement.columns);
    });
    if (done) return connection->commit(deadline);
    connection->rollback(deadline);
    return done;
  });
}

}  // namespace postrider
