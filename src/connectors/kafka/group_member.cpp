#include "connectors/kafka/group_member.hpp"

#include <algorithm>
#include <bit>
#include <map>
#include <string_view>
#include <utility>

#include "base/repeated_headers.hpp"
#include "base/text.hpp"
#include "connectors/kafka/kafka_errors.hpp"

namespace postrider::kafka {
namespace {

using PartitionList = rd_kafka_topic_partition_list_t;

/// Fetching stops above this many KiB; one fetch may add as many again, or one larger batch.
constexpr int buffered_kib = 16 << 10;
/// What was acknowledged this long before a crash comes again, and is skipped by the inbox.
constexpr milliseconds commit_interval{1000};
/// Heartbeats also bring the news of a rebalance.
constexpr int heartbeats_per_session = 10;
constexpr int leave_turn_ms = 10;
constexpr int committed_timeout_ms = 2'000;
/// Records in a partition that was just added wait this long. librdkafka's default is 5 minutes.
constexpr milliseconds metadata_interval{15'000};

/// A publisher waits for a topic or a grant message by message; a consumer can do nothing at all.
Result<void> checked(rd_kafka_resp_err_t native) {
  if (native == RD_KAFKA_RESP_ERR_NO_ERROR) return {};
  auto error = error_of(native);
  if (native == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION)
    error.message = "A partition is gone. Check whether the topic was deleted.";
  if (error.code == ErrorCode::not_found || error.code == ErrorCode::permission_denied) {
    error.disposition = Disposition::stop;
  } else if (error.disposition != Disposition::stop) {
    error.disposition = Disposition::retry;
  }
  return error;
}

std::string bytes_of(const void* bytes, std::size_t size) {
  return bytes == nullptr ? std::string() : std::string(static_cast<const char*>(bytes), size);
}

/// Of a repeated name the last value keeps the name, as in Kafka's own clients.
Headers headers_of(const rd_kafka_message_t& record) {
  HeaderList headers;
  rd_kafka_headers_t* list = nullptr;
  if (rd_kafka_message_headers(&record, &list) != RD_KAFKA_RESP_ERR_NO_ERROR) return {};
  const char* name = nullptr;
  const void* value = nullptr;
  std::size_t size = 0;
  for (std::size_t i = 0; rd_kafka_header_get_all(list, i, &name, &value, &size) == 0; ++i)
    headers.emplace_back(name, bytes_of(value, size));
  return number_repeated<Headers>(std::move(headers), PlainValue::last);
}

IncomingMessage message_of(const rd_kafka_message_t& record, const std::string& topic) {
  const auto partition = std::to_string(record.partition);
  const auto offset = std::to_string(record.offset);
  const auto timestamp = std::to_string(rd_kafka_message_timestamp(&record, nullptr));
  IncomingMessage message;
  message.headers = headers_of(record);
  message.body = bytes_of(record.payload, record.len);
  message.key = bytes_of(record.key, record.key_len);
  message.topic = topic;
  // With the time, because offsets are used again after a topic was created again or truncated.
  message.position = topic + ':' + partition + ':' + offset + ':' + timestamp;
  message.properties = {
      {"broker", "kafka"}, {"partition", partition}, {"offset", offset}, {"timestamp", timestamp}};
  if (record.payload == nullptr) message.properties["tombstone"] = "true";
  return message;
}

Result<void> change_assignment(rd_kafka_t* handle, const PartitionList* partitions, bool assigned) {
  const char* const protocol = rd_kafka_rebalance_protocol(handle);
  if (protocol == nullptr || std::string_view(protocol) != "COOPERATIVE") {
    return checked(rd_kafka_assign(handle, assigned ? partitions : nullptr));
  }
  const auto change = assigned ? rd_kafka_incremental_assign : rd_kafka_incremental_unassign;
  const Owned<rd_kafka_error_t> error(change(handle, partitions));
  return checked(rd_kafka_error_code(error.get()));
}

}  // namespace

Properties consumer_properties(const KafkaConsumerOptions& options) {
  Properties properties{
      {"group.id", options.group},
      // Only what `acknowledge` has stored is ever committed.
      {"enable.auto.offset.store", "false"},
      {"enable.auto.commit", "true"},
      {"auto.commit.interval.ms", std::to_string(commit_interval.count())},
      // The default would skip everything that was published before the group's first start.
      {"auto.offset.reset", "earliest"},
      {"check.crcs", "true"},
      {"enable.partition.eof", "true"},
      {"topic.metadata.refresh.interval.ms", std::to_string(metadata_interval.count())},
      {"queued.max.messages.kbytes", std::to_string(buffered_kib)},
  };
  // With the protocol of KIP-848 the broker sets both intervals, and librdkafka refuses ours.
  if (lower_case(property_of(options.cluster, "group.protocol").value_or("")) != "consumer") {
    const auto session_ms = options.session_timeout.count();
    properties.emplace_back("session.timeout.ms", std::to_string(session_ms));
    properties.emplace_back("heartbeat.interval.ms",
                            std::to_string(session_ms / heartbeats_per_session));
  }
  return properties;
}

GroupMember::GroupMember(Client client, std::string topic, std::uint64_t connection, Wakeup& wakeup,
                         bool with_handover)
    : client_(std::move(client)),
      records_(rd_kafka_queue_new(client_.handle())),
      topic_(std::move(topic)),
      connection_(connection),
      with_handover_(with_handover) {
  wakeup.watch(records_.get());
}

Result<void> GroupMember::join(Deadline deadline) {
  if (auto there = check_topic(deadline); !there) return there;
  const Owned<PartitionList> topics(rd_kafka_topic_partition_list_new(1));
  rd_kafka_topic_partition_list_add(topics.get(), topic_.c_str(), RD_KAFKA_PARTITION_UA);
  return checked(rd_kafka_subscribe(client_.handle(), topics.get()));
}

Result<void> GroupMember::check_topic(Deadline deadline) {
  const Owned<rd_kafka_topic_t> topic(
      rd_kafka_topic_new(client_.handle(), topic_.c_str(), nullptr));
  if (!topic) return checked(rd_kafka_last_error());
  const rd_kafka_metadata_t* metadata = nullptr;
  auto error = rd_kafka_metadata(client_.handle(), /*all_topics=*/0, topic.get(), &metadata,
                                 timeout_ms(deadline.remaining()));
  if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return checked(error);
  if (metadata->topic_cnt > 0) error = metadata->topics->err;
  rd_kafka_metadata_destroy(metadata);
  return checked(error);
}

Result<ConsumerBatch> GroupMember::collect(Room room) {
  ConsumerBatch batch;
  // In this order, so that no message of a batch is revoked by the same batch.
  if (auto served = serve_group(batch); !served) return served.error();
  if (revocation_) return batch;
  for (const auto& log : watch_.poll()) {
    if (auto rewound = rewind(log, batch); !rewound) return rewound.error();
  }
  if (auto taken = take_records(room, batch); !taken) return taken.error();
  return batch;
}

Result<void> GroupMember::serve_group(ConsumerBatch& batch) {
  if (std::exchange(may_hand_over_, false) && revocation_) {
    if (auto done = rebalance(std::exchange(revocation_, {}).get(), batch); !done) return done;
  }
  while (auto event = client_.next_event()) {
    if (client_.failure()) return *client_.failure();
    if (rd_kafka_event_type(event.get()) == RD_KAFKA_EVENT_REBALANCE) {
      if (revocation_) {
        if (auto done = rebalance(std::exchange(revocation_, {}).get(), batch); !done) return done;
      }
      // Lost partitions may have a new owner already, so there is nothing to wait for.
      if (with_handover_ &&
          rd_kafka_event_error(event.get()) == RD_KAFKA_RESP_ERR__REVOKE_PARTITIONS &&
          rd_kafka_assignment_lost(client_.handle()) == 0) {
        revocation_ = std::move(event);
        batch.handover = true;
      } else if (auto done = rebalance(event.get(), batch); !done) {
        return done;
      }
      continue;
    }
    // librdkafka recovers from the others by itself, such as the loss of one broker.
    auto reported = checked(rd_kafka_event_error(event.get()));
    if (!reported && reported.error().disposition == Disposition::stop) return reported;
  }
  return {};
}

Result<void> GroupMember::rebalance(rd_kafka_event_t* event, ConsumerBatch& batch) {
  const bool assigned = rd_kafka_event_error(event) == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;
  const auto* const list = rd_kafka_event_topic_partition_list(event);
  for (const auto& entry : std::span(list->elems, static_cast<std::size_t>(list->cnt))) {
    if (assigned) {
      const Owned<rd_kafka_queue_t> fetched(
          rd_kafka_queue_get_partition(client_.handle(), entry.topic, entry.partition));
      if (!fetched) return checked(RD_KAFKA_RESP_ERR__STATE);
      rd_kafka_queue_forward(fetched.get(), records_.get());
    } else {
      for (const auto delivery : ledger_.revoke(entry.partition))
        batch.revoked.push_back({connection_, delivery});
      next_offsets_.erase(entry.partition);
      watch_.forget(entry.partition);
    }
  }
  if (assigned) note_committed(*list);
  return change_assignment(client_.handle(), list, assigned);
}

void GroupMember::note_committed(const PartitionList& assigned) {
  if (assigned.cnt == 0) return;
  const Owned<PartitionList> list(rd_kafka_topic_partition_list_copy(&assigned));
  // If this fails, the offsets stay negative, and records that were deleted go unnoticed.
  (void)rd_kafka_committed(client_.handle(), list.get(), committed_timeout_ms);
  for (const auto& entry : std::span(list->elems, static_cast<std::size_t>(list->cnt)))
    next_offsets_[entry.partition] = entry.offset;
}

std::size_t GroupMember::advance_to(Position record) {
  auto& next = next_offsets_.try_emplace(record.partition, -1).first->second;
  const auto expected = std::exchange(next, record.offset + 1);
  if (expected < 0 || record.offset <= expected) return 0;
  // Compaction and transactions also leave gaps, but they do not move the start of the log.
  std::int64_t low = -1;
  std::int64_t high = -1;
  (void)rd_kafka_get_watermark_offsets(client_.handle(), topic_.c_str(), record.partition, &low,
                                       &high);
  return low > expected ? static_cast<std::size_t>(std::min(low, record.offset) - expected) : 0;
}

/// A partition can end with transaction markers and aborted records, which are never delivered.
/// They count as one record that is acknowledged at once, so that the lag returns to 0.
void GroupMember::reach_end(rd_kafka_event_t* event, ConsumerBatch& batch) {
  const std::unique_ptr<rd_kafka_topic_partition_t, void (*)(rd_kafka_topic_partition_t*)> end(
      rd_kafka_event_topic_partition(event), rd_kafka_topic_partition_destroy);
  if (!end || !ledger_.knows(end->partition) || end->offset <= next_offsets_[end->partition])
    return;
  const Position last{end->partition, end->offset - 1};
  batch.vanished += advance_to(last);
  const MessageTag tag{connection_, ledger_.deliver(last)};
  acknowledge({&tag, 1});
}

Result<void> GroupMember::rewind(const ReplacedLog& log, ConsumerBatch& batch) {
  const Owned<PartitionList> list(rd_kafka_topic_partition_list_new(1));
  auto* const entry = rd_kafka_topic_partition_list_add(list.get(), topic_.c_str(), log.partition);
  entry->offset = log.resume_at;
  // librdkafka's periodic commit never lowers an offset.
  (void)rd_kafka_offsets_store(client_.handle(), list.get());
  (void)rd_kafka_commit(client_.handle(), list.get(), /*async=*/1);
  // Records that were fetched before this call are discarded, so there is no need to wait.
  const Owned<rd_kafka_error_t> error(
      rd_kafka_seek_partitions(client_.handle(), list.get(), /*timeout_ms=*/0));
  const auto sought = error ? rd_kafka_error_code(error.get()) : entry->err;
  if (sought != RD_KAFKA_RESP_ERR_NO_ERROR && sought != RD_KAFKA_RESP_ERR__IN_PROGRESS)
    return checked(sought);
  const auto next = std::exchange(next_offsets_[log.partition], log.resume_at);
  if (log.former_end > next) batch.vanished += static_cast<std::size_t>(log.former_end - next);
  ledger_.rewind({log.partition, log.resume_at});
  return {};
}

std::optional<std::int64_t> GroupMember::lag() const {
  std::optional<std::int64_t> sum;
  for (const auto& [partition, next] : next_offsets_) {
    std::int64_t low = -1;
    std::int64_t high = -1;
    (void)rd_kafka_get_watermark_offsets(client_.handle(), topic_.c_str(), partition, &low, &high);
    const auto start = std::max({next, low, std::int64_t{0}});
    if (high >= 0) sum = sum.value_or(0) + std::max<std::int64_t>(high - start, 0);
  }
  return sum;
}

Result<void> GroupMember::take_records(Room room, ConsumerBatch& batch) {
  while (room.any()) {
    const Owned<rd_kafka_event_t> event(rd_kafka_queue_poll(records_.get(), 0));
    if (!event) break;
    if (rd_kafka_event_error(event.get()) == RD_KAFKA_RESP_ERR__PARTITION_EOF) {
      reach_end(event.get(), batch);
      continue;
    }
    // librdkafka goes on behind a record that it cannot read; committing there would lose it.
    if (auto read = checked(rd_kafka_event_error(event.get())); !read) return read;
    const auto* const record = rd_kafka_event_message_next(event.get());
    if (record == nullptr) continue;
    // Kafka does not count deliveries. If a record killed the last owner, it ends up being first.
    const bool first = !ledger_.knows(record->partition);
    auto& message = batch.messages.emplace_back(message_of(*record, topic_));
    message.tag = {connection_, ledger_.deliver({record->partition, record->offset})};
    message.redelivered = first;
    batch.vanished += advance_to({record->partition, record->offset});
    watch_.note(*record);
    room.take(message);
  }
  return {};
}

void GroupMember::acknowledge(std::span<const MessageTag> tags) {
  std::map<std::int32_t, std::int64_t> offsets;
  for (const auto& tag : tags) {
    if (tag.connection != connection_) continue;
    if (const auto next = ledger_.acknowledge(tag.number)) offsets[next->partition] = next->offset;
  }
  if (offsets.empty()) return;
  const Owned<PartitionList> list(rd_kafka_topic_partition_list_new(1));
  for (const auto& [partition, offset] : offsets)
    rd_kafka_topic_partition_list_add(list.get(), topic_.c_str(), partition)->offset = offset;
  // Fails only for a partition that is no longer ours; its next owner gets the records again.
  (void)rd_kafka_offsets_store(client_.handle(), list.get());
  // A process that crashes within every commit interval would otherwise never advance.
  if (std::has_single_bit(++stores_)) (void)rd_kafka_commit(client_.handle(), nullptr, /*async=*/1);
}

void GroupMember::leave(Deadline deadline) {
  ConsumerBatch unreported;
  if (revocation_) (void)rebalance(std::exchange(revocation_, {}).get(), unreported);
  const Owned<rd_kafka_queue_t> events(rd_kafka_queue_new(client_.handle()));
  const Owned<rd_kafka_error_t> error(
      rd_kafka_consumer_close_queue(client_.handle(), events.get()));
  while (!error && rd_kafka_consumer_closed(client_.handle()) == 0 && !deadline.passed()) {
    const Owned<rd_kafka_event_t> event(rd_kafka_queue_poll(events.get(), leave_turn_ms));
    if (rd_kafka_event_type(event.get()) != RD_KAFKA_EVENT_REBALANCE) continue;
    (void)rebalance(event.get(), unreported);
  }
}

}  // namespace postrider::kafka
