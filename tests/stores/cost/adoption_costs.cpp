// The relay's mover of rows, on backlogs in an adopted table.

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "conformance/common_builders.hpp"
#include "runtime/adoption/row_mover.hpp"
#include "store/sql/factories.hpp"
#include "stores/cost/cost_suite.hpp"

namespace postrider::testing {
namespace {

/// Enough for the batches of all loops.
constexpr int adopted_backlog = 1000;

adoption::AdoptionRecord adoption_in(const CountedDatabase& database) {
  return {database.dialect() == "postgres" ? "public.app_outbox" : "app_outbox",
          adoption::AdoptionMethod::mark,
          "key=id,type=event_type,payload=payload,created_at=created_at,sent=sent_at"};
}

void create_adopted_table(CountedDatabase& database, const std::string& key_type) {
  const auto record = adoption_in(database);
  const std::string time = database.dialect() == "postgres" ? "timestamptz" : "datetime";
  database.run("DROP TABLE IF EXISTS app_outbox");
  database.run("CREATE TABLE app_outbox (id " + key_type +
               " PRIMARY KEY, event_type varchar(9), payload text, created_at bigint, sent_at " +
               time + ")");
  database.run("INSERT INTO outbox_adoptions (table_name, method, mapping) VALUES ('" +
               record.table + "', 'mark', '" + record.mapping + "')");
}

void write_adopted_rows(CountedDatabase& database, int count, const std::string& key,
                        const std::string& sent_at = "NULL") {
  database.run("INSERT INTO app_outbox SELECT " + key + ", 'x', '1', 1700000000 + n, " + sent_at +
               " FROM " + numbers_to(count));
}

void create_suggested_index(CountedDatabase& database) {
  std::string index;
  const auto suggest = [&](const SagaTransaction& open) -> Result<void> {
    Tables tables(open.session());
    const auto table = adoption::open_adopted_table(tables, adoption_in(database));
    if (!table) return table.error();
    index = adoption::RowSql(*table).missing_index().value_or("");
    return {};
  };
  expect_ok(
      std::make_unique<store::Database>(database.open_connection())->transact(soon(), suggest));
  database.run(index);
}

void write_history(CountedDatabase& database, int n) {
  create_adopted_table(database, "integer");
  write_adopted_rows(database, n, "n", long_ago(database));
  create_suggested_index(database);
}

/// The keys are not in the order of the rows.
void write_unsent_rows(CountedDatabase& database, int n) {
  create_adopted_table(database, "varchar(36)");
  write_adopted_rows(database, n, numbered(database, "key-"));
  create_suggested_index(database);
}

/// The statistics say that every row is sent.
void write_burst(CountedDatabase& database, int n) {
  create_adopted_table(database, "varchar(36)");
  write_adopted_rows(database, n, numbered(database, "old-"), long_ago(database));
  create_suggested_index(database);
  database.run(database.dialect() == "mariadb" ? "ANALYZE TABLE app_outbox" : "ANALYZE app_outbox");
  write_adopted_rows(database, n, numbered(database, "key-"));
}

void write_unsent_rows_without_index(CountedDatabase& database, int n) {
  create_adopted_table(database, "varchar(36)");
  write_adopted_rows(database, 2 * n, numbered(database, "key-"));
}

struct Mover {
  explicit Mover(const CountedDatabase& database)
      : connection(std::make_unique<store::Database>(database.open_connection())),
        rows(adoption_in(database), *random) {}

  std::int64_t move() {
    const auto batch = rows.move(*connection, system_clock(), soon());
    EXPECT_FALSE(batch.failure) << batch.failure.value_or(Error()).message;
    return batch.moved;
  }

  std::unique_ptr<store::Database> connection;
  std::unique_ptr<Random> random = seeded_random(1);
  adoption::RowMover rows;
};

Turn start_first_batches(CountedDatabase& database, ManualClock& /*clock*/) {
  return [&database] { Mover(database).move(); };
}

/// The second batch of a backlog searches for the rows of the next hundred.
Turn start_later_batches(CountedDatabase& database, ManualClock& /*clock*/) {
  const auto mover = std::make_shared<Mover>(database);
  mover->move();
  mover->move();
  return [mover] { EXPECT_EQ(mover->move(), std::int64_t{adoption::max_batch_rows}); };
}

std::vector<CostCase> adoption_cases() {
  const Loop first{"first batch", &start_first_batches};
  return {{{"sent_rows", &write_history}, {first}},
          {{"unsent_rows", &write_unsent_rows, adopted_backlog}, {first}},
          {{"burst", &write_burst, adopted_backlog}, {first}},
          {{"unsent_rows_without_an_index", &write_unsent_rows_without_index, adopted_backlog},
           {{"later batches", &start_later_batches}}}};
}

INSTANTIATE_TEST_SUITE_P(Adoption, Cost, ::testing::ValuesIn(adoption_cases()),
                         ::testing::PrintToStringParamName());

}  // namespace
}  // namespace postrider::testing
