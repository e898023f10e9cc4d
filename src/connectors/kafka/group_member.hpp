#pragma once
/// \file
/// One membership in a consumer group, from joining to leaving.
///
/// Records are routed to a queue of their own. The client's queue, with rebalances and errors, can
/// then be served while there is no room for records: the member stays in its group however long
/// the database is down, and librdkafka stops fetching when the queue of records is full.

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>

#include <postrider/consumer/kafka.hpp>

#include "connectors/kafka/kafka_client.hpp"
#include "connectors/kafka/log_watch.hpp"
#include "connectors/kafka/offset_ledger.hpp"

namespace postrider::kafka {

[[nodiscard]] Properties consumer_properties(const KafkaConsumerOptions& options);

/// Thread safety: one thread at a time.
class GroupMember {
 public:
  /// `connection` becomes part of every tag. Ownership: `wakeup` must outlive the member.
  GroupMember(Client client, std::string topic, std::uint64_t connection, Wakeup& wakeup,
              bool with_handover);

  /// Checks that the topic exists and asks to join; partitions arrive later, in `collect`.
  Result<void> join(Deadline deadline);
  /// Never waits.
  [[nodiscard]] Result<ConsumerBatch> collect(Room room);
  /// Stores offsets. librdkafka commits them periodically, and before it gives up a partition.
  void acknowledge(std::span<const MessageTag> tags);
  /// The next `collect` gives up the partitions that the group has asked for.
  void finish_handover() { may_hand_over_ = true; }
  /// Of this member's partitions, as of their last fetch.
  [[nodiscard]] std::optional<std::int64_t> lag() const;
  /// Commits and tells the group, which then need not wait for the session to time out.
  void leave(Deadline deadline);

 private:
  Result<void> check_topic(Deadline deadline);
  Result<void> serve_group(ConsumerBatch& batch);
  Result<void> take_records(Room room, ConsumerBatch& batch);
  Result<void> rebalance(rd_kafka_event_t* event, ConsumerBatch& batch);
  void note_committed(const rd_kafka_topic_partition_list_t& assigned);
  /// Returns how many records before this one were deleted unread.
  [[nodiscard]] std::size_t advance_to(Position record);
  void reach_end(rd_kafka_event_t* event, ConsumerBatch& batch);
  Result<void> rewind(const ReplacedLog& log, ConsumerBatch& batch);

  Client client_;
  Owned<rd_kafka_queue_t> records_;
  std::string topic_;
  std::uint64_t connection_;
  OffsetLedger ledger_;
  LogWatch watch_{client_.handle(), topic_};
  std::map<std::int32_t, std::int64_t> next_offsets_;  ///< to be read; negative if unknown
  const bool with_handover_;
  Owned<rd_kafka_event_t> revocation_;  ///< The group waits until this event is answered.
  bool may_hand_over_ = false;
  std::uint64_t stores_ = 0;  ///< of offsets; the 1st, 2nd, 4th, 8th, … is committed at once
};

}  // namespace postrider::kafka
