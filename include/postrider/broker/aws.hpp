#pragma once
/// \file
/// How to reach Amazon SQS and SNS. Credentials come from the same places as those of the AWS SDKs,
/// but the EC2 instance metadata service is asked only on request: docs/integrations/aws.md.

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include <postrider/clock.hpp>

namespace postrider {

struct AwsConnectionOptions {
  /// sqs://REGION/ACCOUNT/QUEUE, sns://REGION/ACCOUNT/TOPIC, or the ARN of a queue or topic.
  std::string url;
  /// Replaces the region's endpoint: https://HOST or http://HOST:PORT. If it is empty,
  /// AWS_ENDPOINT_URL_SQS, AWS_ENDPOINT_URL_SNS, AWS_ENDPOINT_URL and the profile apply.
  std::string endpoint;
  /// A profile of the shared files. It takes precedence over credentials in the environment.
  std::string profile;
  std::string ca_file;  ///< Trusted CAs. If it is empty, AWS_CA_BUNDLE or the system's apply.
  milliseconds connect_timeout{5'000};  ///< for name, connection and TLS; 100 ms to 10 min
  /// Looks up environment variables, from any thread. If it is empty, those of the process apply.
  std::function<std::optional<std::string>(std::string_view name)> environment;
  bool fips = false;           ///< uses the region's FIPS endpoints, as AWS_USE_FIPS_ENDPOINT does
  bool instance_role = false;  ///< uses the EC2 instance's role if there are no other credentials
};

}  // namespace postrider
