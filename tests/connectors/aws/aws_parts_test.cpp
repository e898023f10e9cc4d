// Addresses, encodings and credentials. Nothing here opens a connection.

#include <atomic>
#include <thread>

#include <gmock/gmock.h>

#include <postrider/publisher/aws.hpp>
#include <postrider/testing/manual_clock.hpp>

#include "conformance/common_builders.hpp"
#include "connectors/aws/aws_credential_cache.hpp"
#include "connectors/aws/aws_message.hpp"
#include "connectors/aws/aws_options.hpp"
#include "connectors/aws/aws_wire.hpp"
#include "support/servers/http_endpoint.hpp"
#include "support/servers/loopback.hpp"

namespace postrider::testing {
namespace {

using std::chrono::minutes;
using ::testing::HasSubstr;

aws::Address some_queue() {
  return aws::parse_address("sqs://eu-west-1/123456789012/orders").value();
}

TEST(AwsAddress, A_url_and_an_arn_name_the_same_thing) {
  for (const auto& [url, arn] : std::map<std::string, std::string>{
           {"sqs://eu-west-1/123456789012/a_b-c", "arn:aws:sqs:eu-west-1:123456789012:a_b-c"},
           {"sns://cn-north-1/123456789012/a.fifo",
            "arn:aws-cn:sns:cn-north-1:123456789012:a.fifo"}}) {
    EXPECT_EQ(aws::parse_address(url).value().arn(), arn);
    EXPECT_EQ(aws::parse_address(arn).value().arn(), arn);
  }
}

TEST(AwsAddress, What_could_change_the_host_or_the_request_is_refused) {
  for (const auto* url :
       {"", "sqs:", "sqs://", "sqs://eu-west-1/orders", "sqs://eu-west-1/1234/orders",
        "sqs://a.example#/123456789012/q", "sqs://eu-west-1/123456789012/q\"",
        "sqs://eu-west-1/123456789012/q/", "sqs://eu-west-1/123456789012/.fifo",
        "arn:aws:s3:eu-west-1:123456789012:q", "sns://eu-west-1/123456789012/{type}"}) {
    EXPECT_FALSE(aws::parse_address(url).ok()) << url;
  }
}

TEST(AwsAddress, The_option_and_the_variables_replace_the_endpoint_in_this_order) {
  const auto queue = some_queue();
  EXPECT_EQ(aws::endpoint_of(aws_options_with({}), queue, "sqs"),
            "https://sqs.eu-west-1.amazonaws.com/");
  auto options = aws_options_with({{"AWS_ENDPOINT_URL", "http://127.0.0.1:1"},
                                   {"AWS_ENDPOINT_URL_SQS", "http://127.0.0.1:2/"}});
  EXPECT_EQ(aws::endpoint_of(options, queue, "sqs"), "http://127.0.0.1:2/");
  options.endpoint = "http://127.0.0.1:3";
  EXPECT_EQ(aws::endpoint_of(options, queue, "sqs"), "http://127.0.0.1:3/");
  EXPECT_EQ(aws::endpoint_of(options, queue, "sts"), "http://127.0.0.1:1/");
}

TEST(AwsOptionsCheck, Every_fault_is_reported) {
  auto options = aws_options<AwsOptions>("sqs://eu-west-1/123456789012/orders", 1);
  EXPECT_THAT(validate(options), ::testing::IsEmpty());
  options.endpoint = "http://127.0.0.1:1/path";
  options.format.kind = MessageFormat::cloudevents;
  options.connections = 0;
  EXPECT_THAT(validate(options), ::testing::ElementsAre(HasSubstr("path"), HasSubstr("binary mode"),
                                                        HasSubstr("connections")));
}

TEST(AwsContent, Any_bytes_and_headers_are_encoded_as_allowed_text_and_come_back) {
  const Headers headers{{"empty", ""}, {"a b", "\x01"}, {"postrider-headers", "{}"}, {"ok", "é"}};
  auto payloads = difficult_payloads();
  payloads.emplace_back("\xef\xbf\xbf");
  for (const auto& payload : payloads) {
    auto content = aws::encode_content(payload, aws::Attributes(headers.begin(), headers.end()));
    EXPECT_TRUE(aws::is_allowed_text(content.body));
    Headers decoded(content.attributes.begin(), content.attributes.end());

    aws::decode_content(content.body, decoded);

    EXPECT_TRUE(content.body == payload);
    EXPECT_EQ(decoded, headers);
  }
}

TEST(AwsContent, What_cannot_be_decoded_stays) {
  const Headers foreign{{"postrider-encoding", "base64"}, {"postrider-headers", "["}};
  auto attributes = foreign;
  std::string body = "!";

  aws::decode_content(body, attributes);

  EXPECT_EQ(body, "!");
  EXPECT_EQ(attributes, foreign);
}

TEST(AwsCredentials, The_container_endpoint_is_https_loopback_or_an_agent) {
  const auto is_allowed = [](const std::string& url) {
    return aws::container_endpoint(aws_options_with({{"AWS_CONTAINER_CREDENTIALS_FULL_URI", url}}))
        .ok();
  };
  for (const auto* url : {"http://127.0.0.2:1/c", "http://[::1]/c", "https://agent.example/c"})
    EXPECT_TRUE(is_allowed(url)) << url;
  for (const auto* url : {"http://agent.example/c", "http://192.0.2.1/c", "file:///c"})
    EXPECT_FALSE(is_allowed(url)) << url;
}

TEST(AwsCredentials, A_profile_is_read_from_both_shared_files) {
  const TemporaryFolder folder("aws");
  HttpEndpoint endpoint;
  Variables variables{
      {"AWS_ENDPOINT_URL", endpoint.url("")},
      {"AWS_CONFIG_FILE",
       folder.write("config",
                    "[profile shop]\r\naws_access_key_id = OLD\r\naws_session_token = old\r\n"
                    "[profile sso]\nsso_role_name = x\n")},
      {"AWS_SHARED_CREDENTIALS_FILE",
       folder.write("credentials",
                    "[default]\naws_access_key_id=DEFAULT\naws_secret_access_key=d\n"
                    "[shop]\n# aws_session_token = no\nAWS_ACCESS_KEY_ID = SHOP\n"
                    "aws_secret_access_key = s\naws_session_token = t=\n")}};
  const auto fetch = [&](const std::string& profile) {
    auto options = aws_options_with(variables);
    options.profile = profile;
    return aws::fetch_credentials(options, some_queue());
  };
  EXPECT_EQ(fetch("").value().access_key_id, "DEFAULT");
  EXPECT_THAT(fetch("sso").error().message, HasSubstr("not supported"));
  variables["AWS_PROFILE"] = "shop";
  EXPECT_EQ(fetch("").value().access_key_id, "SHOP");
  EXPECT_EQ(fetch("").value().session_token, "t=");
  variables["AWS_PROFILE"] = "misspelt";
  EXPECT_THAT(fetch("").error().message, HasSubstr("misspelt is missing"));
  variables["AWS_ACCESS_KEY_ID"] = "ENVIRONMENT";
  EXPECT_THAT(fetch("").error().message, HasSubstr("incomplete"));
  variables["AWS_SECRET_ACCESS_KEY"] = "e";
  EXPECT_EQ(fetch("").value().access_key_id, "ENVIRONMENT");
  EXPECT_EQ(fetch("shop").value().access_key_id, "SHOP");
  variables["AWS_SESSION_TOKEN"] = "t\r\nHost: other";
  EXPECT_THAT(fetch("").error().message, HasSubstr("malformed"));
  EXPECT_EQ(endpoint.connections(), 0);
}

/// A source of numbered credentials that are valid for an hour.
class AwsCredentialCache : public ::testing::Test {
 protected:
  struct Source {
    ManualClock clock;
    std::atomic<int> calls{0};
    std::atomic<bool> fails{false};
  };

