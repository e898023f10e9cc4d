// What only Kafka's consumer has: offsets, rebalances, membership without room.

#include <postrider/consumer/kafka.hpp>
#include <postrider/publisher/kafka.hpp>

#include "conformance/publisher_builders.hpp"
#include "connectors/kafka/broker.hpp"
#include "connectors/kafka/offset_ledger.hpp"

namespace postrider::testing {
namespace {

using kafka::Position;
using ::testing::ElementsAre;
using ::testing::SizeIs;

Deadline patiently() {
  return Deadline::after(milliseconds(kafka_patience_ms));
}

TEST(OffsetLedger, A_partition_resumes_at_its_first_unacknowledged_record) {
  kafka::OffsetLedger ledger;
  const auto first = ledger.deliver({0, 10});
  const auto second = ledger.deliver({0, 12});
  const auto third = ledger.deliver({0, 15});

  EXPECT_EQ(ledger.acknowledge(second), (Position{0, 10}));
  EXPECT_EQ(ledger.acknowledge(first), (Position{0, 15}));
  EXPECT_EQ(ledger.acknowledge(third), (Position{0, 16}));
  EXPECT_EQ(ledger.acknowledge(third), std::nullopt);
}

TEST(OffsetLedger, A_revoked_delivery_does_not_acknowledge_its_redelivery) {
  kafka::OffsetLedger ledger;
  const auto revoked = ledger.deliver({0, 10});
  const auto kept = ledger.deliver({1, 3});
  EXPECT_THAT(ledger.revoke(0), ElementsAre(revoked));
  (void)ledger.deliver({0, 10});

  EXPECT_EQ(ledger.acknowledge(revoked), std::nullopt);
  EXPECT_EQ(ledger.acknowledge(kept), (Position{1, 4}));
}

/// An open consumer, and what it holds.
struct Member {
  explicit Member(const KafkaConsumerOptions& options) : consumer(make_kafka_consumer(options)) {
    const auto opened = consumer->open(100, patiently());
    EXPECT_TRUE(opened.ok()) << describe(opened.error());
  }

  void poll(Room room = {100, 1U << 20U}) {
    const auto batch = consumer->poll(room, Deadline::after(milliseconds(20)));
    // librdkafka can report a lone broker as down while the group's coordinator is being found.
    if (!batch && held.empty() && batch.error().disposition == Disposition::retry) {
      ASSERT_TRUE(consumer->open(100, patiently()).ok());
      return;
    }
    ASSERT_TRUE(batch.ok()) << describe(batch.error());
    revoked.insert(revoked.end(), batch->revoked.begin(), batch->revoked.end());
    held.insert(held.end(), batch->messages.begin(), batch->messages.end());
  }
  void await(std::size_t count) {
    for (const auto deadline = patiently(); held.size() < count && !deadline.passed();)
      ASSERT_NO_FATAL_FAILURE(poll());
    ASSERT_THAT(held, SizeIs(count));
  }
  void acknowledge(std::string_view body) {
    for (const auto& message : held) {
      if (message.body != body) continue;
      EXPECT_TRUE(consumer->acknowledge({&message.tag, 1}, patiently()).ok());
    }
  }
  [[nodiscard]] std::string bodies() const {
    std::string all;
    for (const auto& message : held)
      all += message.body;
    return all;
  }

  std::unique_ptr<Consumer> consumer;
  std::vector<IncomingMessage> held;
  std::vector<MessageTag> revoked;
};

class KafkaConsuming : public ::testing::Test {
 protected:
  void SetUp() override {
    broker_ = need_kafka();
    if (!broker_) return;
    options_.cluster.url = broker_->url();
    options_.cluster.connect_timeout = options_.session_timeout = milliseconds(kafka_patience_ms);
    options_.cluster.properties = {"heartbeat.interval.ms: 100", "fetch.wait.max.ms: 50"};
    options_.topic = options_.group = fresh_topic_name();
  }

