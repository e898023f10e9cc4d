#pragma once
/// \file
/// One connection that reads one queue: its messages one by one, acknowledged by hand.
///
/// A message comes as basic.deliver, a content header, and its body in as many frames as it takes.
/// Frames of a channel are in order, so there is at most one message half read.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include <postrider/clock.hpp>
#include <postrider/consumer_values.hpp>
#include <postrider/result.hpp>

#include "connectors/amqp/amqp_link.hpp"

namespace postrider::amqp {

/// Asks on a connection of its own. If `queue` is no stream, one of its messages may come again.
[[nodiscard]] Result<bool> is_stream(LinkSettings settings, const std::string& queue);

/// Thread safety and blocking: as of `Link`. Any error means that the connection is of no use any
/// more, as nothing is left to be done on one whose only channel is closed.
class Subscription {
 public:
  /// Reads `queue`, with at most `prefetch` messages unacknowledged. If it must read `alone`, it
  /// stands by until the queue has no other consumer.
  [[nodiscard]] static Result<std::unique_ptr<Subscription>> open(LinkSettings& settings,
                                                                  const std::string& queue,
                                                                  std::size_t prefetch, bool alone,
                                                                  SocketGuard& guard);

  /// While it stands by, this looks whether its turn has come, at most every `standby_interval`.
  [[nodiscard]] Result<void> take_turn();
  [[nodiscard]] bool stands_by() const { return stands_by_; }
  static constexpr milliseconds standby_interval{500};

  void keep_of_bodies(std::size_t bytes) { kept_bytes_ = bytes; }

  /// The next message, as far as one is there. Blocking: never.
  [[nodiscard]] Result<std::optional<IncomingMessage>> next();
  [[nodiscard]] Result<void> acknowledge(std::uint64_t tag);
  /// For good: it goes to the dead letters of its queue, if there are any.
  [[nodiscard]] Result<void> reject(std::uint64_t tag);
  /// Asks for no more messages.
  [[nodiscard]] Result<void> cancel(milliseconds patience);
  [[nodiscard]] Result<void> send_heartbeat();
  /// Asks how many messages are ready. It does not wait, because the answer comes behind all
  /// prefetched messages; `next` reads it.
  [[nodiscard]] Result<void> ask_for_count();
  [[nodiscard]] std::optional<std::int64_t> ready_count() const { return ready_count_; }
  [[nodiscard]] bool awaits_count() const { return count_asked_; }
  void say_goodbye(milliseconds patience) { link_->say_goodbye(patience); }

  void release_buffers() { link_->release_buffers(); }
  [[nodiscard]] int descriptor() const { return link_->descriptor(); }

 private:
  Subscription(std::unique_ptr<Link> link, std::string queue, std::size_t prefetch)
      : link_(std::move(link)), queue_(std::move(queue)), prefetch_(prefetch) {}

  [[nodiscard]] Result<void> connect();
  [[nodiscard]] Result<bool> has_other_consumer();
  /// Returns false if another receiver has the lock.
  [[nodiscard]] Result<bool> lock_queue();
  /// Returns the code with which the broker has refused the last call, and opens the channel again.
  [[nodiscard]] Result<std::optional<int>> refusal();
  [[nodiscard]] Result<void> consume();
  /// The message that `frame` completes.
  [[nodiscard]] Result<std::optional<IncomingMessage>> understand(const amqp_frame_t& frame);
  [[nodiscard]] Result<void> understand_method(const amqp_method_t& method);
  void begin_body(const amqp_frame_t& frame);
  void add_to_body(const amqp_bytes_t& fragment);
  [[nodiscard]] bool is_complete() const { return announced_ && has_header_ && missing_ == 0; }
  [[nodiscard]] Result<void> sent(int status);

  std::unique_ptr<Link> link_;
  std::string queue_;
  std::size_t prefetch_;
  bool stands_by_ = true;
  Deadline next_look_ = Deadline::after({});
  std::size_t kept_bytes_ = 0;
  IncomingMessage message_;  // as far as it is read
  std::optional<std::int64_t> ready_count_;
  bool count_asked_ = false;
  bool announced_ = false;
  bool has_header_ = false;
  std::uint64_t missing_ = 0;  // bytes of its body that have not come
};

}  // namespace postrider::amqp
