// The program itself, from a row in PostgreSQL to a record in a real Kafka.

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "connectors/kafka/broker.hpp"
#include "stores/postgres_database.hpp"
#include "support/program.hpp"

namespace postrider::testing {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::SizeIs;

class KafkaRelay : public ::testing::Test {
 protected:
  void SetUp() override {
    POSTRIDER_NEEDS_POSTGRES();
    broker_ = need_kafka();
    database_.emplace();
  }

  void configure(const std::string& url, const std::string& keys) {
    shop_.write("postrider.toml",
                fmt::format(R"(
store = "postgresql://postgres@127.0.0.1:{}/{}"
[relay]
lease_time = "2m"
[[routes]]
name = "orders"
to = "{}"
timeout = "90s"
[routes.kafka]
connect_timeout = "90s"
{})",
                            database_->server().port(), database_->name(), url, keys));
  }
  std::string run(const std::vector<std::string>& words) {
    const auto finished = shop_.run(words);
    EXPECT_EQ(finished.code, 0) << finished.out << finished.err;
    return finished.out + finished.err;
  }
  void execute(const std::string& sql) { database_->open_session()->run(sql); }

  std::shared_ptr<KafkaBroker> broker_;
  std::optional<PostgresDatabase> database_;
  Workshop shop_;
};

TEST_F(KafkaRelay, A_route_with_TLS_and_SASL_carries_the_trace_context_and_shows_no_secret) {
  const auto cluster = broker_->secured();
  const auto topic = fresh_topic_name();
  broker_->create_topic(topic, 1);
  configure(cluster.url,
            fmt::format(R"(
topic = "{}"
format = "cloudevents"
source = "/shop"
username = "relay"
password = "sesame"
properties = ["compression.type: gzip", "ssl.key.password: sesame"]
ca_file = "{}"
certificate_file = "{}"
key_file = "{}"
)",
                        topic, cluster.ca_file, cluster.certificate_file, cluster.key_file));
  run({"migrate"});
  execute(R"(INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload, headers)
             VALUES ('order', '7', 'order.placed', '{}', '{"traceparent": "00-ab-cd-01"}'))");

  EXPECT_THAT(run({"relay"}), Not(HasSubstr("sesame")));

  const auto records = broker_->records(topic);
  ASSERT_THAT(records, SizeIs(1));
  EXPECT_EQ(records[0].key, "order/7");
  EXPECT_EQ(records[0].headers.at("ce_source"), "/shop");
  EXPECT_EQ(records[0].headers.at("traceparent"), "00-ab-cd-01");
  EXPECT_THAT(run({"config", "show"}),
              AllOf(HasSubstr("kafka.password"), Not(HasSubstr("sesame"))));
}

TEST_F(KafkaRelay, An_adopted_Debezium_table_arrives_as_with_the_defaults_of_its_event_router) {
  broker_->create_topic("outbox.event.Order", 1);
  configure(broker_->url(), R"(format = "debezium")");
  execute(R"(CREATE TABLE outboxevent (
               id uuid PRIMARY KEY, aggregatetype varchar(255) NOT NULL,
               aggregateid varchar(255) NOT NULL, type varchar(255) NOT NULL, payload jsonb))");
  run({"migrate", "--adopt", "outboxevent"});
  // Applications delete the row in the same transaction, since Debezium reads the log.
  execute(R"(INSERT INTO outboxevent VALUES ('5d0c3f1e-8a47-4b62-9c15-e2f6a7b8d903', 'Order', '7',
                                             'OrderCreated', '{"total":1.10,"id":7}');
             DELETE FROM outboxevent)");

  run({"relay"});

  const auto records = broker_->records("outbox.event.Order");
  ASSERT_THAT(records, SizeIs(1));
  EXPECT_EQ(records[0].key, "7");
  EXPECT_EQ(records[0].headers, (Headers{{"id", "5d0c3f1e-8a47-4b62-9c15-e2f6a7b8d903"}}));
  EXPECT_EQ(records[0].value, R"({"id": 7, "total": 1.10})") << "jsonb, as PostgreSQL prints it";
}

}  // namespace
}  // namespace postrider::testing
