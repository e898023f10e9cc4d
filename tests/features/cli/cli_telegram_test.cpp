// A route to Telegram, from an application's SQL to the chat.

#include <gmock/gmock.h>

#include "connectors/telegram/bot_api.hpp"
#include "support/patience.hpp"
#include "support/program.hpp"

namespace postrider::testing {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

std::string payload(const std::string& chat, const std::string& text) {
  return R"({"chat_id":)" + chat + R"(,"text":")" + text + R"("})";
}

class CliTelegram : public ::testing::Test {
 protected:
  CliTelegram() {
    shop_.variables["BOT_TOKEN"] = BotApi::token;
    configure("${BOT_TOKEN}");
    said({"migrate"});
  }

  void configure(const std::string& token, const std::string& keys = "") {
    shop_.write("postrider.toml",
                "store = 'sqlite:app.db'\n[[routes]]\nname = 'bot'\nto = 'telegram:" + token +
                    "'\n[routes.telegram]\nplain_http = true\npatience = '1m'\napi_url = '" +
                    api_.url() + "'\n" + keys);
  }
  /// Both streams.
  std::string said(const std::vector<std::string>& words) {
    const auto finished = shop_.run(words);
    return finished.out + finished.err;
  }
  std::string sql(const std::string& text) {
    const auto finished = shop_.run_program({"/usr/bin/sqlite3", "app.db", text});
    EXPECT_EQ(finished.code, 0) << finished.err;
    return finished.out;
  }
  static std::string notify(const std::string& chat, const std::string& text) {
    return "INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload) VALUES "
           "('telegram_chat', '" +
           chat + "', 'telegram.message', '" + payload(chat, text) + "');";
  }

  BotApi api_;
  Workshop shop_;
};

TEST_F(CliTelegram, TT_01_a_message_is_sent_exactly_when_its_order_commits) {
  sql("CREATE TABLE orders (id)");
  sql("BEGIN; INSERT INTO orders VALUES (1);" + notify("42", "order 1") + "ROLLBACK");
  sql("BEGIN; INSERT INTO orders VALUES (2);" + notify("42", "order 2") + "COMMIT");

  EXPECT_EQ(shop_.run({"relay"}).code, 0);
  EXPECT_THAT(api_.texts("42"), ElementsAre("order 2"));
}

TEST_F(CliTelegram, TT_02_one_key_is_one_message_also_after_its_event_was_purged) {
  const auto place = [&] {
    auto id = said({"emit", "--type", "telegram.message", "--key", "telegram/order-17", "--payload",
                    payload("42", "confirmed")});
    said({"relay"});
    return id;
  };
  const auto first = place();
  EXPECT_EQ(place(), first);
  ASSERT_TRUE(comes_true([&] {
    said({"purge", "--events", "--older-than", "1s"});
    return sql("SELECT count(*) FROM outbox_events") == "0\n";
  }));

  EXPECT_EQ(place(), first);
  EXPECT_THAT(api_.texts("42"), ElementsAre("confirmed"));
}

TEST_F(CliTelegram, TT_10_a_pause_of_a_day_outlives_the_process_and_shows_in_the_status) {
  api_.refuse_next("42", BotApi::flood(86'400));
  sql(notify("42", "a"));
  said({"relay"});
  said({"relay"});
  EXPECT_EQ(api_.requests(), 1U);
  EXPECT_THAT(said({"status"}), HasSubstr("throttled: bot for 23h"));
}

TEST_F(CliTelegram, TT_16_the_token_is_in_no_output_and_no_row) {
  const auto quoting = std::string("in /bot") + BotApi::token;
  api_.refuse_always("1", BotApi::error(400, quoting));
  api_.refuse_always("2", BotApi::error(403, quoting));
  api_.refuse_always("3", Reply::cutting());
  const std::vector<std::vector<std::string>> commands = {{"relay", "--log-level", "debug"},
                                                          {"status"},
                                                          {"route", "list"},
                                                          {"dead", "list"},
                                                          {"target", "list"},
                                                          {"config", "show"},
                                                          {"config", "check"},
                                                          {"doctor"}};
  std::string all;
  for (const auto* token : {"${BOT_TOKEN}", BotApi::token, "123456:c4n4ry-revoked", "//c4n4ry"}) {
    configure(token);
    sql(notify("1", "a") + notify("2", "b") + notify("3", "c"));
    for (const auto& words : commands)
      all += said(words);
  }
  EXPECT_THAT(all, AllOf(HasSubstr("telegram:123456:***"), HasSubstr("dead_target")));
  EXPECT_THAT(all + sql(".dump"), Not(HasSubstr("c4n4ry")));
}

TEST_F(CliTelegram, TT_20_an_operator_finds_a_dead_group_and_revives_it) {
  api_.refuse_next("-100", BotApi::error(403, "Forbidden: bot was kicked from the group chat"));
  sql(notify("-100", "a") + notify("-100", "b"));
  said({"relay"});
  EXPECT_THAT(said({"target", "list"}), ContainsRegex("telegram:123456 +-100 +dead: kicked"));
  EXPECT_THAT(said({"target", "list", "--format", "json"}), HasSubstr(R"("target": "-100")"));

  EXPECT_THAT(said({"target", "revive", "telegram:123456", "-100"}), HasSubstr("messages again"));
  sql(notify("-100", "c"));
  said({"relay"});
  EXPECT_THAT(api_.texts("-100"), ElementsAre("c"));
}

TEST_F(CliTelegram, A_user_who_blocks_the_bot_need_not_fail_the_check_but_an_unknown_chat_does) {
  configure("${BOT_TOKEN}", "drop_if_blocked = true\n");
  for (const auto* text : {"a", "b"}) {
    api_.refuse_next("42", BotApi::error(403, "Forbidden: bot was blocked by the user"));
    sql(notify("42", text));
    said({"relay"});
  }
  EXPECT_EQ(api_.requests(), 2U);
  EXPECT_EQ(shop_.run({"check"}).code, 0);
  EXPECT_THAT(said({"target", "list"}), ContainsRegex("42 +dead: blocked"));

  api_.refuse_next("43", BotApi::error(400, "Bad Request: chat not found"));
  sql(notify("42", "c") + notify("43", "d"));
  said({"relay"});
  EXPECT_THAT(api_.texts("42"), ElementsAre("c"));
  EXPECT_THAT(said({"target", "list"}), ::testing::Not(HasSubstr("dead: blocked")));
  EXPECT_THAT(said({"dead", "list"}), HasSubstr("dead_target"));
  EXPECT_EQ(shop_.run({"check"}).code, 1);
}

TEST_F(CliTelegram, A_chat_of_which_the_bot_is_no_longer_a_member_counts_as_one_that_blocks_it) {
  configure("${BOT_TOKEN}", "drop_if_blocked = true\n");
  api_.refuse_next("-100", BotApi::error(403, "Forbidden: bot is not a member of the group chat"));
  sql(notify("-100", "a"));
  said({"relay"});
  EXPECT_THAT(said({"target", "list"}), ContainsRegex("-100 +dead: not_a_member"));
  EXPECT_EQ(shop_.run({"check"}).code, 0);
}

TEST_F(CliTelegram, The_route_has_the_defaults_of_its_destination) {
  EXPECT_THAT(said({"config", "show"}),
              AllOf(ContainsRegex("bot.timeout[^0-9]+2m"), HasSubstr("retry_once")));
}

}  // namespace
}  // namespace postrider::testing
