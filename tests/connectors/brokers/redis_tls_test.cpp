#include "connectors/brokers/broker_faults.hpp"
#include "connectors/brokers/redis_harness.hpp"

namespace postrider::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

class RedisTls : public ::testing::Test {
 protected:
  void SetUp() override { broker_ = harness_maker<RedisHarness>("both pass", true)(); }

  /// The outcome's kind, code and detail, for a new publisher.
  std::string send_to(const std::string& scheme, const std::string& host, int port) {
    auto options = broker_->options;
    options.url = scheme + "://relay:s3cret@" + host + ":" + std::to_string(port);
    const auto outcome = OwningSender(make_redis_publisher(options)).try_send({sendable()}).at(0);
    return std::string(to_string(outcome.kind)) + " " + outcome.code + " " + outcome.detail;
  }
  std::string send(const std::string& host = "localhost") {
    return send_to("rediss", host, broker_->tls->port);
  }
  void serve(const CertificateFiles& files) {
    broker_->server.call(
        {"CONFIG", "SET", "tls-cert-file", files.certificate_file, "tls-key-file", files.key_file});
  }

  std::unique_ptr<RedisHarness> broker_;
};

TEST_F(RedisTls, F74_only_a_valid_certificate_for_the_host_is_accepted) {
  auto& trusted = broker_->tls->authority;
  TestAuthority stranger(broker_->tls->folder.path(), "stranger");
  for (const auto& files : {trusted.issue("expired", {{"localhost"}, {}, -7200, -3600}),
                            trusted.issue("other-host", {{"elsewhere.example"}, {"127.0.0.1"}}),
                            stranger.issue("unknown-authority", {{"localhost"}, {}})}) {
    serve(files);
    EXPECT_THAT(send(), HasSubstr("unavailable auth_failed The certificate of Redis is not"));
  }
  serve(trusted.issue("name-only", {{"localhost"}, {}}));
  EXPECT_THAT(send("127.0.0.1"), HasSubstr("IP address mismatch"));
  EXPECT_THAT(broker_->received(), IsEmpty());

  EXPECT_THAT(send(), HasSubstr("confirmed"));
}

TEST_F(RedisTls, Without_ca_file_a_private_authority_is_not_trusted) {
  broker_->options.ca_file.clear();

  EXPECT_THAT(send(), HasSubstr("is not trusted"));
}

TEST_F(RedisTls, A_missing_client_certificate_is_a_named_outage_only_where_one_is_required) {
  broker_->options.certificate_file = broker_->options.key_file = "";
  for (const auto* version : {"TLSv1.2", "TLSv1.3"}) {
    broker_->server.call({"CONFIG", "SET", "tls-protocols", version, "tls-auth-clients", "yes"});
    EXPECT_THAT(send(), ::testing::ContainsRegex("unavailable auth_failed.*certificate_file"));

    broker_->server.call({"CONFIG", "SET", "tls-auth-clients", "no"});
    EXPECT_THAT(send(), HasSubstr("confirmed")) << version;
  }
}

TEST_F(RedisTls, A_file_that_cannot_be_used_is_named) {
  broker_->options.key_file = broker_->tls->server.key_file;
  EXPECT_THAT(send(), HasSubstr("config_invalid certificate_file or key_file cannot be used"));

  broker_->options.ca_file = broker_->tls->folder.file("missing.pem");
  EXPECT_THAT(send(), HasSubstr("config_invalid ca_file cannot be used"));
}

TEST_F(RedisTls, F74_the_wrong_scheme_for_a_port_sends_nothing_and_says_what_to_do) {
  broker_->options.connect_timeout = milliseconds(300);
  EXPECT_THAT(send_to("rediss", "127.0.0.1", broker_->server.port()), HasSubstr("its TLS port"));

  broker_->options = {};
  EXPECT_THAT(send_to("redis", "127.0.0.1", broker_->tls->port), HasSubstr("write rediss://"));
  EXPECT_THAT(broker_->received(), IsEmpty());
}

}  // namespace
}  // namespace postrider::testing
