#pragma once
/// \file
/// Finds the event that crashes relays, or that there is none. `CrashWatch` has the counts.
///
/// Invariant: after repeated crashes, a message leaves only when its event is named in the database,
/// all earlier results are committed, and nothing else is in flight. The next crash is then nobody
/// else's. The suspicion ends only after a round: all that the last owner can have been sending.

#include <optional>

#include "core/relay/delivery_results.hpp"

namespace postrider::core {

class CrashSearch {
 public:
  CrashSearch(OpenDeliveries& deliveries, RouteSenders& senders, Commits& commits,
              DeliveryResults& results, const CrashWatch& crashes, const OpenEvents& events)
      : deliveries_(deliveries),
        senders_(senders),
        commits_(commits),
        results_(results),
        crashes_(crashes),
        events_(events) {}

  /// Takes the next step towards sending one message. Requires: nothing is in flight, and all that
  /// can be read is in memory, so that the event which the last owner has named is found.
  void send_next();
  /// Tells whether a paused route's probe would have to wait for another route.
  [[nodiscard]] bool would_wait(ItemId probe) const;

  [[nodiscard]] bool is_in_round() const { return is_in_round_; }
  /// The round is what is in memory now.
  void begin_round();
  void cancel_round() { is_in_round_ = false; }
  /// Clears the counts of crashes if the round is over.
  void follow_round();

 private:
  void store_unsendable();
  [[nodiscard]] bool is_sendable(ItemId id) const;
  [[nodiscard]] std::optional<ItemId> ready_suspect() const;
  [[nodiscard]] std::optional<ItemId> choose();
  [[nodiscard]] Seq seq_of(ItemId id) const { return deliveries_.at(id).event->seq; }

  OpenDeliveries& deliveries_;
  RouteSenders& senders_;
  Commits& commits_;
  DeliveryResults& results_;
  const CrashWatch& crashes_;
  const OpenEvents& events_;

  std::optional<ItemId> chosen_;  // It waits until its event is named.
  bool is_in_round_ = false;
};

}  // namespace postrider::core
