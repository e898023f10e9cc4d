// Routes to NATS and Redis, from the configuration to the stream.

#include <csignal>

#include <gmock/gmock.h>

#include "connectors/brokers/redis_tls_port.hpp"
#include "support/program.hpp"
#include "support/servers/nats_server.hpp"
#include "support/servers/need_server.hpp"
#include "support/servers/redis_server.hpp"

namespace postrider::testing {
namespace {

using ::testing::EndsWith;
using ::testing::HasSubstr;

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
  void expect_a_job_to_run(const std::string& url, const std::string& keys = "") {
    emit_to(url, "job = \"ship\"\nqueue = \"shipping\"\n" + keys);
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

TEST_F(CliStreams, a_job_reaches_its_worker_through_Redis_over_TLS_behind_a_Sentinel) {
  const RedisTlsPort tls;
  const RedisServer server(tls.settings(tls.port));
  server.call({"XGROUP", "CREATE", "shipping", "workers", "0", "MKSTREAM"});
  const int port = free_port();
  const RedisServer sentinel(RedisServer::Sentinel{
      tls.settings(port) + "tls-replication yes\nsentinel monitor shop 127.0.0.1 " +
      std::to_string(tls.port) + " 1\n"});
  const auto files = [&](const std::string& prefix) {
    return prefix + "ca_file = '" + tls.authority.ca_file() + "'\n" + prefix +
           "certificate_file = '" + tls.client.certificate_file + "'\n" + prefix + "key_file = '" +
           tls.client.key_file + "'\n";
  };

  expect_a_job_to_run("rediss+sentinel://127.0.0.1:" + std::to_string(port) + "/shop",
                      "[routes.redis]\n" + files("") + "[worker]\n" + files("from_"));
}

}  // namespace
}  // namespace postrider::testing
