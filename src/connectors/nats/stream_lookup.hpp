#pragma once
/// \file
/// Finds the stream that stores a subject, and keeps messages from a stream in memory.

#include <optional>
#include <string>
#include <vector>

#include <postrider/publisher/nats.hpp>

#include "connectors/nats/nats_connection.hpp"

namespace postrider::nats {

/// Returns the name of the stream that takes `subject`, or an empty string if there is none.
/// Requires: no other reply is outstanding on `connection`.
[[nodiscard]] Result<std::string> find_stream_name(Connection& connection,
                                                   const std::string& subject, Deadline deadline);

/// Asks once for the storage of each stream that gets a message.
///
/// It opens a connection for each question, because a forbidden request ends its connection. A
/// publisher needs no privilege for JetStream's API, and its stream may be in another account or
/// domain. So messages pass unless the server says that their stream is in memory.
class StorageCheck {
 public:
  /// Ownership: `options` must outlive it.
  explicit StorageCheck(const NatsOptions& options) : options_(options) {}

  /// Errors: the stream of `subject` is in memory. Until that is corrected, every subject gets this
  ///   error, so that the route is down as a whole and no message uses an attempt.
  [[nodiscard]] Result<void> admit(const std::string& subject);
  /// Call it when a stream was missing, because the one that is created next is unknown.
  void forget() { admitted_.clear(); }

 private:
  struct Refusal {
    std::string subject;
    Deadline expiry;
  };

  [[nodiscard]] Result<void> examine(const std::string& subject);

  const NatsOptions& options_;
  std::vector<std::string> admitted_;  // These subjects may have wildcards.
  std::optional<Refusal> refusal_;
};

}  // namespace postrider::nats
