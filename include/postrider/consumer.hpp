#pragma once
/// \file
/// The seam between the receiving side and a broker: `Consumer`.
///
/// A consumer reads one queue, topic or stream as a member of a group. The broker keeps a message
/// until it is acknowledged, and delivers it again when its consumer is gone. There is no negative
/// acknowledgement: retries and dead letters are the caller's, so a message can never circle
/// between broker and consumer.
///
/// A consumer translates: it makes no retry, back-off or log. After any error it is closed and all
/// its tags are void; the caller decides when to open it again.
///
/// Thread safety: one thread at a time, except `wake` and `cut`. The caller keeps calling `poll`
/// while it is open, also while handlers run, so a consumer needs no thread of its own.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include <postrider/clock.hpp>
#include <postrider/consumer_values.hpp>
#include <postrider/result.hpp>

namespace postrider {

struct ConsumerTraits {
  std::string_view name;  ///< "amqp", "kafka", "nats", "redis"
  /// How often `report_progress` is due. Zero: the broker waits as long as the connection stands.
  milliseconds progress_interval{0};
  std::string queue = {};  ///< what it reads, such as "kafka:orders"; see `ReceiverOptions::queue`
  /// A sender waits for each acknowledgement, so messages are stored before they are handled.
  bool store_first = false;
};

class Consumer {
 public:
  virtual ~Consumer() = default;

  [[nodiscard]] virtual ConsumerTraits traits() const = 0;

  /// Connects and joins the group; an open connection is ended first. The caller will never hold
  /// more than `prefetch` unacknowledged messages. Creates no queue, topic or stream.
  ///
  /// Blocking: until the deadline, and for a name resolution.
  /// Requires: `prefetch` is at least 1.
  /// Errors: with `stop` what a person has to mend, such as a missing queue or wrong credentials.
  virtual Result<void> open(std::size_t prefetch, Deadline deadline) = 0;

  /// Waits until there is something to report, `wake` was called, or the deadline has passed.
  /// Messages are added to the batch while `room.any()`. Without room it only keeps connection and
  /// membership alive, and what it buffers meanwhile is bounded.
  ///
  /// Order: the broker's. What was left unacknowledged comes again before its successors.
  /// Errors: it is not open, or the connection is gone.
  [[nodiscard]] virtual Result<ConsumerBatch> poll(Room room, Deadline deadline) = 0;

  /// Tells the broker that these messages are done with. Tags that are revoked, already
  /// acknowledged or of an earlier connection are ignored.
  ///
  /// Order: any. A broker that keeps offsets advances only to the first unacknowledged message.
  /// Errors: the connection is gone; some may have been acknowledged.
  virtual Result<void> acknowledge(std::span<const MessageTag> tags, Deadline deadline) = 0;

  /// Tells the broker that all unacknowledged messages are still being worked on.
  ///
  /// Errors: the connection is gone.
  virtual Result<void> report_progress(Deadline deadline) = 0;

  /// From now on, a broker that announces a revocation sets `ConsumerBatch::handover` once, and
  /// delivers nothing until `finish_handover`. Requires: it is called before `open`.
  virtual void enable_handover() {}
  /// Lets the announced revocation happen. The next `poll` reports it.
  virtual void finish_handover() {}

  /// Returns about how many messages the broker has not delivered yet, if that is known. The answer
  /// may be that to the previous call.
  ///
  /// Errors: the connection is gone.
  virtual Result<std::optional<std::int64_t>> lag(Deadline /*deadline*/) {
    return std::optional<std::int64_t>();
  }

  /// Whether it leaves the whole queue to another consumer for now, to keep the order.
  [[nodiscard]] virtual bool stands_by() const { return false; }

  /// Leaves the group after the acknowledgements have reached the broker. Idempotent.
  virtual void close(Deadline deadline) noexcept = 0;

  /// Ends a running `poll`, or the next one. Thread safety: any thread.
  virtual void wake() noexcept = 0;
  /// Makes the running call and all later ones fail as soon as the client library allows.
  /// Thread safety: any thread.
  virtual void cut() noexcept = 0;
};

}  // namespace postrider