  /// A topic with the records "a", "b" and "c" in each of its one or two partitions.
  void fill(int partitions) {
    broker_->create_topic(options_.topic, partitions);
    KafkaOptions destination;
    destination.cluster = options_.cluster;
    destination.topic = options_.topic;
    destination.format.kind = MessageFormat::debezium;
    std::vector<EventPtr> events;
    for (int partition = 0; partition < partitions; ++partition) {
      for (const auto* const body : {"a", "b", "c"}) {
        auto event = *sendable(body);
        event.aggregate->id = partition == 0 ? "21" : "abc";  // an even hash and an odd one
        events.push_back(std::make_shared<const Event>(event));
      }
    }
    expect_all_confirmed(Sender(*make_kafka_publisher(destination)).send(events), events.size());
  }

  void rebalance_in_the_middle_of_a_batch(const std::string& strategy, std::size_t revocations) {
    options_.cluster.properties.push_back("partition.assignment.strategy: " + strategy);
    fill(2);
    Member first(options_);
    first.await(6);
    first.acknowledge("a");
    first.acknowledge("c");

    Member second(options_);
    for (const auto deadline = patiently(); !second.bodies().ends_with('c');) {
      ASSERT_FALSE(deadline.passed() || HasFailure());
      first.poll(Room{});
      second.poll();
    }

    EXPECT_THAT(first.held, SizeIs(6)) << "it had no room";
    EXPECT_THAT(first.revoked, SizeIs(revocations));
    EXPECT_EQ(second.bodies(), "bc");
  }

  std::shared_ptr<KafkaBroker> broker_;
  KafkaConsumerOptions options_;
};

TEST_F(KafkaConsuming, F161_A_rebalance_hands_over_at_the_first_unacknowledged_record) {
  rebalance_in_the_middle_of_a_batch("range", 2);
}

TEST_F(KafkaConsuming, F161_A_cooperative_rebalance_revokes_only_what_moves) {
  rebalance_in_the_middle_of_a_batch("cooperative-sticky", 1);
}

TEST_F(KafkaConsuming, F161_No_offset_is_committed_before_its_acknowledgement) {
  options_.cluster = broker_->secured();
  fill(1);
  Member first(options_);
  first.await(3);
  first.acknowledge("a");
  first.acknowledge("c");

  first.consumer->close(patiently());

  Member second(options_);
  second.await(2);
  EXPECT_EQ(second.bodies(), "bc");
  EXPECT_EQ(second.held.at(0).key, "21");
  EXPECT_TRUE(second.held.at(0).redelivered);
  EXPECT_FALSE(second.held.at(1).redelivered);
}

TEST_F(KafkaConsuming, An_outage_is_an_error_that_may_be_retried) {
  fill(1);
  Member member(options_);
  member.await(3);

  broker_->set_down(true);

  const auto batch = member.consumer->poll({1, 1}, patiently());
  ASSERT_FALSE(batch.ok());
  EXPECT_EQ(batch.error().code, ErrorCode::unavailable);
  EXPECT_EQ(batch.error().disposition, Disposition::retry);
}

TEST_F(KafkaConsuming, F71_Closing_does_not_wait_for_a_black_hole) {
  fill(1);
  Member member(options_);
  member.await(3);
  broker_->proxy().tell("both black-hole");
  member.acknowledge("a");
  const auto before_any_timeout = Deadline::after(std::chrono::seconds(40));

  member.consumer->close(Deadline::after(milliseconds(200)));

  EXPECT_FALSE(before_any_timeout.passed());
}

TEST_F(KafkaConsuming, A_missing_topic_and_a_wrong_password_need_a_person) {
  const auto missing = make_kafka_consumer(options_)->open(1, patiently());
  options_.cluster = broker_->secured();
  options_.cluster.password = "barley";
  const auto denied = make_kafka_consumer(options_)->open(1, patiently());

  EXPECT_EQ(missing.error().code, ErrorCode::not_found);
  EXPECT_EQ(missing.error().disposition, Disposition::stop);
  EXPECT_EQ(denied.error().code, ErrorCode::auth_failed);
  EXPECT_EQ(denied.error().disposition, Disposition::stop);
}

}  // namespace
}  // namespace postrider::testing
