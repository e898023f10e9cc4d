#include "core/receiver/receiver_core.hpp"

#include <map>

#include <gmock/gmock.h>

#include "features/inbox/scripted_broker.hpp"

namespace postrider::core {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

TEST(Arrival, A_key_that_names_a_tenant_gives_no_order_and_keeps_the_receipt) {
  const ReceiverOptions options;
  IncomingMessage ordered;
  ordered.position = "1";
  ordered.key = "tenant-7";
  auto fair = ordered;
  fair.properties["tenant"] = fair.key;

  const auto in_group = identify(ordered, decode_message(ordered), options);
  const auto of_tenant = identify(fair, decode_message(fair), options);

  EXPECT_EQ(in_group.place.ordering_key, "key/tenant-7");
  EXPECT_EQ(of_tenant.place.ordering_key, "");
  EXPECT_EQ(of_tenant.identity.content_hash, in_group.identity.content_hash);
}

TEST(Arrival, The_content_type_of_a_CloudEvents_attribute_is_read_and_keeps_the_receipt) {
  IncomingMessage message;
  message.headers = {{"ce-id", "e-1"}};
  message.body = "text";
  const auto arrival_with = [&](const char* header) {
    auto typed = message;
    typed.headers[header] = "text/plain";
    return identify(typed, decode_message(typed), {});
  };
  const auto untyped = identify(message, decode_message(message), {}).identity.content_hash;

  for (const auto* header : {"ce-datacontenttype", "Ce-Datacontenttype"}) {
    EXPECT_EQ(arrival_with(header).event->content_type, "text/plain");
    EXPECT_EQ(arrival_with(header).identity.content_hash, untyped);
  }
  const auto typed = arrival_with("content-type").identity.content_hash;
  EXPECT_NE(typed, untyped);
  message.headers["ce-datacontenttype"] = "text/html";
  EXPECT_EQ(arrival_with("content-type").identity.content_hash, typed);
}

class ReceiverCoreTest : public ::testing::Test {
 protected:
  ReceiverCoreTest() {
    options_.poll_interval = std::chrono::hours(1);
    EXPECT_FALSE(core_.room().any()) << "the database has not answered yet";
    EXPECT_THAT(start_all(), ElementsAre("scan"));
    finish("scan");
  }

  MessageTag deliver(const std::string& name, bool last_delivery = false) {
    auto message = testing::message_named(name);
    message.tag = {1, ++tags_};
    message.last_delivery = last_delivery;
    core_.deliver(identify(message, decode_message(message), options_));
    return message.tag;
  }
  std::vector<std::string> start_all() {
    std::vector<std::string> names;
    while (const auto work = core_.start(now_)) {
      auto& name = names.emplace_back("scan");
      if (const auto* due = std::get_if<DueMessage>(&work->subject)) name = std::to_string(due->id);
      if (const auto* one = std::get_if<Work::Delivered>(&work->subject)) name = (*one)->event->id;
      if (const auto* lookup = std::get_if<Lookup>(&work->subject)) {
        name = "lookup";
        looked_up_.clear();
        for (const auto& each : lookup->messages)
          looked_up_.push_back(each->message.tag);
      }
      numbers_[name] = work->number;
      if (work->is_clear) name += " clear";
    }
    return names;
  }
  void finish(const std::string& name, const std::vector<DueMessage>& due = {}) {
    core_.finish(numbers_.at(name), due, now_);
  }

  ReceiverOptions options_;
  std::unique_ptr<Random> random_ = seeded_random(1);
  ReceiverCore core_{options_, *random_};
  Instant now_;
  std::uint64_t tags_ = 0;
  std::map<std::string, std::uint64_t> numbers_;
  std::vector<MessageTag> looked_up_;
};

class ReadAheadTest : public ReceiverCoreTest {
 protected:
  ReadAheadTest() {
    now_ += options_.poll_interval;
    EXPECT_THAT(start_all(), ElementsAre("scan"));
    core_.finish(numbers_.at("scan"), {}, now_, {.reads_ahead = true});
  }

