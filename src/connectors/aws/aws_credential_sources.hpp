#pragma once
/// \file
/// The services that issue temporary credentials. Each function blocks for its requests.

#include <string>

#include "connectors/aws/aws_credentials.hpp"
#include "connectors/aws/aws_profile.hpp"

namespace postrider::aws {

/// An error that pauses the route until an operator has acted.
[[nodiscard]] Error no_credentials(std::string message);
/// Refuses credentials that are incomplete or could not be written into a header.
[[nodiscard]] Result<Credentials> checked(Credentials found);

/// `role` has role_arn and web_identity_token_file, and may have role_session_name.
[[nodiscard]] Result<Credentials> assume_role_with_token(const AwsConnectionOptions& options,
                                                         const Address& address, Profile role);
/// `role` has role_arn, and may have role_session_name, external_id and duration_seconds.
[[nodiscard]] Result<Credentials> assume_role(const AwsConnectionOptions& options,
                                              const Address& address, Profile role,
                                              const Credentials& source);
[[nodiscard]] Result<Credentials> ask_container(const AwsConnectionOptions& options,
                                                const std::string& url);
/// Uses version 2 of the EC2 instance metadata service.
[[nodiscard]] Result<Credentials> ask_instance(const AwsConnectionOptions& options,
                                               const SharedFiles& files);

}  // namespace postrider::aws
