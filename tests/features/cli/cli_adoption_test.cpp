// `migrate --adopt` on tables as users of Debezium have them.

#include <optional>

#include <gmock/gmock.h>

#include "stores/postgres_database.hpp"
#include "support/program.hpp"

namespace postrider::testing {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

class CliAdoption : public ::testing::Test {
 protected:
  void SetUp() override {
    if (lacks_postgres()) return;
    session_ = database_.emplace().open_session();
    url_ = "postgresql://" + sql("SELECT current_user") +
           "@127.0.0.1:" + std::to_string(database_->server().port()) + "/" + database_->name();
    shop_.write("postrider.toml",
                "store = '" + url_ + "'\n[[routes]]\nname = 'all'\nto = 'file:out.jsonl'\n");
    ASSERT_EQ(shop_.run({"migrate", "--down-to", "0", "--yes"}).code, 0);
    create("outboxevent", "jsonb");
  }

  std::string sql(const std::string& text) { return session_->run(text); }
  void create(const std::string& table, const std::string& payload_type) {
    sql("CREATE TABLE " + table +
        " (id uuid PRIMARY KEY, aggregatetype varchar(255) NOT NULL, aggregateid varchar(255) NOT "
        "NULL, type varchar(255) NOT NULL, payload " +
        payload_type + ")");
  }
  std::string insert(const std::string& payload, const std::string& table = "outboxevent") {
    return sql("INSERT INTO " + table +
               " VALUES (gen_random_uuid(), 'Order', '7', 'OrderCreated', " + payload +
               ") RETURNING id");
  }
  std::string adopt(std::vector<std::string> words = {"outboxevent"}) {
    words.insert(words.begin(), {"migrate", "--adopt"});
    const auto finished = shop_.run(words);
    EXPECT_EQ(finished.code, 0) << finished.err;
    return finished.out;
  }
  std::vector<std::string> payloads() {
    return session_->rows("SELECT payload FROM outbox_events ORDER BY seq");
  }

  std::optional<PostgresDatabase> database_;
  std::unique_ptr<PostgresSession> session_;
  std::string url_;
  Workshop shop_;
};

TEST_F(CliAdoption, A_committed_row_is_relayed_even_if_its_transaction_deletes_it) {
  insert("'\"before\"'");
  adopt();
  sql("BEGIN");
  insert("'\"rolled back\"'");
  sql("ROLLBACK; BEGIN");
  const auto id = insert("'[1,2]'");
  insert("NULL");
  sql("DELETE FROM outboxevent; COMMIT");

  ASSERT_EQ(shop_.run({"relay"}).code, 0);

  EXPECT_EQ(payloads().size(), 2U);
  EXPECT_THAT(shop_.read("out.jsonl"),
              AllOf(HasSubstr(id), HasSubstr(R"("aggregate_type":"Order","aggregate_id":"7")"),
                    HasSubstr(R"("type":"OrderCreated")"), HasSubstr(R"("payload":"[1, 2]")"),
                    HasSubstr(R"("payload":"")")));
}

TEST_F(CliAdoption, Old_rows_go_first_when_asked_for_and_adopting_again_changes_nothing) {
  insert("'1'");
  insert("'2'");
  adopt({"outboxevent", "--with-rows"});
  EXPECT_THAT(adopt({"outboxevent", "--with-rows"}), HasSubstr("already"));
  insert("'3'");
  EXPECT_THAT(payloads(), ElementsAre("1", "2", "3"));
}

TEST_F(CliAdoption, A_writer_needs_no_new_grant_and_gets_the_lock_and_a_durable_commit) {
  adopt();
  sql("BEGIN; CREATE ROLE adopted_writer; GRANT ALL ON outboxevent TO adopted_writer; SET LOCAL "
      "ROLE adopted_writer; SET LOCAL synchronous_commit = off");
  insert("'1'");
  EXPECT_EQ(sql("SHOW synchronous_commit"), "local");
  EXPECT_EQ(
      sql("SELECT count(*) FROM pg_locks WHERE classid = 1349743988 AND pid = pg_backend_pid()"),
      "1");
  sql("ROLLBACK");
}

TEST_F(CliAdoption, Bytes_stay_bytes_and_a_name_may_need_quotes) {
  const std::string table = R"("Outbox {schema}; Event")";
  create(table, "bytea");
  adopt({table});
  insert("'\\x00ff'", table);
  EXPECT_EQ(sql("SELECT payload_bytes FROM outbox_events"), "\\x00ff");
}

TEST_F(CliAdoption, A_table_that_does_not_fit_is_refused_before_anything_is_created) {
  sql("CREATE TABLE other (id bigint, aggregatetype text, kind text, payload jsonb)");
  create("outbox", "text");
  const auto refusal = [&](const char* table) {
    return shop_.run({"migrate", "--adopt", table}).err;
  };
  EXPECT_THAT(refusal("absent"), HasSubstr("there is no table absent"));
  EXPECT_THAT(refusal("other"), HasSubstr("--map type=COLUMN"));
  EXPECT_EQ(sql("SELECT to_regclass('outbox_events') IS NULL"), "t");

  adopt({"outbox", "--schema", "relay"});
  insert("'1'", "outbox");
  EXPECT_EQ(sql("SELECT payload FROM relay.outbox_events"), "1");
}

TEST_F(CliAdoption, A_table_may_have_the_name_of_our_view) {
  create("outbox", "text");
  adopt({"outbox"});
  insert("'1'", "outbox");
  EXPECT_EQ(sql("SELECT payload FROM outbox_events"), "1");
}

TEST_F(CliAdoption, The_printed_sql_adopts_and_migrating_down_leaves_the_table_writable) {
  const auto script = adopt({"outboxevent", "--print"});
  database_->migrate();
  insert("'1'");
  sql(script);
  insert("'2'");
  EXPECT_THAT(payloads(), ElementsAre("2"));

  ASSERT_EQ(shop_.run({"migrate", "--down-to", "0", "--even-with-rows"}).code, 0);
  EXPECT_NE(insert("'3'"), "");
}

}  // namespace
}  // namespace postrider::testing
