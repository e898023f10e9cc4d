#pragma once
/// \file
/// A librdkafka instance that has reached its cluster, and the events that come out of it.
///
/// librdkafka reconnects by itself, forever. That is wanted while any broker is up, since leaders
/// move; but an outage of the whole cluster is the engine's business. So a `Client` *fails*, for
/// good, when all brokers are down or an error is fatal, and its owner makes a new one.

#include <atomic>
#include <memory>
#include <optional>
#include <string>

#include <postrider/broker/kafka.hpp>
#include <postrider/result.hpp>

#include "base/bell.hpp"
#include "connectors/kafka/kafka_handles.hpp"
#include "connectors/kafka/kafka_settings.hpp"

namespace postrider::kafka {

/// As C takes it, where a negative number would mean for ever.
[[nodiscard]] int timeout_ms(milliseconds patience) noexcept;

/// Where a thread sleeps until its client has events or somebody interrupts it.
///
/// Thread safety: `wait` from one thread, the rest from any.
class Wakeup {
 public:
  /// Ends a wait whenever `queue` stops being empty.
  void watch(rd_kafka_queue_t* queue) noexcept;
  void interrupt() noexcept;
  /// Interrupts, and makes this and every later attempt to connect give up.
  void cancel() noexcept;
  [[nodiscard]] bool cancelled() const noexcept { return cancelled_; }
  /// False when it was interrupted, now or since the last wait.
  [[nodiscard]] bool wait(milliseconds patience);

 private:
  Bell bell_;
  std::atomic<bool> interrupted_{false};
  std::atomic<bool> cancelled_{false};
};

/// Thread safety: one thread at a time.
class Client {
 public:
  /// Ownership: `wakeup` must outlive the client.
  /// Blocking: until a broker has sent metadata, within `deadline` and the connect timeout.
  /// Requires: `cluster` has no faults.
  [[nodiscard]] static Result<Client> connect(rd_kafka_type_t type, const KafkaCluster& cluster,
                                              Properties role, Wakeup& wakeup, Deadline deadline);

  Client(Client&&) = default;
  Client& operator=(Client&&) = delete;  // would destroy the handle before its queue
  ~Client() = default;

  [[nodiscard]] rd_kafka_t* handle() const noexcept { return handle_.get(); }
  [[nodiscard]] rd_kafka_queue_t* queue() const noexcept { return queue_.get(); }

  /// Keeps `memory` until the client's threads have ended, which may be after the destructor.
  void keep_alive(const std::shared_ptr<const void>& memory) {
    handle_.get_deleter().borrowed = memory;
  }

  /// Never waits; null when there is none. The wakeup is notified only after that was returned.
  [[nodiscard]] Owned<rd_kafka_event_t> next_event();

  /// Why this client is of no more use, as far as `next_event` has seen.
  [[nodiscard]] const std::optional<Error>& failure() const noexcept { return failure_; }

 private:
  Client(OwnedClient handle, Wakeup& wakeup, std::string sasl_mechanism);

  /// Until `insistence`, refused connections and unknown names are no reason to give up.
  Result<void> await_metadata(const Wakeup& wakeup, Deadline insistence, Deadline deadline);
  void note_error(rd_kafka_event_t* event);
  [[nodiscard]] Error explain(rd_kafka_resp_err_t native) const;

  OwnedClient handle_;
  Owned<rd_kafka_queue_t> queue_;
  std::string sasl_mechanism_;
  /// The last telling reason for which a connection failed; "all brokers down" gives none.
  std::optional<rd_kafka_resp_err_t> cause_;
  std::optional<Error> failure_;
};

}  // namespace postrider::kafka
