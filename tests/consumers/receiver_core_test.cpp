#include "core/receiver_core.hpp"

#include <map>

#include <gmock/gmock.h>

#include "consumers/scripted_broker.hpp"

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
      numbers_[name] = work->number;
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
};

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
