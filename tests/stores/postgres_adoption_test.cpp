// The library's function that adopts a table in Debezium's layout.

#include <chrono>
#include <string>

#include <gmock/gmock.h>

#include "stores/postgres_database.hpp"

namespace postrider::testing {
namespace {

constexpr const char* create_debezium_table =
    "CREATE TABLE outboxevent (id uuid PRIMARY KEY, aggregatetype text, aggregateid text, "
    "type text, payload jsonb)";

std::string insert_debezium_row(const std::string& payload) {
  return "INSERT INTO outboxevent VALUES (gen_random_uuid(), 'order', '7', 'order.placed', '" +
         payload + "')";
}

Result<AdoptionReport> adopt_in(const PostgresDatabase& database, const Adoption& adoption) {
  return adopt_postgres_table(database.options(), adoption,
                              Deadline::after(std::chrono::minutes(1)));
}

TEST(PostgresAdoption, A_dry_run_changes_nothing_and_a_repeated_adoption_copies_no_row_again) {
  POSTRIDER_NEEDS_POSTGRES();
  const PostgresDatabase database;
  const auto session = database.open_session();
  const auto events = [&] {
    return session->rows("SELECT aggregate_id, payload FROM outbox_events ORDER BY seq");
  };
  session->run(create_debezium_table);
  session->run(insert_debezium_row("1"));

  const auto planned = adopt_in(database, {"outboxevent", true, true});
  ASSERT_TRUE(planned.ok()) << planned.error().message;
  EXPECT_EQ(planned->table, "public.outboxevent");
  EXPECT_THAT(planned->sql, ::testing::HasSubstr("TRIGGER"));
  session->run(insert_debezium_row("2"));
  EXPECT_THAT(events(), ::testing::IsEmpty());

  for (const bool repeated : {false, true}) {
    const auto adopted = adopt_in(database, {"outboxevent", true, false});
    ASSERT_TRUE(adopted.ok()) << adopted.error().message;
    EXPECT_EQ(adopted->was_adopted, repeated);
  }
  session->run(insert_debezium_row("3"));
  EXPECT_THAT(events(), ::testing::ElementsAre("7|1", "7|2", "7|3"));
  EXPECT_EQ(session->run("SELECT count(*) FROM postrider_audit WHERE action = 'adopt'"), "1");
}

TEST(PostgresAdoption, It_refuses_other_tables_and_gives_way_to_an_open_transaction) {
  POSTRIDER_NEEDS_POSTGRES();
  const PostgresDatabase database;
  const auto session = database.open_session();
  const auto error_for = [&](const std::string& table) {
    const auto adopted = adopt_in(database, {table, false, false});
    return adopted ? std::string() : std::string(to_string(adopted.error().code));
  };
  EXPECT_EQ(error_for("outboxevent"), "not_found");
  session->run("CREATE TABLE other (id bigint PRIMARY KEY, type text, payload text)");
  EXPECT_EQ(error_for("other"), "invalid_argument");

  session->run(create_debezium_table);
  session->run("BEGIN");
  session->run(insert_debezium_row("1"));
  EXPECT_EQ(error_for("outboxevent"), "busy");
  session->run("COMMIT");
  EXPECT_EQ(error_for("outboxevent"), "");
}

}  // namespace
}  // namespace postrider::testing
