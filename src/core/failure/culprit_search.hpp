#pragma once
/// \file
/// Finds the message that makes a destination close its connection.
///
/// Every message in flight is lost with the connection, and most protocols do not say which one
/// was at fault. Resending them together would lose them again and duplicate all that precede the
/// culprit each time. So the lost messages are resent one at a time until one of them fails alone.

#include <cstddef>

#include <postrider/outcome.hpp>

namespace postrider::core {

/// The search of one route.
class CulpritSearch {
 public:
  /// Without a hint from the destination, the search starts when the same messages are lost this
  /// many times. Fewer losses are more likely a bad network, which needs no slow resending.
  static constexpr unsigned suspicious_losses = 3;

  struct Loss {
    std::size_t messages = 0;
    bool caused_by_a_message = false;  ///< the destination has said so
    bool repeated = false;             ///< some of the messages were lost before
  };

  /// Several messages were lost with their connection.
  void on_loss(const Loss& loss) noexcept {
    losses_ = loss.repeated ? losses_ + 1 : 1;
    if (loss.caused_by_a_message || losses_ >= suspicious_losses) suspects_ = loss.messages;
  }

  /// Tells whether messages that were lost have to be sent alone.
  [[nodiscard]] bool active() const noexcept { return suspects_ > 0; }
  /// Tells whether a message may join the `in_flight` others.
  [[nodiscard]] bool may_send(bool alone, std::size_t in_flight) const noexcept {
    return in_flight == 0 || (!alone && !sent_alone_);
  }
  void on_sent(bool alone) noexcept { sent_alone_ = alone; }

  void on_outcome(const Outcome& outcome) noexcept {
    if (!sent_alone_ || !active()) return;
    if (outcome.kind == OutcomeKind::rejected || outcome.connection_lost) {
      suspects_ = 0;
    } else if (outcome.kind != OutcomeKind::unavailable && outcome.kind != OutcomeKind::throttled) {
      --suspects_;
    }
  }

 private:
  std::size_t suspects_ = 0;
  unsigned losses_ = 0;
  bool sent_alone_ = false;  // the last message that was sent
};

}  // namespace postrider::core
