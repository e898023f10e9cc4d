// What needs no cluster: the error table and the options.

#include <algorithm>
#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <postrider/publisher/kafka.hpp>

#include "connectors/kafka/group_member.hpp"
#include "connectors/kafka/kafka_errors.hpp"
#include "connectors/kafka/kafka_outcome.hpp"
#include "connectors/kafka/kafka_producer.hpp"

namespace postrider::kafka {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;

KafkaOptions options_of(std::string url = "kafka://broker") {
  KafkaOptions options;
  options.cluster.url = std::move(url);
  return options;
}

TEST(KafkaParts, Many_messages_are_grouped_by_partition_and_each_key_keeps_its_order) {
  std::vector<Message> messages(600);
  for (std::size_t n = 0; n < messages.size(); ++n) {
    auto event = std::make_shared<Event>();
    if (n % 50 != 0) event->aggregate = Aggregate{"order", std::to_string(n % 50)};
    messages[n].event = event;
  }
  const auto place_of = [&](const Message* message) {
    const auto& aggregate = message->event->aggregate;
    if (!aggregate) return std::pair(0, message);
    const auto key = aggregate_key(*aggregate);
    return std::pair(
        rd_kafka_msg_partitioner_murmur2(nullptr, key.data(), key.size(), 6, nullptr, nullptr),
        message);
  };

  const auto grouped = grouped_by_partition(messages, MessageFormat::plain, 6);

  EXPECT_THAT(std::set(grouped.begin(), grouped.end()), SizeIs(messages.size()));
  EXPECT_TRUE(std::ranges::is_sorted(grouped, {}, place_of));
  EXPECT_EQ(place_of(grouped.back()).first, 5);
  const auto few = grouped_by_partition(std::span(messages).first(20), MessageFormat::plain, 6);
  EXPECT_THAT(few, SizeIs(20));
  EXPECT_TRUE(std::ranges::is_sorted(few));
}

TEST(KafkaParts, With_the_new_group_protocol_the_broker_sets_the_timeouts) {
  using ::testing::Contains;
  using ::testing::Key;
  const auto timeout = Key(::testing::AnyOf("session.timeout.ms", "heartbeat.interval.ms"));
  KafkaConsumerOptions options;
  EXPECT_THAT(consumer_properties(options), Contains(timeout).Times(2));
  options.cluster.properties = {"group.protocol: consumer"};
  EXPECT_THAT(consumer_properties(options), Not(Contains(timeout)));
}

TEST(KafkaParts, Each_error_code_has_its_outcome) {
  const std::map<rd_kafka_resp_err_t, std::string> rows{
      {RD_KAFKA_RESP_ERR__TRANSPORT, "unavailable unavailable"},
      {RD_KAFKA_RESP_ERR__RESOLVE, "unavailable unavailable"},
      {RD_KAFKA_RESP_ERR__TIMED_OUT, "unavailable timeout"},
      {RD_KAFKA_RESP_ERR__SSL, "unavailable auth_failed"},
      {RD_KAFKA_RESP_ERR__AUTHENTICATION, "unavailable auth_failed"},
      {RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED, "unavailable permission_denied"},
      {RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED, "unavailable permission_denied"},
      {RD_KAFKA_RESP_ERR_INVALID_SESSION_TIMEOUT, "unavailable config_invalid"},
      {RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED, "unavailable permission_denied"},
      {RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC, "refused unknown_topic"},
      {RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION, "refused config_invalid"},
      {RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE, "unavailable unavailable"},
      {RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS_AFTER_APPEND, "unknown unavailable"},
      {RD_KAFKA_RESP_ERR__MSG_TIMED_OUT, "unknown timeout"},
      {RD_KAFKA_RESP_ERR__QUEUE_FULL, "throttled throttled"},
      {RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE, "rejected limit_exceeded"},
      {RD_KAFKA_RESP_ERR_INVALID_RECORD, "rejected invalid_argument"},
      {RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION, "rejected invalid_argument"},
      {RD_KAFKA_RESP_ERR_UNKNOWN, "unknown protocol"},
  };
  for (const auto& [native, expected] : rows) {
    const auto outcome = judge({native}, false);
    EXPECT_EQ(std::string(to_string(outcome.kind)) + " " + outcome.code, expected) << native;
    EXPECT_EQ(judge({.error = native, .possibly_persisted = true}, true).kind,
              OutcomeKind::unknown);
  }
}

TEST(KafkaParts, A_URL_is_a_list_of_servers_and_nothing_else) {
  for (const auto* url : {"kafka://a", "kafkas://a.b:9093,c:1", "kafka://[::1],[::2]:9092"}) {
    EXPECT_THAT(validate(options_of(url)), IsEmpty()) << url;
  }
  for (const auto* url : {"", "kafka://", "amqp://a", "kafka://a,", "kafka://a:0", "kafka://a:",
                          "kafka://a:65536", "kafka://a/topic", "kafka://me:sesame@a"}) {
    EXPECT_THAT(validate(options_of(url)), ElementsAre(HasSubstr("The URL must be"))) << url;
  }
}

TEST(KafkaParts, A_bad_property_is_named_without_its_value) {
  const std::map<std::string, std::string> rows{
      {"acks: sesame", "acks, which Postrider sets"},
      {"topic.acks: 0", "which Postrider sets"},
      {"lingr.ms: sesame", "has no property lingr.ms"},
      {"compression.type: sesame", "the value of compression.type"},
      {"ssl.key.password=sesame:1", "name: value"}};
  for (const auto& [property, fault] : rows) {
    auto options = options_of();
    options.cluster.properties = {"linger.ms: 5", property};
    EXPECT_THAT(validate(options), ElementsAre(AllOf(HasSubstr(fault), Not(HasSubstr("sesame")))));
  }
}

TEST(KafkaParts, All_faults_are_told_at_once) {
  auto options = options_of();
  options.cluster.username = "relay";
  options.cluster.sasl_mechanism = "plain";
  options.cluster.ca_file = "ca.pem";
  options.cluster.key_file = "key.pem";
  options.topic = "two words";
  options.pin_partitions = -1;
  options.window = 0;
  EXPECT_THAT(validate(options), SizeIs(7));
}

TEST(KafkaParts, A_failed_SCRAM_login_names_librdkafka_only_when_that_is_too_old) {
  const auto detail = [](const char* mechanism, int version) {
    return outcome_of(login_error(mechanism, version)).detail;
  };
  EXPECT_THAT(detail("SCRAM-SHA-256", 0x020600ff),
              AllOf(HasSubstr("librdkafka 2.6.1"), ::testing::EndsWith("PLAIN over TLS.")));
  EXPECT_THAT(detail("SCRAM-SHA-512", 0x020601ff), Not(HasSubstr("librdkafka")));
  EXPECT_THAT(detail("PLAIN", 0x020002ff), Not(HasSubstr("librdkafka")));
}

TEST(KafkaParts, A_refused_certificate_is_not_taken_for_an_outage) {
  constexpr auto network = RD_KAFKA_RESP_ERR__TRANSPORT;
  EXPECT_EQ(true_code(network, "error:0A000086:SSL routines::certificate verify failed"),
            RD_KAFKA_RESP_ERR__SSL);
  EXPECT_EQ(true_code(network, "error:0A000126:SSL routines::unexpected eof"), network);
}

TEST(KafkaParts, The_IAM_login_needs_TLS_and_finds_its_region_in_the_names_of_the_brokers) {
  auto options = options_of();
  options.cluster.sasl_mechanism = "AWS_MSK_IAM";
  options.cluster.url = "kafkas://b-1.shop.a1.c2.kafka.eu-west-1.amazonaws.com:9098";
  EXPECT_THAT(validate(options), ElementsAre());

  options.cluster.url = "kafka://127.0.0.1:1";
  options.cluster.aws_region = "eu/west";
  EXPECT_THAT(validate(options), ElementsAre(HasSubstr("kafkas://"), HasSubstr("region")));
}

TEST(KafkaParts, Options_that_would_have_no_effect_are_refused) {
  auto options = options_of();
  options.cluster.oauth_scope = "kafka";
  options.tombstones = true;
  options.format.kind = MessageFormat::cloudevents_structured;
  EXPECT_THAT(validate(options), ElementsAre(HasSubstr("OAUTHBEARER"), HasSubstr("tombstones")));
}

}  // namespace
}  // namespace postrider::kafka
