// Which identity and which endpoint are chosen. Every endpoint is a loopback double of the test.

#include <algorithm>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "base/base64.hpp"
#include "base/timestamp_text.hpp"
#include "connectors/aws/aws_options.hpp"
#include "connectors/aws/aws_partition.hpp"
#include "connectors/aws/aws_presign.hpp"
#include "support/servers/http_endpoint.hpp"
#include "support/servers/loopback.hpp"

namespace postrider::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

std::string text_between(const std::string& text, const std::string& start, char end) {
  const auto at = text.find(start);
  if (at == std::string::npos) return {};
  return text.substr(at + start.size(), text.find(end, at + start.size()) - at - start.size());
}

/// As STS, it issues a key that is named after the signer's key and the role: SOURCE-ROLE.
Reply issue_credentials(const SeenRequest& request, std::size_t /*before*/) {
  auto reply = Reply::of(200);
  if (request.line.starts_with("POST / ")) {
    const auto signer = text_between(request.header("Authorization"), "Credential=", '/');
    reply.body = "<AccessKeyId>" + (signer.empty() ? "token" : signer) + "-" +
                 text_between(request.body, "RoleArn=", '&') +
                 "</AccessKeyId><SecretAccessKey>c4n4ry</SecretAccessKey>";
  } else if (request.line.starts_with("PUT /latest/api/token ")) {
    reply.body = "session";
  } else if (request.header("X-aws-ec2-metadata-token") != "session") {
    reply.status = 401;
  } else {
    reply.body = request.line.find("/security-credentials/relay ") == std::string::npos
                     ? "relay"
                     : R"({"AccessKeyId":"instance","SecretAccessKey":"c4n4ry",)"
                       R"("Expiration":"2020-01-01T00:00:00Z"})";
  }
  return reply;
}

class AwsIdentity : public ::testing::Test {
 protected:
  AwsConnectionOptions options(const std::string& config, Variables variables = {}) {
    variables.insert({{"AWS_CONFIG_FILE", "${FOLDER}/config"},
                      {"FOLDER", folder_.path()},
                      {"HOME", folder_.path()},
                      {"BOTO_CONFIG", folder_.file("boto")},
                      {"AWS_ENDPOINT_URL_STS", server_.url("")},
                      {"AWS_EC2_METADATA_SERVICE_ENDPOINT", server_.url("")}});
    folder_.write("config", config);
    auto made = aws_options_with(variables);
    made.instance_role = instance_role_;
    return made;
  }
  /// Returns the id of the key that would sign, or the error.
  std::string signer(const std::string& config, const Variables& variables = {}) {
    const auto found = aws::fetch_credentials(options(config, variables), queue_);
    return found ? found->access_key_id : found.error().message;
  }

  const std::string keys_ = "aws_access_key_id = key\naws_secret_access_key = c4n4ry\n";
  const aws::Address queue_ = aws::parse_address("sqs://eu-west-1/123456789012/orders").value();
  TemporaryFolder folder_{"aws"};
  HttpEndpoint server_{issue_credentials};
  bool instance_role_ = false;
};

TEST_F(AwsIdentity, The_role_of_the_chosen_profile_comes_before_the_token_of_the_pod) {
  const auto token = folder_.write("token", "c4n4ry");
  const Variables pod{
      {"AWS_WEB_IDENTITY_TOKEN_FILE", token}, {"AWS_ROLE_ARN", "pod"}, {"AWS_PROFILE", "orders"}};
  const auto base = "[profile base]\nrole_arn = base\nweb_identity_token_file = " + token + "\n";

  EXPECT_EQ(signer(base + "[profile orders]\nsource_profile = base\nrole_arn = orders", pod),
            "token-base-orders");
  EXPECT_EQ(signer("[profile orders]\n" + keys_, pod), "token-pod");
  EXPECT_THAT(signer(base, pod), HasSubstr("orders is missing"));
}

