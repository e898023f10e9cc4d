#pragma once
/// \file
/// The partitions of AWS, each of which has its own ARNs and domains.

#include <string>
#include <string_view>

namespace postrider::aws {

/// Returns the name of the partition that `region` is in, and "aws" for an unknown region.
[[nodiscard]] std::string_view partition_of(std::string_view region) noexcept;

struct HostVariant {
  bool fips = false;
  bool dual_stack = false;
};

/// Returns the host of `service` ("sqs", "sns" or "sts") in `region`.
[[nodiscard]] std::string host_of(std::string_view service, std::string_view region,
                                  HostVariant variant);

}  // namespace postrider::aws
