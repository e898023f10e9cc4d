#include <algorithm>
#include <memory>
#include <utility>

#include <postrider/publisher/kafka.hpp>
#include <postrider/route.hpp>

#include "base/prefetch.hpp"
#include "connectors/common/address_check.hpp"
#include "connectors/common/envelope.hpp"
#include "connectors/common/message_limits.hpp"
#include "connectors/kafka/kafka_errors.hpp"
#include "connectors/kafka/kafka_outcome.hpp"
#include "connectors/kafka/kafka_producer.hpp"
#include "connectors/kafka/kafka_run_producer.hpp"
#include "values/event_template.hpp"
#include "values/range_check.hpp"

namespace postrider {
namespace kafka {
namespace {

/// librdkafka cannot split a refused batch, and retries would meet in one again. So for this long,
/// which covers the default retry delays, every record is a batch of its own.
constexpr std::chrono::minutes unbatched_time{15};

Result<EventTemplate> topic_template(const KafkaOptions& options) {
  const bool debezium = options.format.kind == MessageFormat::debezium;
  const auto fallback = debezium ? publisher::debezium_topic : "outbox.events";
  return EventTemplate::parse("The topic", options.topic.empty() ? fallback : options.topic);
}

class KafkaPublisher final : public Publisher {
 public:
  explicit KafkaPublisher(KafkaOptions options)
      : options_(std::move(options)), topic_(topic_template(options_)) {}

  [[nodiscard]] PublisherTraits traits() const override {
    return {
        .name = "kafka", .window = options_.window, .detects_unroutable = true, .takes_runs = true};
  }

  Result<void> submit(std::span<const Message> messages, Deadline deadline) override {
    if (messages.empty()) return {};
    collect();  // so that nothing is given to a producer that failed while it was idle
    if (!producer_) {
      if (auto up = connect(messages.front().timeout, deadline); !up) return up;
    }
    auto now = system_clock().steady();
    const auto grouped =
        grouped_by_partition(messages, options_.format.kind, producer_->partitions());
    for (auto ahead = prefetch_distance; const auto* next : grouped) {
      if (ahead < grouped.size()) prefetch(grouped[ahead++]->event.get());
      const auto& message = *next;
      if (!message.followers.empty() && batching_) {
        const bool is_sent = runs_.send(message, deadline);
        now = system_clock().steady();  // That may have had to connect.
        if (is_sent) continue;
      }
      if (const auto topic = admit(*message.event)) {
        producer_->send(message, *topic, now, outcomes_);
      } else {
        outcomes_.push_back({message.attempt, outcome_of(topic.error())});
      }
    }
    return {};
  }

  std::vector<MessageOutcome> poll(Deadline deadline) override {
    collect();
    for (bool waiting = true; waiting && outcomes_.empty();) {
      waiting = wakeup_.wait(patience(deadline)) && !deadline.passed();
      collect();
    }
    return std::exchange(outcomes_, {});
  }

  void wake() noexcept override { wakeup_.interrupt(); }

  std::vector<MessageOutcome> close(Deadline /*deadline*/) override {
    collect();
    if (producer_) retire("The producer was closed before Kafka had answered.");
    runs_.close(outcomes_);
    return std::exchange(outcomes_, {});
  }

  Result<std::string> check_destination(const Event* event, Deadline deadline) override {
    if (auto up = connect(Route().timeout, deadline); !up) return up.error();
    const auto producer = std::exchange(producer_, nullptr);
    return publisher::check_address("topic", *topic_, event, [&](const std::string& topic) {
      return producer->describe_topic(topic, deadline);
    });
  }

 private:
  Result<void> connect(milliseconds timeout, Deadline deadline) {
    if (const auto faults = validate(options_); !faults.empty()) {
      return invalid_settings(faults.front());
    }
    auto cluster = options_.cluster;
    batching_ = may_batch();
    if (!batching_) cluster.properties.emplace_back("batch.num.messages: 1");
    auto client = Client::connect(RD_KAFKA_PRODUCER, cluster, producer_properties(timeout), wakeup_,
                                  deadline);
    if (!client) return std::move(client).error();
    producer_ = std::make_unique<Producer>(std::move(client).value(), options_);
    return {};
  }

  /// The topic of `event`, or why it can never be sent.
  [[nodiscard]] Result<std::string> admit(const Event& event) const {
    auto fits =
        publisher::check_bytes("The payload", event.payload.size(), traits().most_payload_bytes);
    if (!fits) return std::move(fits).error();
    auto topic = topic_->render(event);
    if (topic && !is_topic_name(*topic)) return error_of(RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION);
    return topic;
  }

  void collect() {
    runs_.collect(outcomes_);
    if (!producer_) return;
    producer_->collect(outcomes_);
    const auto of_refused_batch = [](const auto& one) { return one.outcome.code == batch_refused; };
    if (std::ranges::any_of(outcomes_, of_refused_batch)) {
      unbatched_until_ = system_clock().steady() + unbatched_time;
    }
    if (const auto failure = producer_->failure()) {
      retire(failure->message);
    } else if (batching_ && !may_batch()) {
      retire("The producer was replaced to find the record for which Kafka refused a batch.");
    } else if (producer_->idle() && (batching_ != may_batch() || producer_->worn_out())) {
      producer_.reset();
    }
  }

  void retire(std::string_view reason) {
    producer_->abandon(Outcome::lost_connection(reason), outcomes_);
    producer_.reset();
  }

  [[nodiscard]] bool may_batch() const { return system_clock().steady() >= unbatched_until_; }

  [[nodiscard]] milliseconds patience(Deadline deadline) const {
    const auto expiry =
        std::min(runs_.next_expiry(), producer_ ? producer_->next_expiry() : Instant::max());
    const auto to_expiry = expiry - system_clock().steady();
    return std::min(deadline.remaining(), std::chrono::ceil<milliseconds>(to_expiry));
  }

  const KafkaOptions options_;
  const Result<EventTemplate> topic_;
  Wakeup wakeup_;
  std::unique_ptr<Producer> producer_;
  RunProducer runs_{options_, wakeup_, [this](const Event& event) { return admit(event); }};
  bool batching_ = true;  ///< how `producer_` was made
  Instant unbatched_until_;
  Outcomes outcomes_;  ///< not yet polled; at most a window
};

}  // namespace
}  // namespace kafka

std::vector<std::string> validate(const KafkaOptions& options) {
  auto faults = kafka::faults_of(options.cluster);
  const bool literal = !options.topic.empty() && options.topic.find('{') == std::string::npos;
  if (const auto topic = kafka::topic_template(options); !topic) {
    faults.push_back(topic.error().message);
  } else if (literal && !kafka::is_topic_name(options.topic)) {
    faults.push_back(kafka::error_of(RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION).message);
  }
  publisher::check_format(options.format, faults);
  if (options.tombstones && options.format.kind == MessageFormat::cloudevents_structured) {
    faults.emplace_back(
        "A structured CloudEvent always has a value, so tombstones would have no effect; choose "
        "another format.");
  }
  check_number(faults, "pin_partitions", options.pin_partitions, 0, KafkaOptions::most_partitions);
  check_count(faults, "window", options.window, 1, Route::most_window);
  return faults;
}

std::unique_ptr<Publisher> make_kafka_publisher(KafkaOptions options) {
  return std::make_unique<kafka::KafkaPublisher>(std::move(options));
}

}  // namespace postrider
