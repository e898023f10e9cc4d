// What needs no server: URLs, options, tables of errors, connecting, the pages for users.

#include <atomic>
#include <future>

#include <gmock/gmock.h>

#include <postrider/publisher/nats.hpp>
#include <postrider/publisher/redis.hpp>

#include "connectors/common/pipeline.hpp"
#include "connectors/common/server_url.hpp"
#include "connectors/nats/jetstream_reply.hpp"
#include "connectors/nats/nats_errors.hpp"
#include "connectors/redis/redis_cluster.hpp"
#include "connectors/redis/redis_connection.hpp"
#include "connectors/redis/redis_errors.hpp"

namespace postrider {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::SizeIs;

TEST(ServerUrl, Has_a_login_several_servers_and_a_path) {
  const auto url = broker::parse_server_url("redis://me:a%2Fb@c@one,[::1]:7,[::2]/3", 9).value();

  EXPECT_EQ(url.user, "me");
  EXPECT_EQ(url.password, "a/b@c");
  EXPECT_EQ(url.servers, (std::vector<broker::ServerAddress>{{"one", 9}, {"::1", 7}, {"::2", 9}}));
  EXPECT_EQ(url.path, "3");
}

TEST(ServerUrl, A_bad_one_is_refused_without_being_quoted) {
  for (const auto* url :
       {"x:secret", "x://", "x://secret@h", "x://:secret%2@h", "x://:secret%00@h", "x://u:secret",
        "x://h:0", "x://h:65536", "x://h,,i", "x://[::1", "x://h?password=secret"}) {
    const auto parsed = broker::parse_server_url(url, 9);
    ASSERT_FALSE(parsed.ok()) << url;
    EXPECT_THAT(parsed.error().message, Not(HasSubstr("secret")));
  }
}

TEST(RedisCommand, Is_an_array_of_bulk_strings_whatever_bytes_they_hold) {
  redis::Command command{"forgotten"};
  command.clear();
  command.add({"XADD", ""});
  command.add({std::string_view("a\r\n\0bcdefgh", 11)});
  std::string output = "before";

  command.write_to(output);

  using namespace std::string_literals;
  EXPECT_EQ(output, "before*3\r\n$4\r\nXADD\r\n$0\r\n\r\n$11\r\na\r\n\0bcdefgh\r\n"s);
}

TEST(JetStreamAck, Confirms_only_what_the_expected_stream_has_stored_however_it_is_written) {
  ASSERT_EQ(nats_Open(-1), NATS_OK);
  const std::vector<std::pair<std::string, bool>> cases{
      {R"({"stream":"orders", "seq":17})", true},
      {R"({"stream":"orders","seq":17})", true},
      {R"({"seq":17,"stream":"orders"})", true},
      {R"({"stream":"orders", "seq":17,"duplicate": true})", true},
      {R"({"stream":"orders", "seq":0})", false},
      {R"({"stream":"orders", "seq":})", false},
      {R"({"stream":"orders", "seq":17)", false},
      {R"({"stream":"orders", "seq":17,"error":{"err_code":10077}})", false},
      {R"({"stream":"others", "seq":17})", false},
      {R"({"stream":"", "seq":17})", false},
      {R"({"stream":"orders)", false},
      {"", false}};

  for (const auto& [body, confirms] : cases) {
    const auto outcome = nats::outcome_of_ack(nats::Packet("inbox", "", body), "orders");
    EXPECT_EQ(outcome.kind == OutcomeKind::confirmed, confirms) << body;
  }
}

TEST(RedisOptions, F74_certificates_without_TLS_are_refused_and_never_ignored) {
  RedisOptions options;
  options.url = "redis://localhost";
  options.ca_file = "ca.pem";

  EXPECT_THAT(validate(options), ElementsAre(HasSubstr("write rediss://")));
  const auto submitted =
      make_redis_publisher(options)->submit({}, Deadline::after(std::chrono::minutes(1)));
  EXPECT_EQ(submitted.error().code, ErrorCode::config_invalid);
}

TEST(RedisOptions, A_URL_of_Sentinels_names_the_primary_before_the_database) {
  RedisOptions options;
  for (const auto* url : {"redis+sentinel://a,b/shop", "rediss+sentinel://:p@a:1/shop/3"}) {
    options.url = url;
    EXPECT_THAT(validate(options), SizeIs(0)) << url;
  }
  for (const auto* url : {"redis+sentinel://a", "redis+sentinel://a//3", "redis+sentinel://a/b/c",
                          "redis+sentinel://a/shop?db=1", "redis+cluster://a"}) {
    options.url = url;
    EXPECT_THAT(validate(options), SizeIs(1)) << url;
  }
}

TEST(RedisOptions, All_faults_are_reported_at_once) {
  RedisOptions options;
  options.url = "redis://localhost/orders";
  options.stream = "{nothing}";
  options.replica_timeout = {};
  options.window = 0;

  EXPECT_THAT(validate(options), SizeIs(4));
}

TEST(NatsOptions, All_faults_are_reported_at_once) {
  NatsOptions options;
  options.url = "nats://:token@localhost";
  options.credentials_file = "relay.creds";
  options.key_file = "key.pem";
  options.subject = "orders.>";
  options.stream = "a.b";

  EXPECT_THAT(validate(options), SizeIs(5));
}

TEST(RedisCluster, A_slot_comes_from_the_key_or_from_its_first_hash_tag) {
  for (const auto* key : {"123456789", "a{123456789}b{c}", "}{123456789}"})
    EXPECT_EQ(redis::slot_of(key), 0x31C3) << key;
  for (const auto* key : {"{}{123456789}", "{123456789"})
    EXPECT_NE(redis::slot_of(key), 0x31C3) << key;
}

TEST(RedisCluster, A_redirection_names_a_host_or_means_that_of_its_sender) {
  const auto node_of = [](const char* reply) {
    const auto to = redis::parse_redirection(reply, {"sender", 1}).value_or(redis::Redirection{});
    return to.node.host + ' ' + std::to_string(to.node.port) + (to.asking ? " asking" : "");
  };
  EXPECT_EQ(node_of("MOVED 7 ::1:6380"), "::1 6380");
  EXPECT_EQ(node_of("ASK 7 :6380"), "sender 6380 asking");
  for (const auto* reply : {"MOVED ", "MOVED 7 a", "MOVED 7 a:0", "ASK 7 a:65536", "ERR 7 a:1"})
    EXPECT_EQ(node_of(reply), " 0") << reply;
}

TEST(RedisErrors, The_state_of_the_server_is_an_outage_and_the_unforeseen_is_in_doubt) {
  for (const auto* reply : {"NOAUTH x",
                            "WRONGPASS x",
                            "DENIED x",
                            "NOPERM x",
                            "OOM x",
                            "MISCONF x",
                            "NOREPLICAS x",
                            "READONLY x",
                            "MOVED 1",
                            "ASK 1",
                            "LOADING x",
                            "BUSY x",
                            "TRYAGAIN x",
                            "CLUSTERDOWN x",
                            "MASTERDOWN x",
                            "UNBLOCKED x",
                            "WRONGTYPE x",
                            "NOGROUP x",
                            "ERR max number of clients reached",
                            "ERR DB index is out of range",
                            "ERR unknown command 'HELLO'"}) {
    EXPECT_EQ(redis::find_error(reply).outcome().kind, OutcomeKind::unavailable) << reply;
  }
  EXPECT_EQ(redis::find_error("ERR Protocol error: invalid bulk length").disposition,
            Disposition::reject);
  EXPECT_TRUE(redis::find_error("BUSYKEY x").outcome().answered);
}

TEST(NatsErrors, Each_code_of_JetStream_has_its_reason) {
  const std::map<std::string, std::vector<int>> codes{
      {"stream_missing", {10008, 10059}}, {"stream_full", {10002, 10023, 10028, 10047, 10077}},
      {"unsupported", {10039, 10076}},    {"wrong_stream", {10060}},
      {"stream_sealed", {10109}},         {"limit_exceeded", {10054, 10097}},
      {"consumer_missing", {10014}},      {"broker_error", {0, 1}}};
  for (const auto& [reason, numbers] : codes) {
    for (const int code : numbers)
      EXPECT_EQ(nats::find_jetstream_error(code).reason, reason) << code;
  }
}

TEST(PipelinedPublisher, Connecting_that_hangs_misses_no_deadline_and_is_not_started_twice) {
  std::promise<void> release;
  const auto calls = std::make_shared<std::atomic<int>>(0);
  const auto stuck = publisher::make_pipelined_publisher(
      {}, [calls, released = release.get_future().share()](std::size_t) {
        ++*calls;
        released.wait();
        return Error{ErrorCode::unavailable, Disposition::retry, "no such host", "test", ""};
      });

  for (int probe = 0; probe < 3; ++probe)
    EXPECT_EQ(stuck->submit({}, Deadline::after(milliseconds(5))).error().code, ErrorCode::timeout);
  release.set_value();

  EXPECT_EQ(stuck->submit({}, Deadline::after(std::chrono::minutes(1))).error().message,
            "no such host");
  EXPECT_EQ(*calls, 1);
}

}  // namespace
}  // namespace postrider
