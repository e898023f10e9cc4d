#include "connectors/kafka/offset_ledger.hpp"

namespace postrider::kafka {

std::uint64_t OffsetLedger::deliver(Position record) {
  auto& partition = partitions_[record.partition];
  partition.open.insert(record.offset);
  partition.next = record.offset + 1;
  deliveries_[++last_delivery_] = record;
  return last_delivery_;
}

std::optional<Position> OffsetLedger::acknowledge(std::uint64_t delivery) {
  const auto found = deliveries_.find(delivery);
  if (found == deliveries_.end()) return std::nullopt;
  const auto record = found->second;
  deliveries_.erase(found);
  auto& [open, next] = partitions_.at(record.partition);
  open.erase(open.find(record.offset));
  return Position{record.partition, open.empty() ? next : *open.begin()};
}

void OffsetLedger::rewind(Position start) {
  std::erase_if(deliveries_, [&](const auto& delivery) {
    return delivery.second.partition == start.partition && delivery.second.offset >= start.offset;
  });
  auto& [open, next] = partitions_[start.partition];
  open.erase(open.lower_bound(start.offset), open.end());
  next = start.offset;
}

std::vector<std::uint64_t> OffsetLedger::revoke(std::int32_t partition) {
  std::vector<std::uint64_t> revoked;
  for (const auto& [delivery, record] : deliveries_) {
    if (record.partition == partition) revoked.push_back(delivery);
  }
  for (const auto delivery : revoked)
    deliveries_.erase(delivery);
  partitions_.erase(partition);
  return revoked;
}

}  // namespace postrider::kafka
