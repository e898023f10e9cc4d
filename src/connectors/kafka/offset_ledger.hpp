#pragma once
/// \file
/// Messages are acknowledged one by one and in any order; Kafka keeps one offset per partition.
///
///   offset   10   11   12   14   15        Offsets have gaps: compaction, transaction markers.
///           done done open done open
///                      ▲ the group resumes here

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

namespace postrider::kafka {

struct Position {
  std::int32_t partition = 0;
  std::int64_t offset = 0;
  friend bool operator==(const Position&, const Position&) = default;
};

/// Cost: memory for each unacknowledged record, none for the others.
class OffsetLedger {
 public:
  /// Returns the number of this delivery, which is never used again.
  [[nodiscard]] std::uint64_t deliver(Position record);
  /// Returns where its partition may resume now; nothing when the delivery is not open.
  [[nodiscard]] std::optional<Position> acknowledge(std::uint64_t delivery);
  /// The partition is read again from `start`. Open deliveries from there on are forgotten.
  void rewind(Position start);
  /// Forgets a partition. Returns its open deliveries.
  [[nodiscard]] std::vector<std::uint64_t> revoke(std::int32_t partition);
  [[nodiscard]] bool knows(std::int32_t partition) const { return partitions_.contains(partition); }

 private:
  struct Partition {
    std::multiset<std::int64_t> open;  ///< after a log truncation an offset can come twice
    std::int64_t next = 0;             ///< behind the last one delivered
  };

  std::map<std::uint64_t, Position> deliveries_;
  std::map<std::int32_t, Partition> partitions_;
  std::uint64_t last_delivery_ = 0;
};

}  // namespace postrider::kafka
