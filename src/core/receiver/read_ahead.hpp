#pragma once
/// \file
/// What a receiver has read in advance about the messages that wait for a handler.
///
/// A message is *clear* if the inbox knows neither its id nor its ordering key, so that its handler
/// can start without a query. The inbox is read after the message was delivered. Each predecessor
/// was then either acknowledged, and so is visible to that read, or was delivered to this receiver,
/// which calls `note_finished` for it. Only a revocation gives a predecessor to another receiver,
/// and `forget_all` must follow it.
///
/// Thread safety: one caller.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "core/receiver/arrival.hpp"

namespace postrider::core {

/// One read of the inbox for a batch of delivered messages.
struct Lookup {
  static constexpr std::size_t limit = 128;

  std::vector<std::shared_ptr<const Arrival>> messages;
};

class ReadAhead {
 public:
  /// A broker without an order gives one key to several receivers. This bounds how long one of them
  /// can overlook a message that another has stored.
  static constexpr milliseconds max_age{1'000};

  /// False for a message that needs the database before its handler in any case.
  [[nodiscard]] static bool suits(const Arrival& arrival);

  [[nodiscard]] bool is_reading() const { return reading_; }
  /// Whether a recent lookup has answered for the message.
  [[nodiscard]] bool covers(const Arrival& arrival, Instant now) const;

  /// Requires: no lookup is running, and none covers these messages.
  void begin(const Lookup& lookup, Instant now);
  /// Ends the running lookup. `clear` is empty if it has failed.
  void end(std::span<const MessageTag> clear);
  /// Returns whether the message is clear, and forgets it.
  [[nodiscard]] bool take(const Arrival& arrival, Instant now);

  /// The work for a message has committed. Unless it was processed, it may now be a stored message.
  void note_finished(const Arrival& arrival, bool processed);
  /// The key has, or has had, a stored message.
  void note_stored(std::string_view ordering_key);
  /// It also applies to the answer of the running lookup.
  void forget_all() { entries_.clear(); }

 private:
  enum class State : std::uint8_t { asked, clear, known };
  struct Entry {
    std::shared_ptr<const Arrival> arrival;
    Instant expires_at;
    State state = State::asked;
  };

  [[nodiscard]] std::vector<Entry>::const_iterator find(const Arrival& arrival) const;

  std::vector<Entry> entries_;
  bool reading_ = false;
};

}  // namespace postrider::core
