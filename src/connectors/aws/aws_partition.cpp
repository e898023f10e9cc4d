#include "connectors/aws/aws_partition.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

namespace postrider::aws {
namespace {

struct PartitionRow {
  std::string_view region_prefix;
  std::string_view name;
  std::string_view domain;
  std::string_view dual_stack_domain;
};

// Source: partitions.json of botocore 1.45. The last row matches every region.
constexpr auto partition_table = std::to_array<PartitionRow>({
    {"cn-", "aws-cn", "amazonaws.com.cn", "api.amazonwebservices.com.cn"},
    {"eusc-", "aws-eusc", "amazonaws.eu", "api.amazonwebservices.eu"},
    {"us-gov-", "aws-us-gov", "amazonaws.com", "api.aws"},
    {"us-iso-", "aws-iso", "c2s.ic.gov", "api.aws.ic.gov"},
    {"us-isob-", "aws-iso-b", "sc2s.sgov.gov", "api.aws.scloud"},
    {"eu-isoe-", "aws-iso-e", "cloud.adc-e.uk", "api.cloud-aws.adc-e.uk"},
    {"us-isof-", "aws-iso-f", "csp.hci.ic.gov", "api.aws.hci.ic.gov"},
    {"", "aws", "amazonaws.com", "api.aws"},
});

const PartitionRow& partition_row(std::string_view region) noexcept {
  return *std::ranges::find_if(partition_table, [&](const PartitionRow& row) {
    return region.starts_with(row.region_prefix);
  });
}

}  // namespace

std::string_view partition_of(std::string_view region) noexcept {
  return partition_row(region).name;
}

std::string host_of(std::string_view service, std::string_view region, HostVariant variant) {
  const auto& row = partition_row(region);
  // In GovCloud the usual hosts of these services are the FIPS endpoints.
  const bool is_marked = variant.fips && (row.name != "aws-us-gov" || variant.dual_stack);
  return fmt::format("{}{}.{}.{}", service, is_marked ? "-fips" : "", region,
                     variant.dual_stack ? row.dual_stack_domain : row.domain);
}

}  // namespace postrider::aws
