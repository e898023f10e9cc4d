#pragma once
/// \file
/// Finds the event that crashes relays, or that there is none. `CrashWatch` has the counts.
///
/// Invariant: after repeated crashes, a message leaves only when its event is named in the
/// database, all earlier results are committed, and nothing else is in flight. The next crash is
/// then nobody else's. The suspicion ends only after a round: all that the last owner can have been
/// sending.
///
/// Meanwhile the routes share the time equally, so a slow one cannot stop the others.

#include <cstddef>
#include <optional>
#include <vector>

#include "core/relay/delivery_results.hpp"

namespace postrider::core {

class CrashSearch {
 public:
  CrashSearch(const RelayPass& pass, OpenDeliveries& deliveries, RouteSenders& senders,
              Commits& commits, DeliveryResults& results, const CrashWatch& crashes,
              const OpenEvents& events)
      : pass_(pass),
        deliveries_(deliveries),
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
  /// Nothing is in flight any more.
  void end_turn();

  [[nodiscard]] bool is_in_round() const { return is_in_round_; }
  /// The round is what is in memory now.
  void begin_round();
  void cancel_round() { is_in_round_ = false; }
  /// Clears the counts of crashes if the round is over.
  void follow_round();

 private:
  struct Turn {
    std::size_t route = 0;
    Instant began;
  };

  void begin_turn(std::size_t route);
  [[nodiscard]] bool precedes(ItemId one, ItemId other) const;
  void store_unsendable();
  [[nodiscard]] bool is_sendable(ItemId id) const;
  [[nodiscard]] std::optional<ItemId> ready_suspect() const;
  [[nodiscard]] std::optional<ItemId> choose();
  [[nodiscard]] Seq seq_of(ItemId id) const { return deliveries_.at(id).event->seq; }

  const RelayPass& pass_;
  OpenDeliveries& deliveries_;
  RouteSenders& senders_;
  Commits& commits_;
  DeliveryResults& results_;
  const CrashWatch& crashes_;
  const OpenEvents& events_;

  std::optional<ItemId> chosen_;  // It waits until its event is named.
  bool is_in_round_ = false;
  std::optional<Turn> turn_;
  std::vector<Instant::duration> time_used_{senders_.size()};  // by route
};

}  // namespace postrider::core
