#pragma once

#include <sstream>
#include <string>
#include <vector>

#include <postrider/publisher/nats.hpp>

#include "connectors/brokers/broker_harness.hpp"
#include "support/servers/nats_server.hpp"
#include "support/servers/test_authority.hpp"

namespace postrider::testing {

/// The stream "events", and the user "relay".
class NatsHarness final : public BrokerHarness {
 public:
  static constexpr const char* program = NatsServer::program;

  explicit NatsHarness(bool deduplicate = true, bool tls = false) {
    options.subject = "events.{type}";
    options.stream = "events";
    options.deduplicate = deduplicate;
    create_destination();
    if (!tls) return;
    TestAuthority authority(folder.path(), "trusted");
    options.ca_file = authority.ca_file();
    serve_tls(authority.issue("server", {{"localhost"}, {}}));
  }

  std::unique_ptr<Publisher> open_publisher_at(int port, milliseconds connect_timeout) override {
    options.url = std::string(options.ca_file.empty() ? "nats" : "nats+tls") +
                  "://relay:" + password + "@localhost:" + std::to_string(port);
    options.connect_timeout = connect_timeout;
    return make_nats_publisher(options);
  }
  std::vector<Received> received() override {
    std::vector<Received> all;
    for (auto& [subject, headers, body] : server.messages("events")) {
      std::istringstream empty(headers["postrider-empty-headers"]);
      for (std::string name; empty >> name;)
        headers[name] = "";
      all.push_back({headers["postrider-id"], headers["postrider-type"], body,
                     headers["Content-Type"], headers});
    }
    return all;
  }
  ChaosProxy& proxy() override { return proxy_; }
  void restart() override { server.restart(); }
  void create_destination() override { server.add_stream("events"); }
  void delete_destination() override { server.api("STREAM.DELETE.events"); }
  void limit_message_size() override { recreate(R"(,"max_msg_size":1048576)"); }
  void set_password(const std::string& text) override { server.reload(users(text)); }
  void forbid_publishing() override { forbid("events.>"); }

  void forbid(const std::string& subjects) {
    server.reload(users(password, ", permissions: {publish: {deny: \"" + subjects + "\"}}"));
  }
  void recreate(const std::string& stream_settings) {
    delete_destination();
    server.add_stream("events", stream_settings);
  }
  void serve_tls(const CertificateFiles& files, const std::string& more = "") {
    server.reload(users(password) + "tls { timeout: 60, cert_file: \"" + files.certificate_file +
                  "\", key_file: \"" + files.key_file + "\"" + more + " }\n");
  }

  NatsOptions options;
  TemporaryFolder folder{"tls"};
  NatsServer server{users(password)};

 private:
  static std::string users(const std::string& secret, const std::string& more = "") {
    return "no_auth_user: test\nauthorization { timeout: 60, users: [{user: test, password: test}, "
           "{user: relay, password: " +
           secret + more + "}] }\n";
  }

  ChaosProxy proxy_{server.port()};
};

}  // namespace postrider::testing
