// A relay between a store and the Bot API. Sockets and threads are real; the clock is the test's.

#include <gmock/gmock.h>

#include <postrider/relay.hpp>
#include <postrider/testing/manual_clock.hpp>

#include "conformance/common_builders.hpp"
#include "connectors/telegram/bot_api.hpp"
#include "connectors/telegram/telegram_harness.hpp"
#include "stores/memory/memory_store.hpp"
#include "stores/memory/operator_actions.hpp"
#include "stores/sqlite_database.hpp"
#include "support/patience.hpp"
#include "support/servers/chaos_proxy.hpp"

namespace postrider::testing {
namespace {

using namespace std::chrono_literals;
using ::testing::AllOf;
using ::testing::Contains;
using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::Field;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;

Reply answer(int status, std::string body) {
  auto reply = Reply::of(status);
  reply.body = std::move(body);
  return reply;
}

class TelegramRelay : public ::testing::Test, private Observer {
 protected:
  TelegramRelay() { route_.name = "bot"; }

  void add(const NewEvent& event) {
    value_of(make_memory_store(database_)->add({&event, 1}, soon()));
  }
  void add(const std::string& chat, const std::vector<std::string>& texts) {
    for (const auto& text : texts)
      add(telegram_event({chat, text}).value());
  }

  std::unique_ptr<Relay> make_relay() { return make_relay(database_); }
  std::unique_ptr<Relay> make_relay(const std::shared_ptr<MemoryDatabase>& database) {
    std::vector<RouteBinding> routes;
    routes.push_back({route_, make_telegram_publisher(options_, targets(), clock_).value()});
    return std::make_unique<Relay>(make_memory_store(database), std::move(routes), RelayOptions(),
                                   clock_, *random_, static_cast<Observer&>(*this));
  }
  std::shared_ptr<MemoryDatabase> make_outbox() {
    return make_memory_database(1, clock_, *database_random_);
  }
  /// Moves the clock, then sends all that is due.
  void run(milliseconds later = 0s) {
    clock_.advance(later);
    if (!relay_) relay_ = make_relay();
    while (value_of(relay_->run_once()).more)
      continue;
  }
  void run_through_all_retries() {
    for (std::size_t i = 0; i < route_.retry_delays.size() + 3; ++i)
      run(1h);
  }
  void restart() { relay_.reset(); }

  std::unique_ptr<TargetStore> targets() {
    return make_sqlite_target_store(target_database_.options());
  }
  MemoryDatabase& outbox() { return *database_; }
  /// Of each dead letter its code, and a question mark when it may have arrived.
  std::vector<std::string> dead() {
    std::vector<std::string> codes;
    for (const auto& letter : dead_letters_in(*database_))
      codes.push_back(letter.failure_code + (letter.ambiguous ? "?" : ""));
    return codes;
  }
  /// For messages whose requests were given up: the double may read them later.
  std::vector<std::string> await_texts(const std::string& chat, std::size_t count) {
    EXPECT_TRUE(comes_true([&] { return api_.texts(chat).size() >= count; }));
    return api_.texts(chat);
  }

  ManualClock clock_;
  BotApi api_{clock_};
  TelegramOptions options_ = unpaced_options(api_.endpoint().port());
  Route route_ = telegram_route();
  std::vector<Notice> notices_;

 private:
  void notice(const Notice& notice) override { notices_.push_back(notice); }

