#pragma once
/// \file
/// Partitions in the rows and parameters of MariaDB's statements.

#include <span>
#include <vector>

#include "store/mariadb/connection/mariadb_query.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store::mariadb {

/// Reads the columns of an event and the slot that follows them.
[[nodiscard]] inline ClaimedEvent claimed_event(const Query& row, int first_column, Timestamp now,
                                                int partitions) {
  const auto slot = static_cast<int>(row.integer(first_column + event_column_count));
  return as_claimed(event_in(row, first_column), Partition(slot % partitions), now);
}

/// The numbers of these partitions, for IN.
[[nodiscard]] inline std::vector<std::int64_t> numbers_of(std::span<const Partition> partitions) {
  std::vector<std::int64_t> numbers;
  numbers.reserve(partitions.size());
  for (const auto partition : partitions)
    numbers.push_back(partition.value());
  return numbers;
}

}  // namespace postrider::store::mariadb
