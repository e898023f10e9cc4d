#include <postrider/store/sagas.hpp>

#include "base/timestamp_text.hpp"
#include "store/common/query_session.hpp"
#include "store/sqlite/sqlite_borrowed.hpp"
#include "store/sqlite/sqlite_rows.hpp"
#include "store_sqlite_sql.hpp"

namespace postrider {
namespace {

namespace sqlite = store::sqlite;

struct SqliteDialect {
  static constexpr auto dialect = SqlDialect::sqlite;

  static void bind(sqlite::SqliteQuery& query, const char* name, Timestamp value) {
    query.bind(name, timestamp_text(value));
  }
  static void bind(sqlite::SqliteQuery& query, const char* name, const SqlBytes& value) {
    query.bind_borrowed_bytes(name, value.bytes);
  }
  static std::optional<Timestamp> time(const sqlite::SqliteQuery& query, int column) {
    return parse_timestamp(query.text(column));
  }

  template <class Connection>
  static Result<void> insert(Connection& connection, const NewEvent& event, const EventId& id) {
    auto row = connection.query(sql::store_sqlite::events_insert);
    if (auto bound = sqlite::bind_event(row, event, id); !bound) return bound;
    if (auto written = row.run(); !written) return written;
    if (connection.changes() != 1) return store::nothing_written("sqlite");
    return {};
  }
};

}  // namespace

SagaTransaction::SagaTransaction(sqlite3* database, const SchemaNames& names)
    : owned_(std::make_unique<store::BorrowedSession<SqliteDialect, sqlite::BorrowedSqlite>>(
          database, names)) {}

std::unique_ptr<SagaStore> make_sqlite_saga_store(SqliteOptions options) {
  return std::make_unique<store::QuerySagaStore<SqliteDialect, sqlite::SqliteConnection>>(
      sqlite::without_create(std::move(options)), sqlite::Access::read_write);
}

}  // namespace postrider
