#pragma once
/// \file
/// One membership in a consumer group, from joining to leaving.
///
/// Records are routed to a queue of their own. The client's queue, with rebalances and errors, can
/// then be served while there is no room for records: the member stays in its group however long
/// the database is down, and librdkafka stops fetching when the queue of records is full.

#include <cstdint>
#include <span>
#include <string>

#include <postrider/consumer/kafka.hpp>

#include "broker/kafka/kafka_client.hpp"
#include "consumer/kafka/offset_ledger.hpp"

namespace postrider::kafka {

[[nodiscard]] Properties consumer_properties(const KafkaConsumerOptions& options);

/// Thread safety: one thread at a time.
class GroupMember {
 public:
  /// `connection` becomes part of every tag. Ownership: `wakeup` must outlive the member.
  GroupMember(Client client, std::string topic, std::uint64_t connection, Wakeup& wakeup);

  /// Checks that the topic exists and asks to join; partitions arrive later, in `collect`.
  Result<void> join(Deadline deadline);
  /// Never waits.
  [[nodiscard]] Result<ConsumerBatch> collect(Room room);
  /// Stores offsets. librdkafka commits them periodically, and before it gives up a partition.
  void acknowledge(std::span<const MessageTag> tags);
  /// Commits and tells the group, which then need not wait for the session to time out.
  void leave(Deadline deadline);

 private:
  Result<void> check_topic(Deadline deadline);
  Result<void> serve_group(ConsumerBatch& batch);
  Result<void> take_records(Room room, ConsumerBatch& batch);
  Result<void> rebalance(rd_kafka_event_t* event, ConsumerBatch& batch);

  Client client_;
  Owned<rd_kafka_queue_t> records_;
  std::string topic_;
  std::uint64_t connection_;
  OffsetLedger ledger_;
  std::uint64_t stores_ = 0;  ///< of offsets; the 1st, 2nd, 4th, 8th, … is committed at once
};

}  // namespace postrider::kafka
