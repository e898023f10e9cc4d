#pragma once
/// \file
/// Options for tests, which never see the AWS settings of the host that runs them.

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <postrider/broker/aws.hpp>

namespace postrider::testing {

using Variables = std::map<std::string, std::string, std::less<>>;

template <class Options = AwsConnectionOptions>
[[nodiscard]] Options aws_options_with(Variables variables) {
  if (!variables.contains("AWS_EC2_METADATA_SERVICE_ENDPOINT")) {
    variables.insert({"AWS_EC2_METADATA_DISABLED", "true"});
  }
  Options options;
  options.environment = [known = std::move(variables)](std::string_view name) {
    const auto found = known.find(name);
    return found == known.end() ? std::nullopt : std::optional(found->second);
  };
  return options;
}

/// Every endpoint is the loopback `port`, and the credentials are those of aws_server.py.
template <class Options>
[[nodiscard]] Options aws_options(const std::string& url, int port) {
  const auto endpoint = "http://127.0.0.1:" + std::to_string(port);
  auto options = aws_options_with<Options>({{"AWS_ENDPOINT_URL", endpoint},
                                            {"AWS_EC2_METADATA_SERVICE_ENDPOINT", endpoint},
                                            {"AWS_ACCESS_KEY_ID", "AKIAEVERYTHING"},
                                            {"AWS_SECRET_ACCESS_KEY", "c4n4ry/secret+key"}});
  options.url = url;
  options.connect_timeout = std::chrono::minutes(1);
  return options;
}

}  // namespace postrider::testing
