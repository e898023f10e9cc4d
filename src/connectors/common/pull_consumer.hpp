#pragma once
/// \file
/// A consumer for brokers that hand out messages on request and take them back after a time without
/// progress. A backend supplies the `Subscription`; tags, room, waking and closing are kept here.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <postrider/consumer.hpp>

#include "base/bell.hpp"

namespace postrider::pull {

/// What the broker wants to hear when a message is acknowledged.
using Handle = std::string;

struct Entry {
  std::string position;  ///< in the stream: the same for every delivery of the message
  Handle handle;
  IncomingMessage message;  ///< without a tag
};

struct Fetched {
  std::vector<Entry> entries;
  std::size_t vanished = 0;
};

struct Demand {
  std::size_t messages = 0;  ///< 0: only watch the connection
  bool holding = false;      ///< some message is unacknowledged, so another call may follow soon
};

/// One connection; any error is its end. Thread safety: one thread at a time.
class Subscription {
 public:
  virtual ~Subscription() = default;

  /// May also return what an earlier call demanded.
  ///
  /// Blocking: at most until there is something, `bell` rings or `patience` is over.
  virtual Result<Fetched> fetch(Demand demand, const Bell& bell, milliseconds patience) = 0;
  virtual Result<void> acknowledge(const std::vector<Handle>& handles, Deadline deadline) = 0;
  /// Reports progress, and returns those that are known to be no longer ours.
  virtual Result<std::set<Handle>> keep(const std::vector<Handle>& handles, Deadline deadline) = 0;
  /// As `Consumer::lag`.
  virtual Result<std::optional<std::int64_t>> lag(Deadline deadline) = 0;
  /// As `Consumer::stands_by`.
  [[nodiscard]] virtual bool stands_by() const { return false; }
  /// Before an orderly end.
  virtual void leave(Deadline deadline) = 0;
};

/// `turn` counts the calls from 0, for rotating through servers. It is called on a thread of its
/// own that may outlive the consumer, so it must own everything that it uses.
using SubscriptionFactory = std::function<Result<std::unique_ptr<Subscription>>(std::size_t turn)>;

[[nodiscard]] std::unique_ptr<Consumer> make_consumer(ConsumerTraits traits,
                                                      SubscriptionFactory subscribe);

}  // namespace postrider::pull
