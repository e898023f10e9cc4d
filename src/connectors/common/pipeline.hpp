#pragma once
/// \file
/// A publisher for brokers that take many requests on one connection and answer each.
///
/// A backend supplies the `Pipeline`. The rest of the seam's contract is kept here: connecting
/// within a deadline, one outcome per message, timeouts, late answers, lost connections.

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <postrider/publisher.hpp>

#include "base/bell.hpp"

namespace postrider::publisher {

/// One connection, or those to one cluster. Thread safety: one thread at a time.
class Pipeline {
 public:
  virtual ~Pipeline() = default;

  /// Errors: this message did not leave. A broken connection is for `exchange` to report.
  virtual Result<void> send(const Message& message) = 0;

  /// Nothing that is sent until `end_run` arrives without all that was sent before it. False if it
  /// cannot promise that.
  [[nodiscard]] virtual bool begin_run() { return false; }
  virtual void end_run() {}

  /// Writes what is buffered and appends the broker's answers, also when it then fails.
  ///
  /// Blocking: at most until there is an answer, `bell` rings or `patience` is over.
  /// Errors: the connection is finished. `permission_denied` means that the broker dropped a
  ///   message and did not say which.
  virtual Result<void> exchange(std::vector<MessageOutcome>& answers, const Bell& bell,
                                milliseconds patience) = 0;

  /// As `Publisher::check_destination`, on this connection, which is not used again.
  virtual Result<std::string> check(const Event* event, Deadline deadline) = 0;
};

/// Connects; `turn` counts the calls from 0, for rotating through servers. It is called on a thread
/// of its own that may outlive the publisher, so it must own everything that it uses.
using PipelineFactory = std::function<Result<std::unique_ptr<Pipeline>>(std::size_t turn)>;

[[nodiscard]] std::unique_ptr<Publisher> make_pipelined_publisher(PublisherTraits traits,
                                                                  PipelineFactory connect);

}  // namespace postrider::publisher