TEST_F(AwsIdentity, Source_profiles_are_followed_to_their_keys_and_a_loop_is_refused) {
  const std::string top = "[default]\nrole_arn: a\nexternal_id = 7\nsource_profile = b\n";

  EXPECT_EQ(
      signer(top + "[profile \"b\"]\nrole_arn = b\nsource_profile = c\n[profile c]\n" + keys_),
      "key-b-a");
  EXPECT_THAT(server_.requests().back().body, HasSubstr("ExternalId=7"));
  EXPECT_EQ(signer("[default]\nrole_arn = a\nsource_profile = default\n" + keys_), "key-a");
  EXPECT_THAT(signer(top + "[profile b]\nrole_arn = b\nsource_profile = default"),
              HasSubstr("loop"));
  EXPECT_THAT(signer(top), HasSubstr("b is missing"));
}

TEST_F(AwsIdentity, A_source_that_is_not_supported_is_never_passed_over) {
  instance_role_ = true;
  for (const auto* setting : {"credential_process = x\n", "sso_role_name = x\n",
                              "role_arn = a\nsource_profile = default\nmfa_serial = x\n"}) {
    EXPECT_THAT(signer("[default]\n" + keys_ + setting), HasSubstr("not supported"));
  }
  folder_.write("boto", "[Credentials]\n" + keys_);
  EXPECT_THAT(signer(""), HasSubstr("not supported"));
  EXPECT_THAT(server_.requests(), IsEmpty());
}

TEST_F(AwsIdentity, The_instance_is_asked_only_on_request_and_last) {
  const std::string allowed = "[default]\ncredential_source = Ec2InstanceMetadata\n";
  EXPECT_THAT(signer(""), HasSubstr("No AWS credentials were found"));
  EXPECT_THAT(signer(allowed, {{"AWS_EC2_METADATA_DISABLED", "true"}}), HasSubstr("DISABLED"));
  EXPECT_THAT(server_.requests(), IsEmpty());

  EXPECT_EQ(signer(allowed), "instance");
  EXPECT_EQ(signer(allowed + "role_arn = a"), "instance-a");
  instance_role_ = true;
  EXPECT_EQ(signer(""), "instance");
  EXPECT_EQ(signer("[default]\n" + keys_), "key");
}

TEST_F(AwsIdentity, Expired_credentials_of_the_instance_are_kept_like_those_of_a_file) {
  instance_role_ = true;
  EXPECT_FALSE(aws::fetch_credentials(options(""), queue_).value().expires_at.has_value());
}

TEST_F(AwsIdentity, An_expiration_may_have_an_offset) {
  for (const std::string time : {"12:00:00Z", "07:00:00-05:00", "17:30:00.123+0530"}) {
    auto reply = Reply::of(200);
    reply.body =
        R"({"AccessKeyId":"a","SecretAccessKey":"c4n4ry","Expiration":"2100-01-01T)" + time + "\"}";
    const HttpEndpoint container(std::vector<Reply>{reply});
    const auto found = aws::fetch_credentials(
        options("", {{"AWS_CONTAINER_CREDENTIALS_FULL_URI", container.url("/keys")}}), queue_);

    EXPECT_EQ(found.value().expires_at, parse_timestamp("2100-01-01T12:00:00.000000Z")) << time;
  }
}

TEST_F(AwsIdentity, A_section_that_botocore_ignores_is_ignored) {
  const auto found = [&](const std::string& title, const std::string& name) {
    return signer(title + "\n" + keys_, {{"AWS_PROFILE", name}});
  };
  EXPECT_EQ(found("[profile 'a b'] # note", "a b"), "key");
  EXPECT_EQ(found("[profile a\\ b]", "a b"), "key");
  EXPECT_EQ(found("[profile \"a's\"]", "a's"), "key");
  EXPECT_THAT(found("[profile a b]", "a b"), HasSubstr("is missing"));
  EXPECT_THAT(found("[profile a's]", "as"), HasSubstr("is missing"));
  EXPECT_THAT(found("[ profile a ]", "a"), HasSubstr("is missing"));
}