  std::string key() {
    const auto updated = cache_.update(soon());
    return updated ? cache_.current().access_key_id : updated.error().message;
  }

  std::shared_ptr<Source> source_ = std::make_shared<Source>();
  aws::CredentialCache cache_{
      [source = source_]() -> Result<aws::Credentials> {
        const bool fails = source->fails;
        const auto expires_at = source->clock.wall() + minutes(60);
        const auto number = std::to_string(++source->calls);
        if (fails) return Error{ErrorCode::unavailable, Disposition::retry, "down", "", ""};
        return aws::Credentials{number, "secret", "", "a test", expires_at};
      },
      source_->clock};
};

TEST_F(AwsCredentialCache, Credentials_are_kept_and_replaced_before_they_expire) {
  EXPECT_EQ(key(), "1");
  source_->clock.advance(minutes(54));
  EXPECT_EQ(key(), "1");
  EXPECT_EQ(source_->calls, 1);

  source_->clock.advance(minutes(2));

  for (const auto deadline = soon(); key() == "1" && !deadline.passed();)
    std::this_thread::yield();
  EXPECT_EQ(key(), "2");
}

TEST_F(AwsCredentialCache, A_source_that_fails_matters_only_once_the_credentials_have_expired) {
  EXPECT_EQ(key(), "1");
  source_->fails = true;
  source_->clock.advance(minutes(59));
  EXPECT_EQ(key(), "1");

  source_->clock.advance(minutes(2));

  EXPECT_EQ(key(), "down");
}

TEST_F(AwsCredentialCache, Refused_credentials_are_replaced_at_once) {
  EXPECT_EQ(key(), "1");

  cache_.invalidate();

  EXPECT_EQ(key(), "2");
}

}  // namespace
}  // namespace postrider::testing
