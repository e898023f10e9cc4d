#include "connectors/brokers/broker_faults.hpp"
#include "connectors/brokers/redis_harness.hpp"

namespace postrider::testing {
namespace {

using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;
using ::testing::SizeIs;

INSTANTIATE_TEST_SUITE_P(
    Redis, BrokerFaults,
    ::testing::Values(BrokerCase{"redis", harness_maker<RedisHarness>()},
                      BrokerCase{"redis_tls", harness_maker<RedisHarness>("both pass", true)}),
    ::testing::PrintToStringParamName());

class RedisFaults : public BrokerTest<RedisHarness> {
 protected:
  OwningSender sender() { return OwningSender(broker_->open_publisher()); }
  void set(const std::string& name, const std::string& value) {
    broker_->server.call({"CONFIG", "SET", name, value});
  }
  /// Returns when it has the stream.
  std::unique_ptr<RedisServer> start_replica() {
    auto replica = std::make_unique<RedisServer>(RedisHarness::user() + "replicaof 127.0.0.1 " +
                                                 std::to_string(broker_->server.port()));
    EXPECT_TRUE(comes_true([&] { return replica->call({"ROLE"}).at(3) == "connected"; }));
    return replica;
  }
  /// A primary that answers the first XADD with `reply`.
  static ScriptedPeer primary_answering(const std::string& reply) {
    return ScriptedPeer({"", "*2\r\n+role\r\n+master\r\n", "+aof_enabled:1\r\n", reply});
  }
};

TEST_F(RedisFaults, F69_a_reply_to_no_command_ends_the_connection_and_confirms_nothing) {
  const auto peer = primary_answering("+1-0\r\n+2-0\r\n");
  broker_->url_end = "," + broker_->server.address();
  OwningSender relay(broker_->open_publisher_at(peer.port(), std::chrono::minutes(1)));
  ASSERT_EQ(relay.result(), "confirmed");

  EXPECT_EQ(relay.result(), "confirmed");
  EXPECT_THAT(broker_->received(), SizeIs(1)) << "the second one goes to the next server";
}

TEST_F(RedisFaults, F70_garbage_in_place_of_an_entry_id_is_unknown) {
  for (const auto* reply : {"garbage\r\n", "$99999999999999999999\r\n", ":1\r\n", "*0\r\n"}) {
    const auto peer = primary_answering(reply);
    OwningSender relay(broker_->open_publisher_at(peer.port(), std::chrono::minutes(1)));

    EXPECT_THAT(relay.result(), ::testing::StartsWith("unknown")) << reply;
  }
}

TEST_F(RedisFaults, F73_a_refusal_in_a_pipeline_concerns_that_message_alone) {
  broker_->options.stream = "{type}";
  broker_->server.call({"SET", "text", "x"});
  const auto to = [](const char* key) {
    return event_with([&](Event& event) { event.type = key; });
  };

  EXPECT_THAT(sender().results({to("text"), to("events"), to("typo"), to("events")}),
              ElementsAre("unavailable not_a_stream", "confirmed", "unavailable stream_missing",
                          "confirmed"));
}

TEST_F(RedisFaults, Without_the_privilege_for_transactions_only_the_first_of_a_run_is_sent) {
  broker_->server.call({"ACL", "SETUSER", "relay", "-multi"});
  const auto publisher = broker_->open_publisher();
  const auto deadline = Deadline::after(std::chrono::minutes(1));
  for (const std::uint64_t attempt : {1U, 2U}) {
    const Message run{AttemptId(attempt), sendable(), {}, std::chrono::minutes(1), 1, sendables(9)};
    ASSERT_TRUE(publisher->submit({&run, 1}, deadline).ok());

    const auto outcomes = publisher->poll(deadline);

    ASSERT_THAT(outcomes, SizeIs(1));
    EXPECT_EQ(outcomes[0].outcome, Outcome::confirmed());
  }
  EXPECT_THAT(broker_->received(), SizeIs(2));
}

TEST_F(RedisFaults, F94_a_stream_is_trimmed_only_on_request) {
  expect_all_confirmed(sender().send(sendables(1000)), 1000);
  EXPECT_THAT(broker_->received(), SizeIs(1000));

  broker_->options.max_length = 10;

  EXPECT_EQ(sender().result(), "confirmed");
  EXPECT_LE(broker_->received().size(), 110U);
}

TEST_F(RedisFaults, F94_a_stream_is_created_only_on_request_and_in_the_database_of_the_URL) {
  broker_->url_end = "/3";
  EXPECT_EQ(sender().result(), "unavailable stream_missing");

  broker_->options.create_stream = true;

  EXPECT_EQ(sender().result(), "confirmed");
  EXPECT_THAT(broker_->server.call({"INFO", "keyspace"}).at(0), HasSubstr("db3:keys=1"));
}

TEST_F(RedisFaults, F94_out_of_memory_is_an_outage_that_ends_by_itself) {
  auto relay = sender();
  set("maxmemory", "1");
  EXPECT_THAT(relay.results(sendables(3)), Each("unavailable out_of_memory"));

  set("maxmemory", "0");

  EXPECT_EQ(relay.result(), "confirmed");
  EXPECT_THAT(broker_->received(), SizeIs(1));
}

TEST_F(RedisFaults, F94_a_server_that_may_evict_the_stream_gets_nothing) {
  set("maxmemory-policy", "allkeys-lru");

  EXPECT_THAT(sender().try_send({sendable()}).at(0).detail, HasSubstr("noeviction"));
  EXPECT_THAT(broker_->received(), IsEmpty());
}

TEST_F(RedisFaults, A_server_that_does_not_report_an_append_only_file_gets_nothing) {
  set("appendonly", "no");
  EXPECT_THAT(sender().try_send({sendable()}).at(0).detail, HasSubstr("appendonly yes"));
  broker_->server.call({"ACL", "SETUSER", "relay", "-info"});
  EXPECT_THAT(sender().try_send({sendable()}).at(0).detail, HasSubstr("Allow the user INFO"));
  EXPECT_THAT(broker_->received(), IsEmpty());

  broker_->options.allow_loss = true;

  EXPECT_EQ(sender().result(), "confirmed");
}

TEST_F(RedisFaults, A_promoted_replica_without_an_append_only_file_gets_nothing) {
  const auto replica = start_replica();
  replica->call({"CONFIG", "SET", "appendonly", "no"});
  broker_->url_end = "," + replica->address();
  auto relay = sender();
  ASSERT_EQ(relay.result(), "confirmed");

  replica->call({"REPLICAOF", "NO", "ONE"});
  broker_->server.call({"REPLICAOF", "127.0.0.1", std::to_string(replica->port())});

  EXPECT_EQ(relay.result(), "unavailable read_only");
  EXPECT_EQ(relay.result(), "unavailable config_invalid");
}

TEST_F(RedisFaults, F94_READONLY_after_a_failover_leads_to_the_new_primary) {
  const auto replica = start_replica();
  broker_->url_end = "," + replica->address();
  broker_->options.replicas = 1;
  broker_->options.replica_timeout = std::chrono::minutes(1);
  ASSERT_EQ(sender().result(), "confirmed");
  broker_->options.replicas = 0;
  auto relay = sender();
  ASSERT_EQ(relay.result(), "confirmed");
  ASSERT_TRUE(comes_true([&] { return replica->entries("events").size() == 2; }));

  replica->call({"REPLICAOF", "NO", "ONE"});
  broker_->server.call({"REPLICAOF", "127.0.0.1", std::to_string(replica->port())});

  EXPECT_THAT(relay.results(sendables(3)), Each("unavailable read_only"));
  EXPECT_EQ(relay.result(), "confirmed");
  EXPECT_EQ(sender().result(), "confirmed") << "a new publisher passes over the replica";
  EXPECT_THAT(replica->entries("events"), SizeIs(4));
}

TEST_F(RedisFaults, A_demoted_primary_that_accepts_writes_confirms_nothing) {
  const auto replica = start_replica();
  broker_->url_end = "," + replica->address();
  set("replica-read-only", "no");
  auto relay = sender();
  ASSERT_EQ(relay.result(), "confirmed");
  broker_->options.replicas = 1;
  broker_->options.replica_timeout = std::chrono::minutes(1);
  auto waiting = sender();
  ASSERT_EQ(waiting.result(), "confirmed");

  replica->call({"REPLICAOF", "NO", "ONE"});
  broker_->server.call({"REPLICAOF", "127.0.0.1", std::to_string(replica->port())});

  EXPECT_EQ(relay.result(), "unknown failover");
  EXPECT_EQ(waiting.result(), "unknown failover");
  EXPECT_EQ(relay.result(), "confirmed");
  EXPECT_THAT(replica->entries("events"), SizeIs(3));
}

TEST_F(RedisFaults, F94_MOVED_leads_to_the_next_server_of_the_URL) {
  const auto elsewhere = primary_answering("-ERR the redirect was followed\r\n");
  const auto peer =
      primary_answering("-MOVED 1 127.0.0.1:" + std::to_string(elsewhere.port()) + "\r\n");
  broker_->url_end = "," + broker_->server.address();
  OwningSender relay(broker_->open_publisher_at(peer.port(), std::chrono::minutes(1)));

  EXPECT_EQ(relay.result(), "unavailable moved");
  EXPECT_EQ(relay.result(), "confirmed");
}

TEST_F(RedisFaults, F94_with_WAIT_what_was_confirmed_survives_the_loss_of_the_primary) {
  broker_->options.replicas = 1;
  broker_->options.replica_timeout = milliseconds(100);
  EXPECT_THAT(sender().results(sendables(2)), Each("unknown not_replicated"));
  const auto replica = start_replica();
  broker_->options.replica_timeout = std::chrono::minutes(1);

  expect_all_confirmed(sender().send(sendables(2000)), 2000);
  broker_->server.kill();

  EXPECT_THAT(replica->entries("events"), SizeIs(2002));
}

TEST_F(RedisFaults, F118_headers_are_bytes_and_none_replaces_the_payload) {
  const std::string hostile("%s\r\n*1\r\n$8\r\nFLUSHALL\r\n\0", 23);

  EXPECT_THAT(sender().results({event_with([&](Event& event) { event.headers[hostile] = hostile; }),
                                event_with([](Event& event) { event.headers["payload"] = "x"; })}),
              ElementsAre("confirmed", "rejected invalid_argument"));
  EXPECT_EQ(broker_->received().at(0).headers.at(hostile), hostile);
}

TEST_F(RedisFaults, Formats_reach_the_stream) {
  const auto event = event_with([](Event& made) { made.headers["ID"] = "forged"; });
  broker_->options.create_stream = true;
  for (const auto format : {MessageFormat::cloudevents, MessageFormat::debezium}) {
    broker_->options.format.kind = format;
    EXPECT_EQ(sender().result(event), "confirmed");
  }

  EXPECT_EQ(broker_->received().at(0).headers.at("ce_type"), "order.placed");
  EXPECT_THAT(broker_->server.entries("outbox.event.order").at(0),
              ElementsAre(Pair("ID", ids_of({event}).at(0)), Pair("id", ids_of({event}).at(0)),
                          Pair("key", "1"), Pair("value", "{}")));
}

}  // namespace
}  // namespace postrider::testing