  void find_nothing() { core_.finish(numbers_.at("lookup"), {}, now_, {}, {.clear = looked_up_}); }
  void look_up() {
    EXPECT_THAT(start_all(), ElementsAre("lookup"));
    find_nothing();
  }
  void process(const std::string& name) {
    core_.finish(numbers_.at(name), {}, now_, {}, {.processed = true});
  }
};

TEST_F(ReadAheadTest, One_lookup_serves_a_batch_and_what_it_finds_gets_all_checks) {
  const std::vector clear{deliver("A1"), deliver("A2")};
  deliver("B1");
  EXPECT_THAT(start_all(), ElementsAre("lookup"));
  core_.finish(numbers_.at("lookup"), {}, now_, {}, {.clear = clear});

  EXPECT_THAT(start_all(), ElementsAre("A1 clear", "B1"));
  process("A1");
  EXPECT_THAT(start_all(), ElementsAre("A2 clear"));
}

TEST_F(ReadAheadTest, A_message_that_was_not_processed_or_has_a_copy_ends_the_shortcut) {
  for (const auto* name : {"A1", "A2", "B1", "B1", "C1", "C2"})
    deliver(name);
  look_up();
  start_all();

  finish("A1");
  process("B1");
  process("C1");

  EXPECT_THAT(start_all(), ElementsAre("A2", "B1", "C2 clear"));
}

TEST_F(ReadAheadTest, A_message_that_is_stored_during_the_lookup_is_not_overtaken) {
  deliver("A1");
  look_up();
  start_all();
  deliver("B1");
  deliver("A2");
  EXPECT_THAT(start_all(), ElementsAre("lookup"));

  finish("A1");
  find_nothing();

  EXPECT_THAT(start_all(), ElementsAre("B1 clear", "A2"));
}

TEST_F(ReadAheadTest, A_revocation_drops_what_was_read_and_what_is_being_read) {
  deliver("A1");
  deliver("A2");
  const std::vector revoked{deliver("A3")};
  look_up();
  start_all();
  deliver("B1");
  EXPECT_THAT(start_all(), ElementsAre("lookup"));

  core_.revoke(revoked);
  find_nothing();

  EXPECT_THAT(start_all(), ElementsAre("B1"));
  process("A1");
  EXPECT_THAT(start_all(), ElementsAre("lookup"));
}

TEST_F(ReadAheadTest, An_old_answer_is_read_again_and_a_slow_database_still_makes_progress) {
  deliver("A1");
  deliver("B1");
  EXPECT_THAT(start_all(), ElementsAre("lookup"));

  now_ += ReadAhead::max_age;
  find_nothing();

  EXPECT_THAT(start_all(), ElementsAre("A1", "lookup"));
  find_nothing();
  EXPECT_THAT(start_all(), ElementsAre("B1 clear"));
}

TEST_F(ReadAheadTest, After_a_failed_lookup_the_message_is_the_probe) {
  deliver("A1");
  deliver("B1");
  start_all();

  EXPECT_TRUE(core_.fail(numbers_.at("lookup"), now_));
  now_ = core_.database().retry_at();

  EXPECT_THAT(start_all(), ElementsAre("A1"));
}

TEST_F(ReceiverCoreTest, Acknowledgements_gather_for_a_batch_and_a_short_time) {
  for (int number = 1; number <= 40; ++number)
    deliver("A" + std::to_string(number));
  start_all();
  for (int number = 1; number <= 33; ++number) {
    finish("A" + std::to_string(number));
    start_all();
    EXPECT_EQ(core_.gathers_acknowledgements(now_), number != 32) << number;
    if (number == 32) {
      EXPECT_EQ(core_.take_acknowledgements().size(), 32U);
    }
  }

  EXPECT_EQ(core_.next_look(now_), now_ + milliseconds(100));
  EXPECT_FALSE(core_.gathers_acknowledgements(core_.next_look(now_)));
  core_.begin_handover();
  EXPECT_FALSE(core_.gathers_acknowledgements(now_));
}

TEST_F(ReceiverCoreTest, Acknowledgements_do_not_gather_while_a_handler_could_run_out_of_work) {
  deliver("A1");
  deliver("A2");
  start_all();
  finish("A1");
  start_all();
  EXPECT_FALSE(core_.gathers_acknowledgements(now_));

  deliver("A3");
  EXPECT_TRUE(core_.gathers_acknowledgements(now_));
  options_.concurrency = 2;
  deliver("A4");
  deliver("A5");
  EXPECT_FALSE(core_.gathers_acknowledgements(now_));
}

TEST_F(ReceiverCoreTest, An_aggregate_runs_serially_beside_others_and_is_acknowledged_afterwards) {
  const auto first = deliver("A1");
  deliver("A2");
  deliver("B1");
  EXPECT_THAT(start_all(), ElementsAre("A1", "B1"));
  EXPECT_THAT(core_.take_acknowledgements(), IsEmpty());

  finish("A1");

  EXPECT_THAT(core_.take_acknowledgements(), ElementsAre(first));
  EXPECT_THAT(start_all(), ElementsAre("A2"));
}

TEST_F(ReceiverCoreTest, F164_bytes_close_the_window_before_the_count_does) {
  options_.prefetch_bytes = testing::message_named("A1").bytes() + 1;
  deliver("A1");
  EXPECT_EQ(core_.room().bytes, 1U);
  deliver("A2");
  EXPECT_FALSE(core_.room().any());

  start_all();
  finish("A1");

  EXPECT_EQ(core_.room().bytes, 1U);
  EXPECT_EQ(core_.room().messages, options_.prefetch - 1);
}

TEST_F(ReceiverCoreTest, F161_revoked_messages_finish_or_are_dropped_and_are_never_acknowledged) {
  const std::vector revoked{deliver("A1"), deliver("A2")};
  const auto kept = deliver("B1");
  start_all();

  core_.revoke(revoked);
  finish("A1");
  finish("B1");

  EXPECT_THAT(core_.take_acknowledgements(), ElementsAre(kept));
  EXPECT_THAT(start_all(), IsEmpty());
  EXPECT_EQ(core_.room().messages, options_.prefetch);
}

TEST_F(ReceiverCoreTest, F162_a_last_delivery_outlives_its_connection) {
  deliver("A1");
  deliver("B1", /*last_delivery=*/true);
  core_.revoke_all();
  EXPECT_THAT(start_all(), ElementsAre("B1"));
}

TEST_F(ReceiverCoreTest, A_stop_stores_last_deliveries_and_leaves_the_rest_to_the_broker) {
  deliver("A1");
  const auto last = deliver("B1", /*last_delivery=*/true);
  core_.stop();

  const auto work = core_.start_storing(now_);
  ASSERT_TRUE(work);
  EXPECT_FALSE(core_.stopped());
  core_.finish(work.value().number, {}, now_);

  EXPECT_THAT(core_.take_acknowledgements(), ElementsAre(last));
  EXPECT_FALSE(core_.start_storing(now_));
  EXPECT_THAT(start_all(), IsEmpty());
  EXPECT_TRUE(core_.stopped());
}

TEST_F(ReceiverCoreTest, In_an_outage_one_message_probes_after_a_wait_and_the_order_holds) {
  for (const auto* name : {"A1", "A2", "B1"})
    deliver(name);
  start_all();
  EXPECT_TRUE(core_.fail(numbers_.at("B1"), now_));
  EXPECT_FALSE(core_.fail(numbers_.at("A1"), now_));
  EXPECT_THAT(start_all(), IsEmpty());

  now_ = core_.next_look(now_);

  EXPECT_THAT(start_all(), ElementsAre("A1"));
  finish("A1");
  EXPECT_THAT(start_all(), ElementsAre("A2", "B1"));
}

TEST_F(ReceiverCoreTest, A_message_that_may_have_killed_a_process_runs_alone) {
  for (const auto* name : {"A1", "A2", "B1"})
    deliver(name);
  start_all();

  finish("A1", {{7, "order/C", true}});
  EXPECT_THAT(start_all(), IsEmpty());
  finish("B1");
  EXPECT_THAT(start_all(), ElementsAre("7"));
  finish("7");
  EXPECT_THAT(start_all(), ElementsAre("A2"));
}

TEST_F(ReceiverCoreTest, A_handover_waits_for_running_messages_and_starts_no_others) {
  const auto first = deliver("A1");
  deliver("A2");
  start_all();

  core_.begin_handover();
  EXPECT_FALSE(core_.finish_handover());
  finish("A1", {{7, "order/C", false}});

  EXPECT_THAT(start_all(), ElementsAre("7"));
  EXPECT_THAT(core_.take_acknowledgements(), ElementsAre(first));
  EXPECT_TRUE(core_.finish_handover());
  EXPECT_FALSE(core_.finish_handover());
}

TEST_F(ReceiverCoreTest, Storing_goes_on_beside_a_handler_that_runs_alone_and_after_an_outage) {
  deliver("B1");
  start_all();
  finish("B1", {{7, "order/A", true}});
  EXPECT_THAT(start_all(), ElementsAre("7"));
  const auto message = testing::message_named("A2");
  core_.deliver(identify(message, decode_message(message), options_), /*store_only=*/true);

  core_.fail(core_.start_storing(now_).value().number, now_);
  EXPECT_FALSE(core_.start_storing(now_).has_value());
  now_ = core_.next_look(now_);
  core_.finish(core_.start_storing(now_).value().number, {}, now_);

  EXPECT_TRUE(core_.room().any());
  deliver("C1");
  EXPECT_THAT(start_all(), IsEmpty()) << "7 still runs alone";
}

TEST_F(ReceiverCoreTest, Storing_a_message_at_once_keeps_the_order_of_its_aggregate) {
  const auto store_at_once = [&](const std::string& name) {
    const auto message = testing::message_named(name);
    core_.deliver(identify(message, decode_message(message), options_), /*store_only=*/true);
  };
  store_at_once("A1");
  deliver("A2");
  store_at_once("A3");

  const auto first = core_.start_storing(now_).value().number;
  EXPECT_THAT(start_all(), IsEmpty());
  core_.finish(first, {}, now_);

  EXPECT_FALSE(core_.start_storing(now_).has_value());
  EXPECT_THAT(start_all(), ElementsAre("A2"));
}

TEST(DecodeMessage, It_reads_the_ids_of_CloudEvents_and_Debezium_and_orders_by_the_key) {
  for (const auto* header : {"ce_id", "ce-id", "cloudEvents_id", "id"}) {
    IncomingMessage message;
    message.headers[header] = "e-1";
    message.key = "42";
    const auto event = decode_message(message).value();
    EXPECT_EQ(event.id, "e-1");
    EXPECT_EQ(event.aggregate, (Aggregate{"key", "42"}));
  }
}

TEST(DecodeMessage, A_bad_version_or_an_id_that_cannot_be_stored_is_undecodable) {
  EXPECT_FALSE(decode_message(testing::message_named("A1x")).ok());
  for (const auto& id : {std::string(256, 'x'), std::string("\xff")}) {
    ReceivedEvent event;
    event.id = id;
    EXPECT_FALSE(identify({}, event, {}).event.has_value());
  }
}

}  // namespace
}  // namespace postrider::core
