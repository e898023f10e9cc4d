#pragma once
/// \file
/// Which queue or topic the options name, and the endpoints through which it is reached.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/broker/aws.hpp>
#include <postrider/result.hpp>

#include "connectors/http/http_transfer.hpp"

namespace postrider::aws {

enum class Service : std::uint8_t { sqs, sns };

/// "sqs" or "sns".
[[nodiscard]] std::string_view name_of(Service service) noexcept;

struct Address {
  Service service = Service::sqs;
  std::string partition;  ///< such as "aws" or "aws-cn"
  std::string region;
  std::string account;
  std::string name;

  [[nodiscard]] bool is_fifo() const { return name.ends_with(".fifo"); }
  [[nodiscard]] std::string arn() const;
};

/// Errors: `config_invalid`.
[[nodiscard]] Result<Address> parse_address(std::string_view url);

/// The value of an environment variable. It is empty if the variable is not set.
[[nodiscard]] std::string variable(const AwsConnectionOptions& options, std::string_view name);

/// The URL of `service` ("sqs", "sns" or "sts") for the region of `address`. It ends with a slash.
[[nodiscard]] std::string endpoint_of(const AwsConnectionOptions& options, const Address& address,
                                      std::string_view service);

/// The settings of an HTTP client for `url`. Errors: `config_invalid` if that is no HTTP URL.
[[nodiscard]] Result<http::RequestSettings> http_settings(const AwsConnectionOptions& options,
                                                          const std::string& url,
                                                          std::size_t connections);

/// Every fault of `options`, one sentence each.
[[nodiscard]] std::vector<std::string> faults_of(const AwsConnectionOptions& options);

}  // namespace postrider::aws
