// Answers, calls, options and the pace, without a socket.

#include <map>

#include <gmock/gmock.h>

#include "connectors/telegram/bot_api.hpp"
#include "connectors/telegram/telegram_answer.hpp"
#include "connectors/telegram/telegram_call.hpp"
#include "connectors/telegram/telegram_pace.hpp"

namespace postrider::testing {
namespace {

using namespace std::chrono_literals;
using namespace telegram;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

std::string meaning(int status, const std::string& body) {
  const auto verdict = judge_answer(status, body, {}, TelegramOptions().dead_chat_errors);
  const auto& code = verdict.dead_reason.empty() ? verdict.outcome.code : verdict.dead_reason;
  return std::string(to_string(verdict.outcome.kind)) + " " + code;
}

Result<Call> call_with(std::string payload, Headers headers = {}) {
  auto event = std::make_shared<Event>();
  event->payload = std::move(payload);
  event->headers = std::move(headers);
  return call_of(event);
}

TEST(TelegramAnswer, Each_error_has_its_meaning) {
  const std::vector<std::tuple<int, std::string, std::string>> rows = {
      {400, "Bad Request: chat not found", "gone not_found"},
      {400, "Bad Request: private chat not found", "gone not_found"},
      {400, "Bad Request: message to be replied not found", "rejected not_found"},
      {400, "Bad Request: can't parse entities: chat not found", "rejected bad_markup"},
      {400, "Bad Request: message is too long", "rejected too_long"},
      {400, "Bad Request: not enough rights to send text messages", "rejected no_rights"},
      {400, "Bad Request: NEW_ERROR", "rejected bad_message"},
      {400, "Bad Request: can't parse entities: too many requests: retry after 9",
       "rejected bad_markup"},
      {400, "Logged out", "unavailable bot_refused"},
      {401, "Unauthorized", "unavailable bot_refused"},
      {403, "Forbidden: bot was blocked by the user", "gone blocked"},
      {403, "Forbidden: user is deactivated", "gone deactivated"},
      {403, "Forbidden: bot was kicked from the supergroup chat", "gone kicked"},
      {403, "Forbidden: bot is not a member of the channel chat", "gone not_a_member"},
      {403, "Forbidden: the group chat was deleted", "gone deleted"},
      {403, "Forbidden: NEW_ERROR", "gone forbidden"},
      {404, "Not Found", "unavailable bot_refused"},
      {409, "Conflict", "unavailable bot_refused"},
      {413, "Request Entity Too Large", "rejected bad_message"},
      {421, "Misdirected Request", "unavailable bot_refused"},
      {500, "Internal Server Error: restart", "unknown server_error"},
      {502, "Bad Gateway", "unavailable server_error"},
      {504, "Gateway Timeout", "unknown server_error"},
  };
  for (const auto& [code, description, expected] : rows)
    EXPECT_EQ(meaning(code, BotApi::error(code, description).body), expected) << description;
}

TEST(TelegramAnswer, A_restricted_bot_is_an_outage_that_does_not_blame_the_token) {
  for (const auto* said : {"Bad Request: PEER_FLOOD", "Bad Request: FROZEN_METHOD_INVALID"}) {
    const auto body = BotApi::error(400, said).body;

    EXPECT_EQ(meaning(400, body), "unavailable bot_refused");
    EXPECT_THAT(judge_answer(400, body, {}, {}).outcome.detail, HasSubstr("limited or frozen"));
  }
}

TEST(TelegramAnswer, What_is_not_in_the_form_of_the_api_confirms_nothing_and_kills_no_chat) {
  const auto deep = std::string(30'000, '[') + std::string(30'000, ']');
  for (const auto* body :
       {"", "<html>", "{}", R"({"ok":"true"})", R"({"ok":true,"re)", deep.c_str()}) {
    EXPECT_EQ(meaning(200, body), "unknown bad_answer");
    EXPECT_EQ(meaning(403, body), "unknown bad_answer");
  }
}

TEST(TelegramAnswer, The_wait_is_that_of_the_body_then_of_the_header_then_five_seconds) {
  const auto wait = [](const std::string& said, std::optional<milliseconds> header) {
    const auto reply = BotApi::error(429, "", R"({"retry_after":)" + said + "}");
    return judge_answer(429, reply.body, header, {}).outcome.after;
  };
  EXPECT_EQ(wait("7", 9s), 7s);
  EXPECT_EQ(wait("9223372036854775807", {}), longest_pause);
  for (const auto* useless : {"0", "-3", "\"soon\"", "null"}) {
    EXPECT_EQ(wait(useless, 9s), 9s);
    EXPECT_EQ(wait(useless, 0s), 5s);
    EXPECT_EQ(wait(useless, {}), 5s);
  }
}

TEST(TelegramAnswer, A_flood_wait_that_comes_as_400_is_a_pause) {
  const auto outcome = [](const std::string& said) {
    return judge_answer(400, BotApi::error(400, "Bad Request: " + said).body, {}, {}).outcome;
  };
  EXPECT_EQ(outcome("too Many Requests: retry after 8"), flood_wait(8s));
  EXPECT_EQ(outcome("failed to send message #10 with the error message \"Too Many Requests: retry "
                    "after 31\""),
            flood_wait(31s));
  EXPECT_EQ(outcome("too Many Requests: retry after soon"), flood_wait(5s));
}

TEST(TelegramCall, The_payload_is_the_body_and_a_chat_has_one_spelling) {
  const std::string payload = R"({ "text":"hi", "chat_id":-9007199254740993, "x":1e2 })";
  EXPECT_EQ(*call_with(payload)->body, payload);
  EXPECT_EQ(call_with(payload)->chat, "-9007199254740993");
  EXPECT_EQ(call_with(R"({"chat_id":"042","text":"hi"})")->chat, "42");
  EXPECT_EQ(call_with(R"({"chat_id":"@News","text":"hi"})")->chat, "@news");
}

TEST(TelegramCall, What_cannot_be_sent_is_rejected_without_being_quoted) {
  const auto deep =
      R"({"chat_id":1,"text":)" + std::string(100'000, '[') + std::string(100'000, ']') + "}";
  for (const auto* payload : {"c4n4ry", R"({"text":"c4n4ry"})", R"({"chat_id":1})",
                              R"({"chat_id":"*","text":"a"})", R"({"chat_id":1.5,"text":"a"})",
                              R"({"chat_id":18446744073709551615,"text":"a"})", deep.c_str()}) {
    const auto error = call_with(payload).error();
    EXPECT_EQ(error.disposition, Disposition::reject);
    EXPECT_THAT(error.message, Not(HasSubstr("c4n4ry")));
  }
  EXPECT_FALSE(call_with(R"({"chat_id":1})", {{"telegram-method", "setWebhook"}}));
}

TEST(TelegramEvent, A_bad_message_fails_before_it_is_written) {
  std::string longest;
  for (int i = 0; i < 4096; ++i)
    longest += "я";
  EXPECT_TRUE(telegram_event({"1", longest}));
  EXPECT_TRUE(telegram_event({"1", "<b>" + longest + "</b>", "HTML"}));
  EXPECT_THAT(telegram_event({"1", longest + "!"}).error().message, HasSubstr("4097"));
  EXPECT_FALSE(telegram_event({"1", " \n"}));
  EXPECT_FALSE(telegram_event({"1", "\xff"}));
  EXPECT_FALSE(telegram_event({"1", "hi", "BBCode"}));
  EXPECT_TRUE(telegram_event({"1", "a < b", "None"}));
  EXPECT_FALSE(telegram_event({"ann", "hi"}));
}

TEST(TelegramEvent, Sound_markup_is_accepted) {
  for (const auto* text : {"<B>a <i>b</i></b> &lt; c > d & e", "<a href='x?a>b'>it's</a>"})
    EXPECT_TRUE(telegram_event({"1", text, "HTML"})) << text;
  for (const auto* text : {R"(*a _b_* __c__ ||d|| 1\.5)", R"([a](http://x.y/\)_z) `a.b_`)",
                           "```c++\nf(-1);\n```", ">quoted\n![a](tg://emoji?id=1)"})
    EXPECT_TRUE(telegram_event({"1", text, "MarkdownV2"})) << text;
  EXPECT_TRUE(telegram_event({"1", std::string(4095, 'x') + "&amp;", "HTML"}));
}

TEST(TelegramEvent, Broken_markup_fails_with_its_offset_before_it_is_written) {
  const auto fault = [](const std::string& text, const char* mode) {
    const auto event = telegram_event({"1", text, mode});
    return event ? "accepted" : event.error().message;
  };
  for (const auto* text : {"ab < c", "ab <b>c", "<b></i>", "ab </b>", "ab <a href='x>c</a>"})
    EXPECT_THAT(fault(text, "HTML"), HasSubstr("at byte 3")) << text;
  for (const auto* text : {"100.5", "ann_lee", "ab `c", "[ab](x", "Hey!", "ab ```c`"})
    EXPECT_THAT(fault(text, "MarkdownV2"), HasSubstr("at byte 3")) << text;
  EXPECT_THAT(fault("<b> </b>", "HTML"), HasSubstr("blank"));
  EXPECT_THAT(fault(std::string(4096, 'x') + "*x*", "MarkdownV2"), HasSubstr("4097"));
}

TEST(TelegramOptions, A_bad_token_is_refused_without_being_quoted) {
  TelegramOptions options;
  for (const auto* token : {"", "123", "123:", ":c4n4ry", "c4n4ry", "1:c4n4ry/../", "1:c4n4ry\n"}) {
    options.token = token;
    EXPECT_THAT(validate(options), ElementsAre(Not(HasSubstr("c4n4ry")))) << token;
  }
}

TEST(TelegramPacer, A_chat_has_a_burst_and_a_group_has_none) {
  Pacer pacer({});
  const Instant start(1h);
  pacer.on_sent("1", start);
  pacer.on_sent("-1", start);
  EXPECT_EQ(pacer.wait("2", 0, start), 40ms);
  EXPECT_EQ(pacer.wait("1", 1, start), 40ms);
  EXPECT_EQ(pacer.wait("1", 2, start), 1s);
  EXPECT_EQ(pacer.wait("-1", 0, start), 3s);
  EXPECT_EQ(pacer.put_off("-1", 0, start), 3s);
  EXPECT_EQ(pacer.put_off("-1", 0, start), 6s);
}

TEST(TelegramPacer, Ten_thousand_messages_to_500_chats_keep_the_limits_in_bounded_memory) {
  Pacer pacer({});
  Instant now(1h);
  std::map<std::string, std::vector<Instant>> sent;
  const auto fits = [&](const std::string& scope, std::size_t most, milliseconds window) {
    auto& times = sent[scope];
    times.push_back(now);
    return times.size() <= most || now - times[times.size() - 1 - most] >= window;
  };
  for (int i = 0; i < 10'000; ++i) {
    const auto chat = std::to_string(i < 5'000 ? i % 500 : i / 10 % 500);
    now += pacer.wait(chat, 0, now);
    pacer.on_sent(chat, now);
    ASSERT_TRUE(fits("bot", 25, 1s) && fits(chat, 3, 1s)) << i;
  }
  EXPECT_LT(pacer.chats(), 20U);
}

}  // namespace
}  // namespace postrider::testing
