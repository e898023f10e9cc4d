#pragma once
/// \file
/// Finds credentials, in the order of botocore: the environment, the profile's role, a web identity
/// token, the profile's keys, the container's endpoint and, only on request, the EC2 instance.

#include <optional>
#include <string>

#include <postrider/broker/aws.hpp>
#include <postrider/clock.hpp>
#include <postrider/result.hpp>

#include "connectors/aws/aws_address.hpp"

namespace postrider::aws {

struct Credentials {
  std::string access_key_id;
  std::string secret_access_key;
  std::string session_token;  ///< empty for long-term credentials
  std::string source;         ///< where they come from, for messages: "the environment"
  std::optional<Timestamp> expires_at = std::nullopt;
};

/// Uses the first source that is configured. Its failure is not hidden by trying the next one.
///
/// Blocking: each request has `connect_timeout` and five more seconds.
/// Errors: never with `Disposition::reject` or `in_doubt`, because no message is at fault or sent.
[[nodiscard]] Result<Credentials> fetch_credentials(const AwsConnectionOptions& options,
                                                    const Address& address);

/// The URL of the container's credential endpoint. It is empty if none is configured.
/// Errors: `config_invalid` for plain HTTP to a host other than loopback or the ECS or EKS agent.
[[nodiscard]] Result<std::string> container_endpoint(const AwsConnectionOptions& options);

}  // namespace postrider::aws
