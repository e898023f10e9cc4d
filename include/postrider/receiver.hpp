#pragma once
/// \file
/// The receiver: takes messages from a broker and gives each its effect in the application's
/// database exactly once, in order per aggregate. See docs/events/receive.md.
///
/// A message is acknowledged after one of two commits: that of its receipt and effect, or that of a
/// row in `inbox_messages`, from which it is retried or where it stays as a dead letter. Later
/// messages of its aggregate are stored behind that row, and other aggregates go on.
///
/// | the handler | the message |
/// | --- | --- |
/// | succeeds | is committed with its receipt |
/// | returns `conflict` or `busy` with `retry` | is repeated without using an attempt |
/// | returns another `retry` or `in_doubt`, or throws `RetryableError` | follows `retry_delays` |
/// | returns or throws anything else | becomes a dead letter |
///
/// While the database is down nothing is taken from the broker and nothing is acknowledged.

#include <cstdint>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include <postrider/clock.hpp>
#include <postrider/consumer.hpp>
#include <postrider/inbox_store.hpp>
#include <postrider/observer.hpp>
#include <postrider/receiver_values.hpp>
#include <postrider/result.hpp>

namespace postrider {

/// What a receiver has done since its start.
struct ReceiverCounts {
  std::uint64_t processed = 0;   ///< effects committed
  std::uint64_t duplicates = 0;  ///< messages that were processed or stored before
  std::uint64_t deferred = 0;    ///< times that a message was stored for later
  std::uint64_t failed = 0;      ///< dead letters made
  std::uint64_t vanished = 0;    ///< messages that the broker had deleted unacknowledged
};

/// What a receiver knows about its broker.
struct SourceState {
  bool connected = false;
  std::optional<Error> failure = {};     ///< why it is not connected
  std::optional<std::int64_t> lag = {};  ///< messages that the broker has not delivered yet
  bool stands_by = false;                ///< another consumer reads the queue
};

class Receiver {
 public:
  /// Connects nothing. Ownership: `observer` and `clock` must outlive it.
  Receiver(ReceiverOptions options, std::unique_ptr<Consumer> consumer, InboxStoreFactory stores,
           Observer& observer, const Clock& clock = system_clock());
  ~Receiver();
  Receiver(const Receiver&) = delete;
  Receiver& operator=(const Receiver&) = delete;

  /// Receives until `stop` is requested, then lets running handlers finish and acknowledges their
  /// messages. The broker delivers the others again. Outages are waited out.
  ///
  /// Blocking: a handler cannot be interrupted; bound it by the time-outs of its connection.
  /// Requires: it is called once.
  /// Errors: `config_invalid` for the options, and an error with `stop` of a database or broker
  ///   that has not yet worked in this run: a missing migration or queue, wrong credentials.
  Result<void> run(const std::stop_token& stop);

  /// Thread safety: any thread.
  [[nodiscard]] ReceiverCounts counts() const;
  /// Thread safety: any thread.
  [[nodiscard]] SourceState source_state() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace postrider