  std::unique_ptr<Random> random_ = seeded_random(1);
  std::unique_ptr<Random> database_random_ = seeded_random(2);
  std::shared_ptr<MemoryDatabase> database_ = make_memory_database(4, clock_, *database_random_);
  SqliteDatabase target_database_;
  std::unique_ptr<Relay> relay_;
};

TEST_F(TelegramRelay, TT_03_retry_after_is_kept_exactly_and_uses_no_attempt) {
  route_.retry_delays = {};
  api_.refuse_next("1", BotApi::flood(7));
  add("1", {"a", "b", "c"});
  run();
  run(6'900ms);
  EXPECT_EQ(api_.requests(), 1U);
  run(100ms);
  EXPECT_THAT(api_.texts("1"), ElementsAre("a", "b", "c"));
}

TEST_F(TelegramRelay, TT_04_a_blocked_chat_costs_one_request_and_a_thousand_others_are_served) {
  api_.refuse_always("1", BotApi::blocked());
  add("1", std::vector<std::string>(51, "lost"));
  for (int chat = 2; chat < 1'002; ++chat)
    add(std::to_string(chat), {"hello"});
  run();
  EXPECT_EQ(api_.requests(), 1'001U);
  EXPECT_EQ(api_.delivered().size(), 1'000U);
  EXPECT_THAT(dead(), AllOf(SizeIs(51), Each("dead_target")));
}

TEST_F(TelegramRelay, TT_05_a_message_that_arrives_after_its_timeout_is_repeated_once_at_most) {
  route_.timeout = 2s;
  for (int i = 0; i < 3; ++i)
    api_.deliver_next("1", Reply::holding());
  add("1", {"a"});
  run();
  restart();
  run_through_all_retries();
  EXPECT_THAT(await_texts("1", 2), ElementsAre("a", "a"));
  EXPECT_THAT(dead(), ElementsAre("timeout?"));
}

TEST_F(TelegramRelay, TT_05_and_TT_08_under_hold_a_read_timeout_waits_for_a_person) {
  route_.timeout = 2s;
  route_.on_unknown = OnUnknown::hold;
  api_.deliver_next("1", Reply::holding());
  add("1", {"a"});
  run_through_all_retries();
  EXPECT_THAT(await_texts("1", 1), ElementsAre("a"));
  EXPECT_THAT(dead(), ElementsAre("timeout?"));

  retry_dead_letter(outbox(), dead_letters_in(outbox()).at(0).id);
  run();
  EXPECT_THAT(await_texts("1", 2), ElementsAre("a", "a"));
}

TEST_F(TelegramRelay, Under_assume_sent_a_doubt_is_completed_and_leaves_a_row) {
  route_.on_unknown = OnUnknown::assume_sent;
  api_.refuse_next("1", Reply::cutting());
  add("1", {"a", "b"});
  run_through_all_retries();
  EXPECT_THAT(api_.texts("1"), ElementsAre("b"));
  EXPECT_THAT(deliveries_in(outbox()),
              Contains(Field(&Delivery::status, DeliveryStatus::completed)).Times(1));
}

TEST_F(TelegramRelay, TT_06_connections_cut_after_the_body_are_unknown_even_all_at_once) {
  route_.on_unknown = OnUnknown::hold;
  for (const auto* chat : {"1", "2", "3"}) {
    api_.deliver_next(chat, Reply::cutting());
    add(chat, {"a"});
  }
  run_through_all_retries();
  EXPECT_EQ(api_.requests(), 3U);
  EXPECT_THAT(dead(), AllOf(SizeIs(3), Each("connection_lost?")));
}

TEST_F(TelegramRelay, TT_07_no_layer_repeats_a_request_beyond_the_schedule) {
  route_.on_unknown = OnUnknown::retry;
  route_.retry_delays = {1s, 1s};
  add("2", {"opens the connection, on which libcurl would repeat by itself"});
  run();
  api_.refuse_always("1", Reply::cutting());
  add("1", {"a"});
  run_through_all_retries();
  EXPECT_EQ(api_.requests(), 1U + 3U);
  EXPECT_THAT(dead(), SizeIs(1));
}

TEST_F(TelegramRelay, TT_08_a_connect_timeout_is_repeated_freely_even_under_hold) {
  route_.on_unknown = OnUnknown::hold;
  route_.retry_delays = {};
  ChaosProxy silent(api_.endpoint().port());
  silent.tell("both hold");  // the TLS handshake never ends
  const auto healthy = options_;
  options_.api_url = "https://127.0.0.1:" + std::to_string(silent.port());
  options_.connect_timeout = 100ms;
  add("1", {"a"});
  run_through_all_retries();
  EXPECT_THAT(notices_, Contains(Field(&Notice::code, "timeout")));

  options_ = healthy;
  restart();
  run();
  EXPECT_THAT(api_.texts("1"), ElementsAre("a"));
}

TEST_F(TelegramRelay, TT_09_a_pause_silences_other_chats_and_other_routes_of_the_bot) {
  api_.refuse_next("1", BotApi::flood(7));
  add("1", {"a"});
  run();
  add("2", {"b"});
  run(1s);
  route_.name = "another";
  restart();
  run(1s);
  EXPECT_EQ(api_.requests(), 1U);
  run(5s);
  EXPECT_THAT(api_.delivered(), SizeIs(2));
}

TEST_F(TelegramRelay, With_the_scope_chat_others_go_on_until_a_second_chat_is_refused) {
  options_.pause_scope = PauseScope::chat;
  route_.retry_delays = {};
  api_.refuse_next("1", BotApi::flood(7));
  api_.refuse_next("3", BotApi::flood(7));
  for (const auto* chat : {"1", "1", "2", "3", "4"}) {
    add(chat, {"a"});
    run(1s);
  }
  EXPECT_EQ(api_.requests(), 3U);
  EXPECT_THAT(api_.texts("2"), SizeIs(1));
  run(6s);
  EXPECT_THAT(api_.delivered(), SizeIs(5));
}

TEST_F(TelegramRelay, TT_10_a_pause_of_a_day_is_told_and_survives_a_restart) {
  api_.refuse_next("1", BotApi::flood(86'400));
  add("1", {"a"});
  run();
  EXPECT_THAT(notices_, Contains(AllOf(Field(&Notice::kind, NoticeKind::route_paused),
                                       Field(&Notice::wait, milliseconds(24h)))));
  restart();
  clock_.advance(24h - 1s);
  EXPECT_EQ(make_relay()->run_once()->claimed, 0U) << "it does not even read";
  EXPECT_EQ(api_.requests(), 1U);
  run(1s);
  EXPECT_THAT(api_.texts("1"), ElementsAre("a"));
}

TEST_F(TelegramRelay, TT_11_a_moved_group_is_asked_once_and_then_addressed_by_its_new_id) {
  route_.retry_delays = {};
  api_.refuse_always("-5", BotApi::migrated("-4503599627370495"));
  add("-5", {"a", "b"});
  run();
  restart();
  add("-5", {"c"});
  run();
  EXPECT_THAT(api_.texts("-4503599627370495"), ElementsAre("a", "b", "c"));
  EXPECT_EQ(api_.requests(), 4U);
}

TEST_F(TelegramRelay, A_move_in_a_circle_or_to_a_dead_chat_comes_to_an_end) {
  api_.refuse_always("-5", BotApi::migrated("-5"));
  api_.refuse_always("-6", BotApi::migrated("-7"));
  api_.refuse_always("-7", BotApi::blocked());
  add("-5", {"a"});
  add("-6", {"b", "c"});
  run();
  EXPECT_THAT(dead(), ElementsAre("chat_moved", "dead_target", "dead_target"));
  EXPECT_EQ(api_.requests(), 4U);
}

TEST_F(TelegramRelay, TT_12_chat_not_found_ends_the_chat_and_bad_markup_only_its_message) {
  api_.refuse_next("1", BotApi::error(400, "Bad Request: chat not found"));
  api_.refuse_next("2", BotApi::error(400, "Bad Request: can't parse entities: tag \"c4n4ry\""));
  add("1", {"a", "b"});
  add("2", {"<c4n4ry>", "d"});
  run();
  EXPECT_THAT(dead(), ElementsAre("dead_target", "dead_target", "bad_markup"));
  EXPECT_THAT(api_.texts("2"), ElementsAre("d"));
  EXPECT_THAT(notices_, Each(Field(&Notice::detail, Not(HasSubstr("c4n4ry")))));
}

TEST_F(TelegramRelay, TT_13_hundreds_of_403_in_a_row_neither_end_nor_pause_the_relay) {
  for (int chat = 1; chat <= 200; ++chat) {
    api_.refuse_always(std::to_string(chat), BotApi::blocked());
    add(std::to_string(chat), {"a"});
  }
  add("201", {"b"});
  run();
  EXPECT_THAT(dead(), SizeIs(200));
  EXPECT_THAT(api_.texts("201"), ElementsAre("b"));
  EXPECT_THAT(notices_, Not(Contains(Field(&Notice::kind, NoticeKind::route_paused))));
}

TEST_F(TelegramRelay, TT_14_a_revoked_token_uses_no_attempt_and_a_new_one_sends_everything) {
  route_.retry_delays = {};
  options_.token = "123456:revoked";
  add("1", {"a", "b"});
  run_through_all_retries();
  EXPECT_THAT(notices_,
              Contains(AllOf(Field(&Notice::kind, NoticeKind::route_paused),
                             Field(&Notice::code, "bot_refused"),
                             Field(&Notice::detail, HasSubstr("Check the bot's token")))));

  options_.token = BotApi::token;
  restart();
  run();
  EXPECT_THAT(api_.texts("1"), ElementsAre("a", "b"));
}

TEST_F(TelegramRelay, TT_15_the_page_of_a_gateway_is_unknown_and_is_not_quoted) {
  api_.refuse_always("1", answer(504, "<html>Gateway Timeout</html>"));
  add("1", {"a"});
  run_through_all_retries();
  EXPECT_THAT(dead(), ElementsAre("bad_answer?"));
  EXPECT_THAT(notices_,
              Each(Field(&Notice::detail, Not(::testing::ContainsRegex("html|json|parse")))));
}

TEST_F(TelegramRelay, An_outage_of_the_gateway_uses_no_attempt) {
  route_.retry_delays = {};
  int chat = 0;
  for (const auto& reply :
       {BotApi::error(502, "Bad Gateway"), answer(502, "<html>"), answer(503, "")}) {
    const auto first = std::to_string(++chat);
    const auto second = std::to_string(++chat);
    api_.set_outage(reply);
    add(first, {"a", "b"});
    add(second, {"c"});
    run_through_all_retries();

    api_.set_outage(std::nullopt);
    run_through_all_retries();

    EXPECT_THAT(api_.texts(first), ElementsAre("a", "b"));
    EXPECT_THAT(api_.texts(second), ElementsAre("c"));
  }
  EXPECT_THAT(dead(), IsEmpty());
}

TEST_F(TelegramRelay, The_one_repetition_after_a_server_error_waits_for_the_end_of_the_outage) {
  for (const int status : {500, 504}) {
    const auto chat = std::to_string(status);
    api_.set_outage(BotApi::error(status, "Down"));
    add(chat, {"a", "b"});
    run_through_all_retries();

    api_.set_outage(std::nullopt);
    run_through_all_retries();

    EXPECT_THAT(api_.texts(chat), ElementsAre("a", "b"));
  }
  EXPECT_THAT(dead(), IsEmpty());
}

TEST_F(TelegramRelay, A_success_that_is_too_long_to_read_is_not_sent_again) {
  const std::string caption(200'000, 'x');
  api_.deliver_next("1", answer(200, R"({"ok":true,"result":{"caption":")" + caption + "\"}}"));
  api_.refuse_always("2", answer(200, "<html>" + caption));
  add("1", {"a"});
  add("2", {"b"});
  run_through_all_retries();
  EXPECT_THAT(api_.texts("1"), ElementsAre("a"));
  EXPECT_THAT(dead(), ElementsAre("bad_answer?"));
}

// Each relay has an outbox of its own, which stands for its share of the partitions: all three send
// all the time, and have nothing in common but the bot's records.
TEST_F(TelegramRelay, TT_17_three_relays_send_10000_messages_to_500_chats_within_all_limits) {
  options_.pace = {};
  options_.pace.patience = 0s;  // nobody moves the clock within a pass
  api_.enforce_limits();
  const std::array outboxes{make_outbox(), make_outbox(), make_outbox()};
  const std::array relays{make_relay(outboxes[0]), make_relay(outboxes[1]),
                          make_relay(outboxes[2])};
  constexpr std::size_t messages = 10'000;
  constexpr std::size_t backlog = 60;
  std::size_t written = 0;
  std::size_t sent = 0;

  // At 25 a second they take 400 s.
  for (milliseconds time{0}; sent < messages && time < 800s; time += 40ms) {
    for (; written < std::min(messages, sent + backlog); ++written) {
      const auto chat = written / 4 % 500 + 1;  // four in a row are more than a burst
      const auto id = std::string(chat % 50 == 0 ? "-" : "").append(std::to_string(chat));
      const auto event = telegram_event({id, "hello"}).value();
      value_of(make_memory_store(outboxes.at(chat % 3))->add({&event, 1}, soon()));
    }
    for (const auto& relay : relays)
      sent += value_of(relay->run_once()).sent.size();
    clock_.advance(40ms);
  }

  EXPECT_EQ(api_.delivered().size(), messages);
  EXPECT_EQ(api_.requests(), messages) << "none was answered 429";
}

TEST_F(TelegramRelay, TT_17_a_busy_chat_and_a_busy_group_stay_within_their_own_limits) {
  options_.pace = {};
  options_.pace.patience = 0s;  // nobody moves the clock within a pass
  api_.enforce_limits();
  for (int chat = 2; chat < 102; ++chat)
    add(std::to_string(chat), {"hello"});
  add("1", std::vector<std::string>(25, "busy"));
  add("-1", std::vector<std::string>(25, "group"));

  for (milliseconds time{0}, step{20}; time < 300s; time += step) {
    if (time == 8s) step = 500ms;
    run(step);
  }

  EXPECT_EQ(api_.delivered().size(), 150U);
  EXPECT_EQ(api_.requests(), 150U) << "none was answered 429";
}

TEST_F(TelegramRelay, TT_18_a_chat_has_one_request_at_a_time_even_on_an_unordered_route) {
  route_.order = Order::none;
  add("1", {"a", "b", "c", "d"});
  run();
  EXPECT_THAT(api_.texts("1"), ElementsAre("a", "b", "c", "d"));
  EXPECT_EQ(api_.endpoint().connections(), 1);
}

TEST_F(TelegramRelay, TT_18_a_chat_keeps_its_order_after_an_unknown_outcome) {
  api_.refuse_next("1", Reply::cutting());
  add("1", {"a", "b"});
  run_through_all_retries();
  EXPECT_THAT(api_.texts("1"), ElementsAre("a", "b"));
  EXPECT_THAT(notices_, Contains(Field(&Notice::code, "maybe_duplicate")).Times(1));
}

TEST_F(TelegramRelay, TT_19_new_fields_and_codes_are_tolerated_and_the_body_outranks_the_status) {
  api_.refuse_next("1", BotApi::error(418, "New", R"({"new":[1]})"));
  api_.refuse_next("1", answer(200, BotApi::flood(1).body));
  api_.deliver_next("1", answer(500, R"({"new":{},"ok":true,"result":true})"));
  add("1", {"a"});
  run_through_all_retries();
  EXPECT_THAT(api_.texts("1"), ElementsAre("a"));
  EXPECT_THAT(dead(), IsEmpty());
}

TEST_F(TelegramRelay, TT_20_a_chat_comes_back_by_revive_and_never_by_time) {
  api_.refuse_always("1", BotApi::blocked());
  add("1", {"a"});
  run();
  api_.heal("1");
  restart();
  add("1", {"b"});
  run(24h * 365);

  EXPECT_TRUE(value_of(targets()->revive("telegram:123456", "1", {"bot", "/start"}, {}, soon())));
  add("1", {"c"});
  run();
  EXPECT_THAT(api_.texts("1"), ElementsAre("c"));
}

TEST_F(TelegramRelay, Only_a_message_that_Telegram_has_refused_is_dropped) {
  options_.drop_if_blocked = true;
  route_.order = Order::none;  // The messages then wait in the publisher behind the refused one.
  api_.refuse_always("1", BotApi::blocked());
  add("1", {"a", "b"});
  run();
  EXPECT_EQ(api_.requests(), 2U);
  EXPECT_THAT(value_of(targets()->list(9, {}, soon())),
              ElementsAre(Field(&TargetRecord::reason, "blocked")));

  api_.heal("1");
  api_.refuse_next("1", BotApi::blocked());
  restart();
  add("1", {"c", "d", "e"});
  run();
  EXPECT_THAT(api_.texts("1"), ElementsAre("d", "e"));
  EXPECT_THAT(dead(), IsEmpty());
  EXPECT_THAT(value_of(targets()->list(9, {}, soon())), IsEmpty());
}

TEST_F(TelegramRelay, A_header_chooses_the_method) {
  NewEvent event;
  event.type = "telegram.photo";
  event.payload = R"({"chat_id":1,"photo":"https://shop.example/parcel.jpg"})";
  event.headers = {{"telegram-method", "sendPhoto"}};
  add(event);
  run();
  EXPECT_THAT(api_.texts("1"), ElementsAre("https://shop.example/parcel.jpg"));
}

}  // namespace
}  // namespace postrider::testing
