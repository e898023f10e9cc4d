#pragma once
/// \file
/// A queue of RabbitMQ behind the seam `Consumer`.
///
/// RabbitMQ bounds its prefetch by count only. To bound bytes too, at most one message is read
/// beyond the caller's room; the others wait in the socket and at the broker.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>

#include <postrider/consumer.hpp>
#include <postrider/consumer/amqp.hpp>

#include "base/bell.hpp"
#include "connectors/amqp/amqp_subscription.hpp"

namespace postrider::amqp {

class AmqpConsumer final : public Consumer {
 public:
  /// Bodies are cut off after `kept_bytes`. Requires: `options` is valid.
  AmqpConsumer(AmqpSourceOptions options, std::size_t kept_bytes);

  [[nodiscard]] ConsumerTraits traits() const override {
    return {"amqp", {}, "amqp:" + options_.queue};
  }
  Result<void> open(std::size_t prefetch, Deadline deadline) override;
  Result<ConsumerBatch> poll(Room room, Deadline deadline) override;
  Result<void> acknowledge(std::span<const MessageTag> tags, Deadline deadline) override;
  Result<void> report_progress(Deadline /*deadline*/) override { return {}; }
  Result<std::optional<std::int64_t>> lag(Deadline deadline) override;
  [[nodiscard]] bool stands_by() const override;
  void close(Deadline deadline) noexcept override;
  void wake() noexcept override { bell_.ring(); }
  void cut() noexcept override;

  /// Sends a message of the last batch to the dead letters of its queue, if there are any.
  Result<void> reject(const MessageTag& tag);
  /// Asks for no more messages.
  Result<void> cancel(Deadline deadline);

 private:
  [[nodiscard]] Result<ConsumerBatch> collect(Room room);
  [[nodiscard]] Result<void> refuse_stream(const IncomingMessage& message);
  [[nodiscard]] Result<void> keep_alive();
  /// False when `wake` or the deadline ended the wait.
  [[nodiscard]] bool await_frames(Deadline deadline);
  /// Passes on what a call came to; after a failure the connection is gone.
  template <class T>
  [[nodiscard]] Result<T> checked(Result<T> result);

  const AmqpSourceOptions options_;
  const std::size_t kept_bytes_;
  LinkSettings settings_;
  SocketGuard guard_;
  Bell bell_;
  std::unique_ptr<Subscription> subscription_;
  std::uint64_t connections_ = 0;  // opened so far; the number of the present one
  std::optional<IncomingMessage> read_ahead_;
  std::set<MessageTag> unacknowledged_;  // RabbitMQ closes the channel for any other tag
  bool may_count_ = true;
  std::optional<bool> is_stream_;
  Deadline heartbeat_due_ = Deadline::after({});
};

}  // namespace postrider::amqp
