#pragma once
/// \file
/// Takes what was read into memory, and puts it on its routes.
///
/// Invariant: for each name of a route that matches it, an event gets exactly one of a delivery in
/// that route's queue, a row, a job, or the mark that it is owed. An event that gets none of these
/// follows `RelayOptions::unrouted`.

#include <cstddef>
#include <set>
#include <vector>

#include "core/relay/fairness.hpp"

namespace postrider::core {

class EventRouter {
 public:
  EventRouter(RelayPass& pass, OpenEvents& events, OpenDeliveries& deliveries, Commits& commits,
              DeliveryResults& results, Parking& parking, const RelayRoutes& routes,
              const RelayLeases& leases, const RouteSenders& senders, const Fairness& fairness)
      : pass_(pass),
        events_(events),
        deliveries_(deliveries),
        commits_(commits),
        results_(results),
        parking_(parking),
        routes_(routes),
        leases_(leases),
        senders_(senders),
        fairness_(fairness) {}

  void add_new(const ClaimedBatch& batch, Reading::BatchNumber number);
  void add_held(const HeldBatch& page);
  /// Returns how many of the events have joined blocked lanes.
  std::size_t add_owed(std::size_t route, const HeldBatch& page);
  /// Returns whether any of the deliveries was taken.
  bool add_stored(std::vector<DueDelivery>& deliveries);

 private:
  using OpenHeads = std::set<OpenHead>;

  void route_event(RelayEntry& entry, const ClaimedEvent& claimed, const OpenHeads& open_heads);
  [[nodiscard]] bool owe_if_behind(RelayEntry& entry, const KnownRoute& own);
  void add_for_other_process(RelayEntry& entry, const KnownRoute& stored,
                             const ClaimedEvent& claimed);
  void add_job(RelayEntry& entry, const JobRoute& job, const ClaimedEvent& claimed);
  void add_row(RelayEntry& entry, NewDelivery row, const ClaimedEvent& claimed);
  void add_unrouted(RelayEntry& entry);
  void enqueue(ItemId id, const ClaimedEvent& claimed, const OpenHeads& open_heads);
  void enqueue_stored(std::size_t route, DueDelivery& due);
  [[nodiscard]] bool joins_parking_lane(ItemId id) const;

  RelayPass& pass_;
  OpenEvents& events_;
  OpenDeliveries& deliveries_;
  Commits& commits_;
  DeliveryResults& results_;
  Parking& parking_;
  const RelayRoutes& routes_;
  const RelayLeases& leases_;
  const RouteSenders& senders_;
  const Fairness& fairness_;
};

}  // namespace postrider::core
