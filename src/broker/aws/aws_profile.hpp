#pragma once
/// \file
/// The shared files of the AWS tools: ~/.aws/config and ~/.aws/credentials.

#include <map>
#include <optional>
#include <string>

#include <postrider/broker/aws.hpp>

namespace postrider::aws {

using Profile = std::map<std::string, std::string>;

/// The settings of a profile. Those of the credentials file take precedence. It is empty if
/// neither file has the profile.
[[nodiscard]] Profile read_profile(const AwsConnectionOptions& options, const std::string& name);

/// The content of a file without surrounding white space. Returns nothing if the file cannot be
/// read or has more than 1 MiB.
[[nodiscard]] std::optional<std::string> read_small_file(const std::string& path);

}  // namespace postrider::aws
