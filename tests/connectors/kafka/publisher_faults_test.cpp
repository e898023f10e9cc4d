// The Kafka publisher under faults: error codes from the mock cluster, the rest on a real broker.

#include <set>

#include <postrider/publisher/kafka.hpp>

#include "base/base64.hpp"
#include "conformance/publisher_builders.hpp"
#include "connectors/kafka/broker.hpp"
#include "support/servers/http_endpoint.hpp"
#include "support/servers/tls_listener.hpp"

namespace postrider::testing {
namespace {

using ::testing::AnyOf;
using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;

constexpr milliseconds patience{kafka_patience_ms};

/// "refused unknown_topic"
std::string told(const Outcome& outcome) {
  return std::string(to_string(outcome.kind)) + (outcome.code.empty() ? "" : " " + outcome.code);
}

EventPtr event_of(std::optional<Aggregate> aggregate) {
  auto event = *sendable();
  event.aggregate = std::move(aggregate);
  return std::make_shared<const Event>(std::move(event));
}

class KafkaPublishing : public ::testing::Test {
 protected:
  void use(TestCluster& cluster) {
    cluster_ = &cluster;
    options_.cluster.url = cluster.url();
    options_.cluster.connect_timeout = patience;
    options_.topic = topic_;
  }
  void TearDown() override { publisher_.reset(); }

  /// A new publisher with the options as they are now.
  void open() {
    publisher_ = make_kafka_publisher(options_);
    sender_.emplace(*publisher_);
    sender_->set_timeout(patience);
  }
  /// A topic of one partition, and a producer that has written its first record to it.
  void warm_up() {
    cluster_->create_topic(topic_, 1);
    open();
    EXPECT_EQ(told(send(first_)), "confirmed");
  }

  Outcome send(const EventPtr& event = sendable()) { return sender_->try_send({event}).at(0); }
  Outcome send_briefly(const EventPtr& event = sendable()) {
    sender_->set_timeout(milliseconds(300));
    auto outcome = send(event);
    sender_->set_timeout(patience);
    return outcome;
  }
  /// As the relay would.
  void send_until_confirmed(const EventPtr& event) {
    const auto deadline = Deadline::after(patience);
    while (send(event).kind != OutcomeKind::confirmed) {
      ASSERT_FALSE(deadline.passed());
      sender_->poll(Deadline::after(milliseconds(50)));
    }
  }
  void await_records(std::int64_t count) {
    const auto deadline = Deadline::after(patience);
    while (cluster_->end_offset(topic_) < count)
      ASSERT_FALSE(deadline.passed());
  }
  std::vector<std::string> outcomes_of(const std::vector<AttemptId>& attempts) {
    sender_->await_all();
    std::vector<std::string> outcomes;
    for (const auto attempt : attempts)
      outcomes.push_back(told(sender_->outcome_of(attempt)));
    return outcomes;
  }
  std::vector<std::string> arrived() { return ids_of(cluster_->received(topic_)); }
  std::vector<std::string> first_arrivals() {
    auto ids = arrived();
    std::set<std::string> seen;
    std::erase_if(ids, [&](const auto& id) { return !seen.insert(id).second; });
    return ids;
  }

