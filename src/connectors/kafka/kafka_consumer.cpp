#include <algorithm>
#include <memory>
#include <utility>

#include <postrider/consumer/kafka.hpp>

#include "connectors/kafka/group_member.hpp"
#include "connectors/kafka/kafka_errors.hpp"
#include "values/range_check.hpp"

namespace postrider {
namespace kafka {
namespace {

/// librdkafka leaves the group when its queue is not served for `max.poll.interval.ms`.
constexpr milliseconds longest_wait{500};

Error closed() {
  return {ErrorCode::unavailable, Disposition::retry,
          "The Kafka consumer is closed. Open it again.", "kafka", ""};
}

class KafkaConsumer final : public Consumer {
 public:
  explicit KafkaConsumer(KafkaConsumerOptions options) : options_(std::move(options)) {}

  [[nodiscard]] ConsumerTraits traits() const override {
    return {.name = "kafka", .queue = "kafka:" + options_.topic};
  }

  Result<void> open(std::size_t /*prefetch*/, Deadline deadline) override {
    close(deadline);
    if (wakeup_.cancelled()) return closed();
    if (const auto faults = validate(options_); !faults.empty()) {
      return invalid_settings(faults.front());
    }
    auto client = Client::connect(RD_KAFKA_CONSUMER, options_.cluster,
                                  consumer_properties(options_), wakeup_, deadline);
    if (!client) return std::move(client).error();
    auto member = std::make_unique<GroupMember>(std::move(client).value(), options_.topic,
                                                connections_ + 1, wakeup_, with_handover_);
    if (auto joined = member->join(deadline); !joined) return joined;
    member_ = std::move(member);
    ++connections_;
    return {};
  }

  Result<ConsumerBatch> poll(Room room, Deadline deadline) override {
    for (bool waiting = true;;) {
      if (!is_open()) return closed();
      auto batch = member_->collect(room);
      if (!batch) member_.reset();
      if (!batch || !batch->empty() || !waiting) return batch;
      waiting = wakeup_.wait(std::min(deadline.remaining(), longest_wait)) && !deadline.passed();
    }
  }

  Result<void> acknowledge(std::span<const MessageTag> tags, Deadline /*deadline*/) override {
    if (!is_open()) return closed();
    member_->acknowledge(tags);
    return {};
  }

  Result<void> report_progress(Deadline /*deadline*/) override {
    return is_open() ? Result<void>() : closed();
  }

  void enable_handover() override { with_handover_ = true; }
  void finish_handover() override {
    if (is_open()) member_->finish_handover();
  }

  Result<std::optional<std::int64_t>> lag(Deadline /*deadline*/) override {
    if (!is_open()) return closed();
    return member_->lag();
  }

  void close(Deadline deadline) noexcept override {
    if (is_open()) member_->leave(deadline);
    member_.reset();
  }

  void wake() noexcept override { wakeup_.interrupt(); }
  void cut() noexcept override { wakeup_.cancel(); }

 private:
  /// After a cut this also ends the membership, whose heartbeats would hold on to its partitions.
  bool is_open() {
    if (wakeup_.cancelled()) member_.reset();
    return member_ != nullptr;
  }

  const KafkaConsumerOptions options_;
  Wakeup wakeup_;
  std::unique_ptr<GroupMember> member_;
  std::uint64_t connections_ = 0;
  bool with_handover_ = false;
};

}  // namespace
}  // namespace kafka

std::vector<std::string> validate(const KafkaConsumerOptions& options) {
  auto faults = kafka::faults_of(options.cluster);
  if (!kafka::is_topic_name(options.topic)) {
    faults.push_back(kafka::error_of(RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION).message);
  }
  if (options.group.empty()) faults.emplace_back("group is empty; name the consumer group.");
  check_duration(faults, "session_timeout", options.session_timeout, std::chrono::seconds(1),
                 std::chrono::minutes(5));
  return faults;
}

std::unique_ptr<Consumer> make_kafka_consumer(KafkaConsumerOptions options) {
  return std::make_unique<kafka::KafkaConsumer>(std::move(options));
}

}  // namespace postrider
