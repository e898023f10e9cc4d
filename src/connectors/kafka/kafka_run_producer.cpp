#include "connectors/kafka/kafka_run_producer.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <string_view>

#include "connectors/common/envelope.hpp"

namespace postrider::kafka {
namespace {

constexpr std::chrono::minutes pause_after_failure{1};
/// Far shorter than the time for which a broker remembers a producer.
constexpr std::chrono::minutes key_lifetime{1};
constexpr std::size_t max_known_keys = 10'000;
/// The code for a follower at which its run was cut.
constexpr std::string_view not_sent = "not_sent";

}  // namespace

RunProducer::RunProducer(const KafkaOptions& options, Wakeup& wakeup, Admit admit)
    : options_(options), wakeup_(wakeup), admit_(std::move(admit)) {}

bool RunProducer::send(const Message& run, Deadline deadline) {
  auto now = system_clock().steady();
  const auto topic = admit_(*run.event);
  const auto key = publisher::partition_key(*run.event, options_.format.kind);
  if (now < paused_until_ || !topic || !key) return false;
  if (!producer_ && !connect(run.timeout, deadline)) return false;
  now = system_clock().steady();  // Connecting may have taken a while.
  if (now >= forget_keys_at_ || known_keys_.size() >= max_known_keys) {
    known_keys_.clear();
    forget_keys_at_ = now + key_lifetime;
  }
  // A broker that does not know the producer yet takes any number, and so cannot see a gap.
  const bool is_first = known_keys_.emplace(*topic, *key).second;
  runs_.send(run, [&](const Message& one) {
    const auto own_topic = admit_(*one.event);
    if (!own_topic || *own_topic != *topic) {
      answers_.push_back({one.attempt, Outcome::unavailable(not_sent, "")});
      return false;
    }
    return producer_->send(one, *topic, now, answers_) && !is_first;
  });
  return true;
}

bool RunProducer::connect(milliseconds timeout, Deadline deadline) {
  auto cluster = options_.cluster;
  cluster.properties.emplace_back("enable.gapless.guarantee: true");
  auto client =
      Client::connect(RD_KAFKA_PRODUCER, cluster, producer_properties(timeout), wakeup_, deadline);
  if (!client) {
    paused_until_ = system_clock().steady() + pause_after_failure;
    return false;
  }
  producer_ = std::make_unique<Producer>(std::move(client).value(), options_);
  known_keys_.clear();
  return true;
}

// A timeout ends the producer too: librdkafka drops a record a second after our timer has fired,
// and would then send those behind it.
void RunProducer::collect(Outcomes& outcomes) {
  if (producer_) {
    producer_->collect(answers_);
    const auto has_failed = [](const MessageOutcome& answer) {
      return answer.outcome.kind != OutcomeKind::confirmed && answer.outcome.code != not_sent;
    };
    if (producer_->failure() || std::ranges::any_of(answers_, has_failed)) {
      paused_until_ = system_clock().steady() + pause_after_failure;
      end();
    } else if (producer_->idle() && producer_->worn_out()) {
      end();
    }
  }
  std::ranges::move(runs_.fold(std::exchange(answers_, {})), std::back_inserter(outcomes));
}

void RunProducer::close(Outcomes& outcomes) {
  if (producer_) end();
  collect(outcomes);
}

void RunProducer::end() {
  producer_->abandon(Outcome::lost_connection("The producer ended before Kafka had answered."),
                     answers_);
  producer_.reset();
}

Instant RunProducer::next_expiry() const noexcept {
  return producer_ ? producer_->next_expiry() : Instant::max();
}

}  // namespace postrider::kafka
