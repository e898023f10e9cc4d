// Routes to NATS and Redis, from the configuration to the stream.

#include <csignal>

#include <gmock/gmock.h>

#include "cli/program.hpp"
#include "servers/nats_server.hpp"
#include "servers/need_server.hpp"
#include "servers/redis_server.hpp"

namespace postrider::testing {
namespace {

using ::testing::AllOf;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::Not;

class CliStreams : public ::testing::Test {
 protected:
  void SetUp() override {
    (void)(need_server(NatsServer::program) && need_server(RedisServer::program));
  }

  void succeed(const std::vector<std::string>& words) {
    const auto finished = shop_.run(words);
    EXPECT_EQ(finished.code, 0) << finished.out << finished.err;
  }
  void emit_to(const std::string& url, const std::string& keys = "") {
    shop_.write("postrider.toml", "store = \"sqlite:app.db\"\n[[routes]]\nname = \"out\"\nto = \"" +
                                      url + "\"\n" + keys);
    succeed({"migrate"});
    succeed({"emit", "--type", "order.placed", "--payload", "{}"});
  }
  void expect_a_job_to_run(const std::string& url) {
    emit_to(url, "job = \"ship\"\nqueue = \"shipping\"\n");
    const auto relay = shop_.start({"relay", "--loop"});
    const auto worker = shop_.start({"worker", "--from", url, "--from-queue", "shipping", "--exec",
                                     "/bin/sh", "-c", "cat > handled"});

    EXPECT_TRUE(shop_.will_hold("handled", "order.placed")) << relay->err() << worker->err();
    worker->signal(SIGTERM);
    EXPECT_EQ(worker->finish().code, 0);
  }

  Workshop shop_;
};

TEST_F(CliStreams, F92_a_dead_letter_that_is_replayed_to_NATS_has_a_new_message_id) {
  const NatsServer server;
  server.add_stream("shop", R"(,"max_msg_size":1)");
  emit_to(server.url(), "[routes.nats]\nsubject = \"shop.{type}\"\nstream = \"shop\"\n");
  succeed({"relay"});
  server.api("STREAM.DELETE.shop");
  server.add_stream("shop");

  succeed({"dead", "retry", "--all", "--yes"});
  succeed({"relay"});

  EXPECT_THAT(server.messages("shop").at(0).headers.at("Nats-Msg-Id"),
              EndsWith(":2:shop.order.placed"));
}

TEST_F(CliStreams, F94_a_missing_Redis_stream_is_named_and_uses_no_attempt) {
  const RedisServer server;
  emit_to(server.url(), "retry_delays = []\n[routes.redis]\nstream = \"orders\"\n");
  const auto paused = shop_.run({"relay"});
  EXPECT_THAT(paused.out + paused.err, HasSubstr("stream_missing"));

  server.call({"XGROUP", "CREATE", "orders", "readers", "0", "MKSTREAM"});
  succeed({"relay"});

  EXPECT_EQ(server.entries("orders").at(0).at("payload"), "{}");
}

TEST_F(CliStreams, rediss_is_refused_with_the_reason_and_without_its_password) {
  emit_to("rediss://:c4n4ry@localhost");

  const auto relay = shop_.run({"relay"});

  EXPECT_EQ(relay.code, 78);
  EXPECT_THAT(relay.err, AllOf(HasSubstr("hiredis 0.14 has no TLS"), Not(HasSubstr("c4n4ry"))));
}

TEST_F(CliStreams, a_job_reaches_its_worker_through_NATS) {
  const NatsServer server;
  server.api("STREAM.CREATE.shipping", R"({"name":"shipping","retention":"workqueue"})");
  server.api("CONSUMER.DURABLE.CREATE.shipping.workers",
             R"({"stream_name":"shipping",)"
             R"("config":{"durable_name":"workers","ack_policy":"explicit"}})");

  expect_a_job_to_run(server.url());
}

TEST_F(CliStreams, a_job_reaches_its_worker_through_Redis) {
  const RedisServer server;
  server.call({"XGROUP", "CREATE", "shipping", "workers", "0", "MKSTREAM"});

  expect_a_job_to_run(server.url());
}

}  // namespace
}  // namespace postrider::testing
