// Taking migrations back loses no saga and no stored message unless it is asked to.
#include <functional>
#include <string>

#include <gmock/gmock.h>

#include <postrider/store/sqlite.hpp>

#include "stores/mariadb_database.hpp"
#include "stores/postgres_database.hpp"
#include "support/program.hpp"

namespace postrider::testing {
namespace {

using ::testing::HasSubstr;

Deadline patience() {
  return Deadline::after(std::chrono::minutes(1));
}

/// `bytes` is an SQL expression for 32 of them.
void expect_guarded(Migrator& migrator, const std::string& bytes,
                    const std::function<void(const std::string&)>& run) {
  run("INSERT INTO saga_instances (id, saga, version, fingerprint, saga_key, state, saga_data, "
      "progress, failure_code, stuck_reason, row_version, started_at, updated_at) "
      "VALUES ('00000000-0000-7000-8000-000000000001', 's', 1, 'f', 'k', 'waiting', '{}', '{}', "
      "'', '', 1, CURRENT_TIMESTAMP, CURRENT_TIMESTAMP)");
  run("INSERT INTO inbox_messages (consumer, source, message_id, content_hash, ordering_key, "
      "version, type, partition_key, headers, body, status, attempts, failure_code, available_at, "
      "received_at) SELECT 'c', 's', 'm', b, '', 0, 't', b, b, b, 'failed', 1, 'poison', "
      "CURRENT_TIMESTAMP, CURRENT_TIMESTAMP FROM (SELECT " +
      bytes + " AS b) AS one");
  const auto refusal = [&] {
    const auto done = migrator.down(0, false, patience());
    return done ? "" : done.error().message;
  };
  EXPECT_THAT(refusal(), HasSubstr("unfinished sagas: 1"));
  run("UPDATE saga_instances SET state = 'completed', finished_at = CURRENT_TIMESTAMP");
  EXPECT_THAT(refusal(), HasSubstr("(stored messages of receivers: 1)"));
  EXPECT_TRUE(migrator.down(0, true, patience()).ok());
}

TEST(RowsAtRisk, Sagas_and_stored_messages_stop_a_step_back_on_SQLite) {
  Workshop shop;
  const auto migrator = make_sqlite_migrator({shop.path("app.db"), {}, true});
  ASSERT_TRUE(migrator->up(std::nullopt, patience()).ok());
  expect_guarded(*migrator, "zeroblob(32)", [&](const std::string& sql) {
    EXPECT_EQ(shop.run_program({"sqlite3", "app.db", sql}).err, "");
  });
}

TEST(RowsAtRisk, Sagas_and_stored_messages_stop_a_step_back_on_PostgreSQL) {
  POSTRIDER_NEEDS_POSTGRES();
  const PostgresDatabase database;
  expect_guarded(*make_postgres_migrator(database.options()), "sha256('')",
                 [&](const std::string& sql) { PostgresSession(database.conninfo()).run(sql); });
}

TEST(RowsAtRisk, Sagas_and_stored_messages_stop_a_step_back_on_MariaDB) {
  POSTRIDER_NEEDS_MARIADB();
  const MariadbDatabase database;
  expect_guarded(*make_mariadb_migrator(database.options()), "repeat('x', 32)",
                 [&](const std::string& sql) { database.open_session()->run(sql); });
}

}  // namespace
}  // namespace postrider::testing
