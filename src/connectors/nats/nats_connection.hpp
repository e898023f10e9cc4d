#pragma once
/// \file
/// One connection with an inbox for replies. All of JetStream is requests and replies, so nothing
/// more is needed; libnats's own JetStream calls can be neither woken nor told that the connection
/// has ended.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/bell.hpp"
#include "connectors/nats/nats_login.hpp"
#include "connectors/nats/nats_packet.hpp"

namespace postrider::nats {

/// Thread safety: one thread at a time.
class Connection {
 public:
  /// Blocking: as `log_in`.
  [[nodiscard]] static Result<Connection> open(const NatsConnectionOptions& options);

  /// The reply subject for request `number`.
  [[nodiscard]] std::string reply_subject(std::uint64_t number) const;
  /// The request that `packet` replies to; nothing for any other subject.
  [[nodiscard]] std::optional<std::uint64_t> request_of(const Packet& packet) const;

  /// From now on, `receive` also returns what is published to `subject`.
  [[nodiscard]] Result<void> listen(const std::string& subject);

  /// Blocking: while the server does not read, up to `connect_timeout`.
  /// Errors: nothing of `packet` left. A write that fails is reported by `receive`.
  [[nodiscard]] Result<void> publish(Packet packet);

  /// Waits until the server has read all that was published. Errors: the connection is finished.
  [[nodiscard]] Result<void> flush(Deadline deadline);

  /// Appends what has come into the inbox.
  ///
  /// Blocking: at most until something comes, `bell` (may be null) rings or `patience` is over.
  /// Errors: the connection is finished; what was appended is valid.
  [[nodiscard]] Result<void> receive(std::vector<Packet>& packets, const Bell* bell,
                                     milliseconds patience);

 private:
  class Inbox;
  explicit Connection(Client client);
  using Subscription = std::unique_ptr<natsSubscription, void (*)(natsSubscription*)>;
  [[nodiscard]] natsStatus open_inbox();
  [[nodiscard]] natsStatus subscribe(const std::string& subject);
  void discard(Packet packet);
  [[nodiscard]] natsStatus last_error() const;

  std::shared_ptr<Inbox> inbox_;
  std::string prefix_;  // of reply subjects
  // Before the client, so that they are destroyed after the close and have nothing to write.
  std::vector<Subscription> subscriptions_;
  Client client_;
  natsStatus failure_ = NATS_OK;
  std::vector<Packet> spent_;  // published, and not yet destroyed
  std::size_t spent_bytes_ = 0;
};

}  // namespace postrider::nats
