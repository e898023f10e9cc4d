#pragma once
/// \file
/// Compares a relay's leases with the fencing tokens that a store has read.

#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include <postrider/store_values.hpp>

namespace postrider::store {

/// The fencing token of each partition, by its number.
using PartitionTokens = std::map<std::int64_t, std::int64_t>;

/// Returns the value of `ClaimedBatch::lost`.
[[nodiscard]] inline std::vector<Partition> lost_leases(std::span<const Lease> leases,
                                                        const PartitionTokens& tokens) {
  std::vector<Partition> lost;
  for (const auto& lease : leases) {
    const auto stored = tokens.find(lease.partition.value());
    if (stored == tokens.end() || stored->second != lease.token.value())
      lost.push_back(lease.partition);
  }
  return lost;
}

}  // namespace postrider::store