TEST_F(AwsIdentity, A_file_that_botocore_refuses_is_never_passed_over) {
  instance_role_ = true;
  const auto valid = "[default]\n" + keys_;
  EXPECT_THAT(signer("\xEF\xBB\xBF" + valid), HasSubstr("byte order mark"));
  EXPECT_THAT(signer(valid + valid), HasSubstr("section [default] twice"));
  EXPECT_THAT(signer(valid + keys_), HasSubstr("setting twice in [default]"));
  folder_.write("credentials", "[default]\nc4n4ry\n");
  EXPECT_EQ(signer("", {{"AWS_SHARED_CREDENTIALS_FILE", folder_.file("credentials")}}),
            "The AWS credentials file has a line without = in [default]. Correct it.");
  EXPECT_THAT(server_.requests(), IsEmpty());
}

TEST_F(AwsIdentity, The_profile_names_endpoints_unless_they_are_to_be_ignored) {
  const std::string config =
      "[default]\nendpoint_url = http://127.0.0.1:1\nservices = own\nuse_fips_endpoint = true\n"
      "[services own]\nsqs =\n  endpoint_url = http://127.0.0.1:2\n";

  EXPECT_EQ(aws::endpoint_of(options(config), queue_, "sqs"), "http://127.0.0.1:2/");
  EXPECT_EQ(aws::endpoint_of(options(config), queue_, "sns"), "http://127.0.0.1:1/");
  EXPECT_EQ(aws::endpoint_of(options(config, {{"AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "true"}}),
                             queue_, "sqs"),
            "https://sqs-fips.eu-west-1.amazonaws.com/");
}

// The expected values are those of botocore 1.45.
TEST(AwsPartitions, Hosts_and_arns_follow_the_region) {
  EXPECT_EQ(aws::host_of("sns", "eusc-de-east-1", {}), "sns.eusc-de-east-1.amazonaws.eu");
  EXPECT_EQ(aws::host_of("sts", "us-isob-east-1", {true, false}),
            "sts-fips.us-isob-east-1.sc2s.sgov.gov");
  EXPECT_EQ(aws::host_of("sqs", "us-gov-west-1", {true, false}), "sqs.us-gov-west-1.amazonaws.com");
  EXPECT_EQ(aws::host_of("sqs", "us-gov-west-1", {true, true}), "sqs-fips.us-gov-west-1.api.aws");
  EXPECT_EQ(aws::parse_address("sns://eusc-de-east-1/123456789012/t").value().partition,
            "aws-eusc");
}

// The signatures are those of aws-msk-iam-sasl-signer-python 1.0.2 at the same time.
TEST(AwsMskToken, It_is_signed_as_by_the_signer_of_AWS) {
  const auto now = parse_timestamp("2026-01-02T03:04:05.000000Z").value();
  const auto url_with = [&](const std::string& session_token) {
    auto token =
        aws::msk_token("eu-west-1", {"AKIDEXAMPLE", "c4n4ry/secret+key", session_token, ""}, now);
    EXPECT_EQ(token.expires_at, now + std::chrono::minutes(15));
    EXPECT_EQ(token.value.find_first_of("+/="), std::string::npos);
    std::ranges::replace(token.value, '-', '+');
    std::ranges::replace(token.value, '_', '/');
    return decode_base64(token.value.append((4 - token.value.size() % 4) % 4, '=')).value();
  };

  EXPECT_EQ(url_with(""),
            "https://kafka.eu-west-1.amazonaws.com/?Action=kafka-cluster%3AConnect"
            "&X-Amz-Algorithm=AWS4-HMAC-SHA256"
            "&X-Amz-Credential=AKIDEXAMPLE%2F20260102%2Feu-west-1%2Fkafka-cluster%2Faws4_request"
            "&X-Amz-Date=20260102T030405Z&X-Amz-Expires=900&X-Amz-SignedHeaders=host"
            "&X-Amz-Signature=4b46f1cee9cd19022f45455dc5e73163d57fad287887059b170db411baba5056"
            "&User-Agent=postrider");
  EXPECT_THAT(url_with("to/ken+=~ x"),
              HasSubstr("=ea21c03705bfb0670c7a7953605ae615a8255a2a3aae2002d0630f0abf3c5668&"));
}

}  // namespace
}  // namespace postrider::testing
