#pragma once
/// \file
/// One life of an idempotent producer, and the messages that are in flight on it.
///
///   connect ──▶ send, collect ──┬─ all brokers down, or a fatal error ──┬──▶ failed ──▶ abandon
///                               └─ no report for a message's timeout ───┘

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <postrider/publisher/kafka.hpp>

#include "base/id_table.hpp"
#include "connectors/common/envelope.hpp"
#include "connectors/kafka/kafka_client.hpp"

namespace postrider::kafka {

using Outcomes = std::vector<MessageOutcome>;

/// For a client whose messages may stay unanswered for `timeout`.
[[nodiscard]] Properties producer_properties(milliseconds timeout);

/// Returns `messages` with those of each partition together, and those of one key in their order.
///
/// librdkafka sends a request for each partition that has a record. Queuing
/// thousands of records takes milliseconds, so in their own order they would leave in many
/// small requests. A wrong number of `partitions` only makes the requests smaller.
[[nodiscard]] std::vector<const Message*> grouped_by_partition(std::span<const Message> messages,
                                                               MessageFormat format,
                                                               std::int32_t partitions);

/// Ownership: `options` must outlive it. Thread safety: one thread at a time. No call waits.
class Producer {
 public:
  Producer(Client client, const KafkaOptions& options);
  /// Discards what has not left yet, so that it cannot arrive behind its own retry.
  ~Producer();
  Producer(const Producer&) = delete;
  Producer& operator=(const Producer&) = delete;

  /// Queues the message, whose timeout begins `now`. If that fails, it appends the outcome and
  /// returns false.
  bool send(const Message& message, const std::string& topic, Instant now, Outcomes& outcomes);
  /// Appends the outcomes of messages that were answered or have timed out.
  void collect(Outcomes& outcomes);
  /// Gives `outcome` to everything in flight.
  void abandon(const Outcome& outcome, Outcomes& outcomes);

  /// A sentence about `topic`. This is the one call that waits, until `deadline`.
  /// Errors: `not_found`, or those of the request.
  [[nodiscard]] Result<std::string> describe_topic(const std::string& topic,
                                                   Deadline deadline) const;

  /// Over how many partitions keys are spread, as far as the reports have shown.
  [[nodiscard]] std::int32_t partitions() const noexcept { return partitions_; }
  /// Why it has to be replaced now.
  [[nodiscard]] std::optional<Error> failure() const;
  [[nodiscard]] bool idle() const noexcept { return flights_.empty(); }
  /// Whether it should be replaced when it is idle: librdkafka never forgets a topic.
  [[nodiscard]] bool worn_out() const noexcept;
  /// No message times out before this.
  [[nodiscard]] Instant next_expiry() const noexcept { return next_expiry_; }

 private:
  struct Flight {
    AttemptId attempt;
    Instant expires_at;
    std::uint64_t reports_before;  ///< `reports_` when it was queued
  };

  using Events = IdTable<std::uintptr_t, std::shared_ptr<const Event>>;

  rd_kafka_resp_err_t produce(const Event& event, const std::string& topic, std::uintptr_t tag);
  void take_reports(rd_kafka_event_t* batch, Outcomes& outcomes);
  void expire(Instant now, Outcomes& outcomes);

  const KafkaOptions& options_;
  Client client_;
  std::map<std::string, Owned<rd_kafka_topic_t>> topics_;
  /// By a tag that is never reused, so that a late report finds nothing.
  IdTable<std::uintptr_t, Flight> flights_;
  /// librdkafka reads a payload in place until it reports the record, even if we have given up.
  std::shared_ptr<Events> lent_ = std::make_shared<Events>();
  publisher::Envelope envelope_;  ///< This and the key are members to reuse their memory.
  std::string key_;
  std::uintptr_t last_tag_ = 0;
  std::uint64_t reports_ = 0;
  std::int32_t partitions_ = 1;
  Instant next_expiry_ = Instant::max();
  bool silent_ = false;
};

}  // namespace postrider::kafka