  const std::string topic_ = fresh_topic_name();
  const EventPtr first_ = sendable();
  const EventPtr event_ = sendable();
  TestCluster* cluster_ = nullptr;
  KafkaOptions options_;
  std::unique_ptr<Publisher> publisher_;
  std::optional<Sender> sender_;
};

class KafkaMockFaults : public KafkaPublishing {
 protected:
  void SetUp() override { use(mock_); }
  void lead(int partition, int broker) {
    rd_kafka_mock_partition_set_leader(mock_.native(), topic_.c_str(), partition, broker);
  }
  MockCluster mock_;
};

class KafkaBrokerFaults : public KafkaPublishing {
 protected:
  void SetUp() override {
    broker_ = need_kafka();
    if (broker_) use(*broker_);
  }
  std::shared_ptr<KafkaBroker> broker_;
};

TEST_F(KafkaMockFaults, F65_A_cluster_that_is_down_at_the_start_uses_no_attempt) {
  mock_.create_topic(topic_, 1);
  mock_.set_down(true);
  open();
  EXPECT_EQ(told(send(event_)), "unavailable unavailable");

  mock_.set_down(false);

  EXPECT_EQ(told(send(event_)), "confirmed");
  EXPECT_EQ(arrived(), ids_of({event_}));
}

TEST_F(KafkaMockFaults, The_loss_of_one_broker_is_no_outage) {
  mock_.create_topic(topic_, 1);
  lead(0, 1);
  open();
  EXPECT_EQ(told(send(first_)), "confirmed");

  lead(0, 2);
  rd_kafka_mock_broker_set_down(mock_.native(), 1);

  EXPECT_EQ(told(send(event_)), "confirmed");
}

TEST_F(KafkaMockFaults, The_first_broker_of_the_URL_may_be_down_at_the_start) {
  rd_kafka_mock_broker_set_down(mock_.native(), 1);

  // The client's first connection races with its reading of the URL, so one attempt proves little.
  for (int attempt = 0; attempt < 50; ++attempt) {
    open();
    const auto checked = publisher_->check_destination(nullptr, Deadline::after(patience));
    ASSERT_FALSE(checked);
    ASSERT_EQ(checked.error().code, ErrorCode::not_found) << checked.error().message;
  }
}

TEST_F(KafkaMockFaults, F86_Leader_changes_and_missing_replicas_are_waited_out) {
  warm_up();
  mock_.fail_produce({RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION,
                      RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS,
                      RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS_AFTER_APPEND});

  EXPECT_EQ(told(send(event_)), "confirmed");
  EXPECT_EQ(arrived(), ids_of({first_, event_}));
}

TEST_F(KafkaMockFaults, F86_Too_few_replicas_after_the_append_is_unknown_and_before_it_an_outage) {
  options_.cluster.properties = {"retries: 1"};
  warm_up();

  mock_.fail_produce({2, RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS});
  EXPECT_EQ(told(send()), "unavailable unavailable");
  mock_.fail_produce({2, RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS_AFTER_APPEND});
  EXPECT_EQ(told(send()), "unknown unavailable");
}

TEST_F(KafkaMockFaults, F86_A_forbidden_topic_is_an_outage_until_it_is_granted) {
  warm_up();
  mock_.fail_produce({RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED});

  EXPECT_EQ(told(send(event_)), "unavailable permission_denied");

  send_until_confirmed(event_);
  EXPECT_EQ(arrived(), ids_of({first_, event_}));
}

TEST_F(KafkaMockFaults, F86_A_partition_without_a_leader_holds_up_no_other) {
  options_.format.kind = MessageFormat::debezium;
  mock_.create_topic(topic_, 2);
  lead(0, -1);
  open();
  const auto stuck = sender_->submit({event_of({{"order", "21"}})});
  const auto free = sender_->submit({event_of({{"order", "abc"}})});

  EXPECT_EQ(sender_->poll(Deadline::after(patience)), 1U);
  EXPECT_EQ(told(sender_->outcome_of(free.at(0))), "confirmed");

  lead(0, 1);
  EXPECT_THAT(outcomes_of(stuck), ElementsAre("confirmed"));
}

TEST_F(KafkaMockFaults, F87_After_a_fatal_error_all_is_unknown_and_a_new_producer_keeps_the_order) {
  warm_up();
  const auto next = sendable();
  mock_.fail_produce({RD_KAFKA_RESP_ERR_OUT_OF_ORDER_SEQUENCE_NUMBER});

  const auto outcome = send(event_);

  EXPECT_EQ(told(outcome), "unknown connection_lost");
  EXPECT_THAT(outcome.detail, HasSubstr("OUT_OF_ORDER_SEQUENCE_NUMBER"));
  expect_all_confirmed(sender_->send({event_, next}), 2);
  EXPECT_EQ(arrived(), ids_of({first_, event_, next}));
}

TEST_F(KafkaMockFaults, F90_Keys_land_where_the_Java_client_puts_them) {
  // What org.apache.kafka.common.utils.Utils.murmur2 returns for these keys.
  const std::map<std::string, int> hashes{
      {"21", -973932308}, {"foobar", -790332482}, {"abc", 479470107}};
  constexpr int partitions = 13;
  options_.format.kind = MessageFormat::debezium;
  mock_.create_topic(topic_, partitions);
  open();

  for (const auto& [key, hash] : hashes) {
    EXPECT_EQ(told(send(event_of({{"order", key}}))), "confirmed");
    const auto records = mock_.records(topic_, (hash & 0x7fffffff) % partitions);
    ASSERT_THAT(records, Not(IsEmpty())) << key;
    EXPECT_EQ(records.back().key, key);
  }
}

TEST_F(KafkaMockFaults, An_event_that_names_no_valid_topic_is_rejected_alone) {
  options_.topic = "{aggregate_type}";
  mock_.create_topic(topic_, 1);
  open();

  const auto attempts = sender_->submit(
      {event_of({{"no topic", "1"}}), event_of(std::nullopt), event_of({{topic_, "1"}})});

  EXPECT_THAT(outcomes_of(attempts),
              ElementsAre("rejected invalid_argument", "rejected invalid_argument", "confirmed"));
}

TEST_F(KafkaMockFaults, CloudEvents_arrive_in_both_modes) {
  options_.format = {MessageFormat::cloudevents, "/shop"};
  warm_up();
  options_.format.kind = MessageFormat::cloudevents_structured;
  open();
  EXPECT_EQ(told(send()), "confirmed");

  const auto records = mock_.records(topic_);

  ASSERT_THAT(records, SizeIs(2));
  EXPECT_EQ(records[0].key, "order/1");
  EXPECT_EQ(records[0].headers.at("ce_source"), "/shop");
  EXPECT_EQ(records[0].value, "{}");
  EXPECT_EQ(records[1].headers.at("content-type"), "application/cloudevents+json");
  EXPECT_THAT(records[1].value.value(), HasSubstr(R"("data":{})"));
}

TEST_F(KafkaMockFaults, F74_A_certificate_that_proves_nothing_is_refused) {
  const TemporaryFolder folder("tls");
  TestAuthority ours(folder.path(), "ours");
  TestAuthority other(folder.path(), "other");
  options_.cluster.ca_file = ours.ca_file();

  for (const auto& files : {ours.issue("wrong-host", {{"elsewhere.test"}, {}}),
                            ours.issue("expired", {{"localhost"}, {}, -7200, -3600}),
                            other.issue("unknown-authority", {{"localhost"}, {}})}) {
    const TlsListener listener(files);
    options_.cluster.url = "kafkas://localhost:" + std::to_string(listener.port());
    open();
    EXPECT_THAT(send().detail, HasSubstr("TLS handshake")) << files.certificate_file;
    EXPECT_EQ(listener.handshakes(), 0);
  }
}

TEST_F(KafkaBrokerFaults, F67_A_cut_between_send_and_acknowledgement_is_unknown) {
  warm_up();
  broker_->proxy().tell("down drop");
  const auto attempts = sender_->submit({event_});
  await_records(2);

  broker_->set_down(true);

  EXPECT_THAT(outcomes_of(attempts), ElementsAre("unknown connection_lost"));
  broker_->proxy().tell("down pass");
  broker_->set_down(false);
  EXPECT_EQ(told(send(event_)), "confirmed");
  EXPECT_EQ(arrived(), ids_of({first_, event_, event_}));
}

TEST_F(KafkaBrokerFaults, F68_F88_A_record_that_timed_out_but_was_written_is_only_a_duplicate) {
  warm_up();
  const auto next = sendable();
  broker_->set_frozen(true);
  sender_->set_timeout(milliseconds(300));
  const auto attempts = sender_->submit({event_});
  await_records(2);  // Nothing times out until the publisher is polled.
  EXPECT_THAT(outcomes_of(attempts), ElementsAre("unknown timeout"));

  broker_->set_frozen(false);
  sender_->set_timeout(patience);

  expect_all_confirmed(sender_->send({event_, next}), 2);
  EXPECT_EQ(arrived(), ids_of({first_, event_, event_, next}));
}

TEST_F(KafkaBrokerFaults, F69_A_repeated_acknowledgement_confirms_no_later_record) {
  warm_up();
  broker_->proxy().tell("down twice");
  auto events = sendables(20);
  for (const auto& event : events)
    send_until_confirmed(event);

  EXPECT_NE(told(send(sendable(std::string(9U << 20U, 'x')))), "confirmed") << "over the limit";

  events.insert(events.begin(), first_);
  EXPECT_EQ(first_arrivals(), ids_of(events));
}

TEST_F(KafkaBrokerFaults, F70_A_request_that_is_cut_in_the_middle_writes_nothing) {
  warm_up();
  broker_->proxy().tell("up cut-after 2000");
  broker_->proxy().tell("refuse");

  EXPECT_EQ(told(send(sendable(std::string(100'000, 'x')))), "unknown connection_lost");

  EXPECT_EQ(arrived(), ids_of({first_}));
}

TEST_F(KafkaBrokerFaults, F71_A_black_hole_ends_in_timeouts) {
  warm_up();
  broker_->proxy().tell("both black-hole");
  EXPECT_EQ(told(send_briefly()), "unknown timeout");

  const std::vector<Message> probe{{AttemptId(1000), event_, DispatchId(), patience}};
  const auto submitted = publisher_->submit(probe, Deadline::after(milliseconds(300)));

  ASSERT_FALSE(submitted.ok()) << "the silent connection was used again";
  EXPECT_EQ(told(outcome_of(submitted.error())), "unavailable timeout");
}

TEST_F(KafkaBrokerFaults, F74_TLS_does_not_fall_back_to_plain_text) {
  broker_->create_topic(topic_, 1);
  options_.cluster.url = "kafkas://" + broker_->servers();
  open();

  EXPECT_EQ(send().kind, OutcomeKind::unavailable);
  EXPECT_THAT(arrived(), IsEmpty());
}

TEST_F(KafkaBrokerFaults, Each_SASL_mechanism_logs_in_over_mutual_TLS) {
  options_.cluster = broker_->secured();
  warm_up();
  options_.cluster.sasl_mechanism = "PLAIN";
  open();

  EXPECT_EQ(told(send()), "confirmed");
}

TEST_F(KafkaBrokerFaults, OAUTHBEARER_logs_in_with_a_token_and_refreshes_it) {
  // An unsigned JWT, which this broker accepts: {"alg":"none"}.{"sub":"relay","exp":4102444800}.
  auto token = Reply::of(200, "Content-Type", "application/json");
  token.body =
      R"({"access_token":"eyJhbGciOiJub25lIn0.eyJzdWIiOiJyZWxheSIsImV4cCI6NDEwMjQ0NDgwMH0.",)"
      R"("expires_in":5})";
  HttpEndpoint provider({token});
  options_.cluster = broker_->secured();
  options_.cluster.sasl_mechanism = "OAUTHBEARER";
  options_.cluster.oauth_token_url = provider.url("/token");
  options_.cluster.oauth_scope = "kafka";
  options_.cluster.properties = {"sasl.oauthbearer.extensions: pool=7"};

  warm_up();

  const auto request = provider.requests().at(0);
  EXPECT_EQ(request.header("Authorization"), "Basic " + encode_base64("relay:sesame"));
  EXPECT_THAT(request.body, HasSubstr("scope=kafka"));
  EXPECT_THAT(provider.await_requests(2), SizeIs(::testing::Ge(2U)));
}

TEST_F(KafkaBrokerFaults, An_empty_payload_is_a_tombstone_only_on_request) {
  broker_->create_topic(topic_, 1);
  for (const bool tombstones : {false, true}) {
    options_.tombstones = tombstones;
    open();
    EXPECT_EQ(told(send(sendable(""))), "confirmed");
  }
  EXPECT_EQ(told(send(sendable("null"))), "confirmed");

  const auto records = broker_->records(topic_);

  ASSERT_THAT(records, SizeIs(3));
  EXPECT_EQ(records[0].value, "");
  EXPECT_EQ(records[1].value, std::nullopt);
  EXPECT_EQ(records[1].key, records[0].key);
  EXPECT_EQ(records[2].value, "null");
}

TEST_F(KafkaBrokerFaults, Bad_credentials_are_a_named_outage_that_shows_no_password) {
  options_.cluster = broker_->secured();
  options_.cluster.password = "barley";
  open();

  const auto outcome = send();

  EXPECT_EQ(told(outcome), "unavailable auth_failed");
  EXPECT_THAT(outcome.detail, HasSubstr("refused the login"));
  EXPECT_THAT(outcome.detail, Not(HasSubstr("barley")));
}

TEST_F(KafkaBrokerFaults, F85_A_record_over_the_limit_of_its_topic_is_rejected_and_no_other) {
  broker_->create_topic(topic_, 1, {{"max.message.bytes", "600000"}});
  open();

  const auto outcomes = sender_->send({first_, sendable(std::string(700'000, 'x')), event_});

  EXPECT_EQ(told(outcomes.at(0)), "confirmed");
  EXPECT_EQ(told(outcomes.at(1)), "rejected limit_exceeded");
  EXPECT_THAT(outcomes.at(1).detail, HasSubstr("700000 bytes"));
  // If it had left already, the gap in the sequence numbers may end the producer.
  EXPECT_THAT(outcomes.at(2).kind, AnyOf(OutcomeKind::confirmed, OutcomeKind::unknown));
  send_until_confirmed(event_);
  EXPECT_EQ(first_arrivals(), ids_of({first_, event_}));
}

TEST_F(KafkaBrokerFaults, One_invalid_record_of_a_batch_makes_no_dead_letter_of_the_others) {
  broker_->create_topic(topic_, 1, {{"cleanup.policy", "compact"}});
  options_.cluster.properties = {"linger.ms: 60000", "batch.num.messages: 2"};
  open();
  const auto keyless = event_of(std::nullopt);

  EXPECT_THAT(outcomes_of(sender_->submit({event_, keyless})), Each("refused batch_refused"));

  EXPECT_THAT(outcomes_of(sender_->submit({event_, keyless})),
              ElementsAre("confirmed", "rejected invalid_argument"));
}

TEST_F(KafkaBrokerFaults, F86_A_missing_topic_is_refused_until_it_exists_or_fails_by_policy) {
  options_.cluster.properties = {"topic.metadata.propagation.max.ms: 0"};
  options_.fail_unknown_topic = true;
  open();
  EXPECT_EQ(told(send(event_)), "rejected unknown_topic");
  options_.fail_unknown_topic = false;
  open();
  EXPECT_EQ(told(send(event_)), "refused unknown_topic");

  broker_->create_topic(topic_, 1);

  send_until_confirmed(event_);
  EXPECT_EQ(arrived(), ids_of({event_}));
}

TEST_F(KafkaBrokerFaults, F89_New_partitions_move_a_key_unless_the_count_is_pinned) {
  options_.format.kind = MessageFormat::debezium;
  const auto event = event_of({{"order", "abc"}});  // Its hash is 1 modulo 2, and 3 modulo 4.
  broker_->create_topic(topic_, 2);
  open();
  EXPECT_EQ(told(send(event)), "confirmed");

  broker_->grow_topic(topic_, 4);
  for (const int pinned : {2, 0}) {
    options_.pin_partitions = pinned;
    open();
    EXPECT_EQ(told(send(event)), "confirmed");
  }

  EXPECT_EQ(broker_->end_offset(topic_, 1), 2);
  EXPECT_EQ(broker_->end_offset(topic_, 3), 1);
}

}  // namespace
}  // namespace postrider::testing
