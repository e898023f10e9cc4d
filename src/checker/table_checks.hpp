#pragma once
/// \file
/// The checks on what the tables hold. They are sound on a live system, although each record may
/// come from a later snapshot than the one before it. Cost: bounded memory.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "checker/records.hpp"
#include "checker/rules.hpp"

namespace postrider::checker {

class TableChecks {
 public:
  explicit TableChecks(Report report) : report_(std::move(report)) {}

  void see(const StoredPartitions& table);
  void see(const StoredEvent& event);
  void see(const OrphanDelivery& delivery);
  void see(const OrphanLock& lock);

 private:
  /// The first delivery of a lane that holds its successors back.
  struct Head {
    std::int64_t seq = 0;
    Timestamp since;
  };
  /// About 20 MB. Order is not checked in further blocked lanes.
  static constexpr std::size_t most_heads = 100'000;

  void check_partition(const StoredPartition& partition, std::optional<std::int64_t> last_seq);
  void check_slot(const StoredEvent& event);
  void check_delivery(const StoredEvent& event, const StoredDelivery& row, bool latest);
  void check_order(const StoredEvent& event, const StoredDelivery& row);

  Report report_;
  Timestamp began_at_;
  std::map<std::pair<std::string, std::string>, Head> heads_;  // by route and ordering key
};

}  // namespace postrider::checker
