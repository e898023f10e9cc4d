#pragma once
/// \file
/// The shared files of the AWS tools: ~/.aws/config and ~/.aws/credentials.

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include <postrider/broker/aws.hpp>

namespace postrider::aws {

/// A nested setting is named like "sqs.endpoint_url".
using Profile = std::map<std::string, std::string>;

/// Both files, read once and as botocore reads them. A missing file is empty.
class SharedFiles {
 public:
  explicit SharedFiles(const AwsConnectionOptions& options);

  /// The profile that the options or the environment name, or else "default".
  [[nodiscard]] const std::string& chosen() const noexcept { return chosen_; }
  /// Why botocore would refuse one of the files, or else empty.
  [[nodiscard]] const std::string& fault() const noexcept { return fault_; }
  [[nodiscard]] bool has_profile(const std::string& name) const;
  /// The settings of both files. Those of the credentials file take precedence.
  [[nodiscard]] Profile profile(const std::string& name) const;
  [[nodiscard]] Profile in_config(const std::string& name) const;
  [[nodiscard]] Profile in_credentials(const std::string& name) const;
  /// The section [services NAME].
  [[nodiscard]] Profile services(const std::string& name) const;

 private:
  std::string chosen_;
  std::string fault_;
  std::map<std::string, Profile> config_;  ///< by "profile NAME" or "services NAME"
  std::map<std::string, Profile> credentials_;
};

/// The value of an environment variable, or else of the chosen profile's setting `key`.
[[nodiscard]] std::string setting_of(const AwsConnectionOptions& options, const SharedFiles& files,
                                     std::string_view variable_name, const std::string& key);

/// Whether botocore would find keys in a file of its predecessor boto, such as ~/.boto.
[[nodiscard]] bool has_legacy_keys(const AwsConnectionOptions& options);

/// The content of a file without surrounding white space. Returns nothing if the file cannot be
/// read or has more than 1 MiB.
[[nodiscard]] std::optional<std::string> read_small_file(const std::string& path);

}  // namespace postrider::aws
