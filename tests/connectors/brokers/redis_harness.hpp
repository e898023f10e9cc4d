#pragma once

#include <memory>
#include <string>
#include <vector>

#include <postrider/publisher/redis.hpp>

#include "connectors/brokers/broker_harness.hpp"
#include "connectors/brokers/redis_tls_port.hpp"
#include "support/servers/redis_server.hpp"

namespace postrider::testing {

/// The stream "events", and the user "relay" with the permissions that the documents name.
class RedisHarness final : public BrokerHarness {
 public:
  static constexpr const char* program = RedisServer::program;

  explicit RedisHarness(const std::string& network = "both pass", bool use_tls = false)
      : tls(use_tls ? std::make_unique<RedisTlsPort>() : nullptr) {
    if (tls) tls->give_files_to(options);
    create_destination();
    proxy_.tell(network);
  }

  std::unique_ptr<Publisher> open_publisher_at(int port, milliseconds connect_timeout) override {
    options.url = std::string(tls ? "rediss" : "redis") + "://relay:" + password +
                  "@127.0.0.1:" + std::to_string(port) + url_end;
    options.connect_timeout = connect_timeout;
    return make_redis_publisher(options);
  }
  std::vector<Received> received() override {
    std::vector<Received> all;
    for (auto& fields : server.entries("events")) {
      all.push_back({fields["postrider-id"], fields["postrider-type"], fields["payload"],
                     fields["content-type"], fields});
    }
    return all;
  }
  ChaosProxy& proxy() override { return proxy_; }
  void restart() override { server.restart(); }
  void create_destination() override {
    server.call({"XGROUP", "CREATE", "events", "readers", "0", "MKSTREAM"});
  }
  void delete_destination() override { server.call({"DEL", "events"}); }
  void limit_message_size() override {
    server.call({"CONFIG", "SET", "proto-max-bulk-len", "1mb"});
  }
  void set_password(const std::string& text) override {
    server.call({"ACL", "SETUSER", "relay", "resetpass", ">" + text});
    server.call({"CLIENT", "KILL", "USER", "relay"});
  }
  void forbid_publishing() override { server.call({"ACL", "SETUSER", "relay", "-xadd"}); }

  static std::string user() {
    return std::string("user relay on ~* +xadd +wait +info +select +multi +exec >") + password +
           "\n";
  }

  RedisOptions options;
  std::string url_end;                      ///< further servers, or a database
  const std::unique_ptr<RedisTlsPort> tls;  ///< null without TLS
  RedisServer server{user() + (tls ? tls->settings(tls->port) : "")};

 private:
  ChaosProxy proxy_{tls ? tls->port : server.port()};
};

}  // namespace postrider::testing
