// Stored messages of receivers, and the retention of receipts, as people handle them.

#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "support/program.hpp"

namespace postrider::testing {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class CliInbox : public ::testing::Test {
 protected:
  void SetUp() override {
    configure("");
    ASSERT_EQ(shop_.run({"migrate"}).code, 0);
    sql("INSERT INTO inbox_messages (consumer, source, message_id, content_hash, ordering_key,"
        " version, type, partition_key, headers, body, status, attempts, failure_code,"
        " available_at, received_at)"
        " SELECT 'billing', 'shop', column1, zeroblob(32), 'order/1', -1, 'order.paid', x'',"
        " CAST('5:token6:s3cr3t' AS BLOB), CAST('c4n4ry' AS BLOB), column2, 3, column3,"
        " '2026-01-01T00:00:00.000000Z', '2026-01-01T00:00:00.000000Z'"
        " FROM (VALUES ('e1', 'failed', 'timeout'), ('e2', 'pending', 'behind'))");
  }
  void configure(const std::string& retention) {
    shop_.write("postrider.toml", "store = \"sqlite:app.db\"\n[retention]\n" + retention);
  }
  std::string sql(const std::string& statement) {
    const auto ran = shop_.run_program({"sqlite3", "app.db", statement});
    EXPECT_EQ(ran.code, 0) << ran.err;
    return ran.out;
  }
  nlohmann::json json(std::vector<std::string> arguments) {
    arguments.insert(arguments.end(), {"--format", "json"});
    return nlohmann::json::parse(shop_.run(arguments).out);
  }

  Workshop shop_;
};

TEST_F(CliInbox, status_and_list_count_filter_and_page) {
  EXPECT_EQ(json({"inbox", "status"})["consumers"][0]["failed"], 1);
  EXPECT_THAT(shop_.run({"inbox", "status"}).out, HasSubstr("2026-01-01T"));
  EXPECT_THAT(shop_.run({"inbox", "list", "--status", "failed"}).out,
              AllOf(HasSubstr("timeout"), Not(HasSubstr("behind"))));
  EXPECT_EQ(json({"inbox", "list", "--limit", "1"})["next"], "1");
  EXPECT_EQ(json({"inbox", "list", "--after", "1"})["messages"][0]["message_id"], "e2");
}

TEST_F(CliInbox, show_prints_the_payload_on_request_and_never_the_value_of_a_header) {
  EXPECT_THAT(shop_.run({"inbox", "show", "1"}).out,
              AllOf(HasSubstr("token"), Not(HasSubstr("s3cr3t")), Not(HasSubstr("c4n4ry"))));
  EXPECT_EQ(json({"inbox", "show", "1", "--payload"})["payload"], "c4n4ry");
  EXPECT_THAT(shop_.run({"inbox", "show", "9"}).err, HasSubstr("no stored message 9"));
}

TEST_F(CliInbox, changes_are_audited_and_stop_at_the_first_that_is_refused) {
  const auto discarded = shop_.run({"inbox", "discard", "1", "2", "--reason", "a test"});
  EXPECT_NE(discarded.code, 0);
  EXPECT_EQ(discarded.out, "Message 1 is discarded.\n");
  EXPECT_THAT(discarded.err, HasSubstr("message 2 is pending"));

  EXPECT_EQ(json({"inbox", "retry", "2"})["due"][0], "2");

  EXPECT_EQ(sql("SELECT id, attempts FROM inbox_messages"), "2|0\n");
  EXPECT_EQ(sql("SELECT action, object, reason FROM postrider_audit WHERE action LIKE 'inbox%'"),
            "inbox_discard|e1|a test\ninbox_retry|e2|\n");
}

TEST_F(CliInbox, filters_select_only_dead_letters_and_need_a_confirmation) {
  EXPECT_EQ(shop_.run({"inbox", "retry"}).code, 64);
  EXPECT_EQ(shop_.run({"inbox", "retry", "1", "--all"}).code, 64);
  EXPECT_EQ(shop_.run({"inbox", "discard", "--all"}).code, 64);
  EXPECT_EQ(json({"inbox", "discard", "--all", "--dry-run"})["matched"], 1);
  for (const auto* filter : {"--code", "--type", "--queue", "--consumer"})
    EXPECT_EQ(json({"inbox", "discard", filter, "other", "--yes"})["matched"], 0);

  EXPECT_EQ(json({"inbox", "discard", "--code", "timeout", "--yes"})["changed"], 1);

  EXPECT_EQ(sql("SELECT id FROM inbox_messages"), "2\n");
}

TEST_F(CliInbox, receipts_are_never_purged_within_the_redelivery_horizon) {
  configure("redelivery_horizon = \"31d\"\n");
  EXPECT_THAT(shop_.run({"purge"}).err, HasSubstr("shorter than retention.redelivery_horizon"));

  configure("redelivery_horizon = \"31d\"\nreceipts = \"off\"\n");
  const auto early = shop_.run({"purge", "--receipts", "--older-than", "30d"});
  EXPECT_NE(early.code, 0);
  EXPECT_THAT(early.err, HasSubstr("redelivery_horizon"));
  EXPECT_EQ(shop_.run({"purge", "--receipts", "--older-than", "31d"}).code, 0);
  EXPECT_EQ(shop_.run({"purge", "--events", "--older-than", "1s"}).code, 0);
}

}  // namespace
}  // namespace postrider::testing
