#include "connectors/kafka/kafka_producer.hpp"

#include <algorithm>
#include <bit>

#include "base/check_warning.hpp"
#include "base/prefetch.hpp"
#include "connectors/kafka/kafka_durability.hpp"
#include "connectors/kafka/kafka_errors.hpp"
#include "connectors/kafka/kafka_outcome.hpp"

namespace postrider::kafka {
namespace {

constexpr std::size_t most_topics = 10'000;
/// Just below a broker's default `socket.request.max.bytes`, beyond which it drops the connection.
/// Up to here the topic's own limit decides.
constexpr std::size_t most_record_bytes = 100'000'000;
/// Below a topic's default limit: a larger record travels alone, so a broker that refuses it for
/// its size refuses no other. With 64 KiB a window needs several round trips and the rate halves.
constexpr std::size_t batch_bytes = 512U << 10U;
/// Fewer records are queued so quickly that their order hardly matters.
constexpr std::size_t least_grouped = 256;
/// librdkafka's timer has a resolution of a second. Ours decides; its own frees the record.
constexpr milliseconds timeout_margin{1000};

Owned<rd_kafka_headers_t> headers_of(const Event& event, const publisher::Envelope& envelope,
                                     MessageFormat format) {
  constexpr std::size_t usual_headers = 8;
  Owned<rd_kafka_headers_t> headers(rd_kafka_headers_new(usual_headers));
  const auto add = [&](std::string_view name, std::string_view value) {
    rd_kafka_header_add(headers.get(), name.data(), std::ssize(name), value.data(),
                        std::ssize(value));
  };
  for_each_header(event, envelope, format, publisher::kafka_binding, add);
  for (const auto& [name, value] : envelope.attributes)
    add(name, value);
  return headers;
}

std::int32_t pinned_partition(const rd_kafka_topic_t* topic, const std::string& key, int count) {
  return rd_kafka_msg_partitioner_murmur2(topic, key.data(), key.size(), count, nullptr, nullptr);
}

}  // namespace

Properties producer_properties(milliseconds timeout) {
  return {
      {"enable.idempotence", "true"},
      {"acks", "all"},
      {"message.timeout.ms", std::to_string((timeout + timeout_margin).count())},
      // The Java client's hash, so that other producers put equal keys into the same partition.
      {"partitioner", "murmur2_random"},
      // Each event would wait this long, and an aggregate's next one may wait for its report.
      {"linger.ms", "0"},
      {"batch.size", std::to_string(batch_bytes)},
      {"message.max.bytes", std::to_string(most_record_bytes)},
      // Long enough for a topic that is created on first use, well below the default timeout.
      {"topic.metadata.propagation.max.ms", "5000"},
  };
}

std::vector<const Message*> grouped_by_partition(std::span<const Message> messages,
                                                 MessageFormat format, std::int32_t partitions) {
  const auto count = static_cast<std::size_t>(partitions);
  const bool pays = count > 1 && messages.size() >= std::max(least_grouped, 2 * count);
  std::vector<std::vector<const Message*>> groups(pays ? count : 1);
  std::string key;
  for (auto ahead = prefetch_distance; const auto& message : messages) {
    if (ahead < messages.size()) prefetch(messages[ahead++].event.get());
    const bool has_key = pays && publisher::write_partition_key(*message.event, format, key);
    const auto partition = has_key ? pinned_partition(nullptr, key, partitions) : 0;
    groups[static_cast<std::size_t>(partition)].push_back(&message);
  }
  auto grouped = std::move(groups.front());
  for (const auto& group : std::span(groups).subspan(1))
    grouped.insert(grouped.end(), group.begin(), group.end());
  return grouped;
}

Producer::Producer(Client client, const KafkaOptions& options)
    : options_(options), client_(std::move(client)) {
  client_.keep_alive(lent_);
}

Producer::~Producer() {
  rd_kafka_purge(client_.handle(), RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
  while (client_.next_event()) {
  }
}

bool Producer::send(const Message& message, const std::string& topic, Instant now,
                    Outcomes& outcomes) {
  const auto error = produce(*message.event, topic, ++last_tag_);
  // After a fatal error the message shares the outcome of those in flight.
  if (error != RD_KAFKA_RESP_ERR_NO_ERROR && error != RD_KAFKA_RESP_ERR__FATAL) {
    const DeliveryReport report{error, topic, message.event->payload.size()};
    outcomes.push_back({message.attempt, judge(report, options_.fail_unknown_topic)});
    return false;
  }
  if (error == RD_KAFKA_RESP_ERR_NO_ERROR) lent_->add(last_tag_, message.event);
  const auto expires_at = now + message.timeout;
  flights_.add(last_tag_, {message.attempt, expires_at, reports_});
  next_expiry_ = std::min(next_expiry_, expires_at);
  return error == RD_KAFKA_RESP_ERR_NO_ERROR;
}

rd_kafka_resp_err_t Producer::produce(const Event& event, const std::string& topic,
                                      std::uintptr_t tag) {
  // A handle asks for the topic's metadata at once; a bare name would wait for a timer.
  auto& handle = topics_[topic];
  if (!handle) handle.reset(rd_kafka_topic_new(client_.handle(), topic.c_str(), nullptr));
  if (!handle) return rd_kafka_last_error();

  publisher::wrap_body_into(event, options_.format, publisher::kafka_binding, envelope_);
  const auto value = envelope_.body(event);
  const char* const value_start = options_.tombstones && value.empty() ? nullptr : value.data();
  const bool has_key = publisher::write_partition_key(event, options_.format.kind, key_);
  const std::int32_t partition =
      options_.pin_partitions == 0
          ? RD_KAFKA_PARTITION_UA
          : pinned_partition(handle.get(), has_key ? key_ : event.id.value().to_string(),
                             options_.pin_partitions);
  auto headers = headers_of(event, envelope_, options_.format.kind);
  // The RD_KAFKA_V_ macros are not standard C++.
  // clang-format off
  const auto error = rd_kafka_producev(client_.handle(),
      RD_KAFKA_VTYPE_RKT, handle.get(),
      RD_KAFKA_VTYPE_PARTITION, partition,
      RD_KAFKA_VTYPE_MSGFLAGS, envelope_.document ? RD_KAFKA_MSG_F_COPY : 0,
      RD_KAFKA_VTYPE_KEY, has_key ? key_.data() : nullptr, has_key ? key_.size() : std::size_t{0},
      RD_KAFKA_VTYPE_VALUE, value_start, value.size(),
      RD_KAFKA_VTYPE_HEADERS, headers.get(),
      RD_KAFKA_VTYPE_OPAQUE, std::bit_cast<void*>(tag),
      RD_KAFKA_VTYPE_END);
  // clang-format on
  if (error == RD_KAFKA_RESP_ERR_NO_ERROR) (void)headers.release();  // The record owns them now.
  return error;
}

void Producer::collect(Outcomes& outcomes) {
  while (const auto event = client_.next_event()) {
    if (rd_kafka_event_type(event.get()) == RD_KAFKA_EVENT_DR) take_reports(event.get(), outcomes);
  }
  if (const auto now = system_clock().steady(); now >= next_expiry_) expire(now, outcomes);
}

void Producer::take_reports(rd_kafka_event_t* batch, Outcomes& outcomes) {
  const auto count = rd_kafka_event_message_count(batch);
  const bool alone = count == 1;
  // The reports of other partitions usually follow in the same call of `collect`.
  if (outcomes.size() + count > outcomes.capacity())
    outcomes.reserve(outcomes.size() + flights_.size());
  while (const auto* const record = rd_kafka_event_message_next(batch)) {
    const auto tag = std::bit_cast<std::uintptr_t>(record->_private);
    lent_->erase(tag);
    const auto* const flight = flights_.find(tag);
    if (flight == nullptr) continue;
    // What fails with its producer is not at fault itself, and is left to `abandon`.
    if (record->err != RD_KAFKA_RESP_ERR_NO_ERROR && client_.failure()) continue;
    const DeliveryReport report{
        record->err, rd_kafka_topic_name(record->rkt), record->len,
        rd_kafka_message_status(record) != RD_KAFKA_MSG_STATUS_NOT_PERSISTED, alone};
    outcomes.push_back({flight->attempt, judge(report, options_.fail_unknown_topic)});
    flights_.erase(tag);
    ++reports_;
    partitions_ = std::max(partitions_, record->partition + 1);
  }
}

void Producer::expire(Instant now, Outcomes& outcomes) {
  next_expiry_ = Instant::max();
  for (const auto tag : flights_.ids()) {
    const auto& flight = flights_.at(tag);
    if (flight.expires_at > now) {
      next_expiry_ = std::min(next_expiry_, flight.expires_at);
      continue;
    }
    // While others are answered one partition is in trouble; else the connections may be dead.
    if (flight.reports_before == reports_) silent_ = true;
    outcomes.push_back({flight.attempt, outcome_of(error_of(RD_KAFKA_RESP_ERR__MSG_TIMED_OUT))});
    flights_.erase(tag);
  }
}

void Producer::abandon(const Outcome& outcome, Outcomes& outcomes) {
  for (const auto tag : flights_.ids())
    outcomes.push_back({flights_.at(tag).attempt, outcome});
  flights_.clear();
}

// A request for all topics is the only one that cannot make the broker create one.
Result<std::string> Producer::describe_topic(const std::string& topic, Deadline deadline) const {
  const struct rd_kafka_metadata* received = nullptr;
  const auto error = rd_kafka_metadata(client_.handle(), /*all_topics=*/1, nullptr, &received,
                                       timeout_ms(deadline.remaining()));
  if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return error_of(error);
  const std::unique_ptr<const rd_kafka_metadata_t, void (*)(const rd_kafka_metadata_t*)> metadata(
      received, rd_kafka_metadata_destroy);
  for (int i = 0; i < metadata->topic_cnt; ++i) {
    const auto& known = metadata->topics[i];
    if (topic != known.topic) continue;
    if (known.err != RD_KAFKA_RESP_ERR_NO_ERROR) return error_of(known.err);
    const auto count = std::to_string(known.partition_cnt);
    if (known.partition_cnt >= options_.pin_partitions) {
      return with_check_warning(
          "The topic " + topic + " exists. Its number of partitions is " + count + ".",
          failover_risk(client_, known, deadline));
    }
    return Error{ErrorCode::config_invalid, Disposition::stop,
                 "The topic has fewer partitions than pin_partitions, namely " + count +
                     ". Correct one of the two.",
                 "kafka", ""};
  }
  return Error{ErrorCode::not_found, Disposition::stop,
               "The topic " + topic +
                   " does not exist, or this user may not see it. Create it, or check the ACLs.",
               "kafka", ""};
}

std::optional<Error> Producer::failure() const {
  if (client_.failure() || !silent_) return client_.failure();
  return error_of(RD_KAFKA_RESP_ERR__TIMED_OUT);
}

bool Producer::worn_out() const noexcept {
  return topics_.size() > most_topics;
}

}  // namespace postrider::kafka
