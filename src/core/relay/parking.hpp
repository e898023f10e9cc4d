#pragma once
/// \file
/// Gets unsent deliveries out of the way of other work. `Fairness` decides when.
///
/// A whole route is *detached*: it is owed its events, and they no longer wait for it. Single lanes
/// become rows, and so does everything on a store without owed events.
///
/// Invariant: no lane loses its middle. Rows are made from its head on, and deliveries are
/// forgotten from its end on.

#include <cstddef>
#include <optional>
#include <vector>

#include "core/relay/delivery_results.hpp"

namespace postrider::core {

class Parking {
 public:
  Parking(RelayPass& pass, OpenEvents& events, OpenDeliveries& deliveries, DeliveryResults& results,
          DuePlan& due, const RelayLeases& leases, const RouteSenders& senders)
      : pass_(pass),
        events_(events),
        deliveries_(deliveries),
        results_(results),
        due_(due),
        leases_(leases),
        senders_(senders) {}

  /// An unrouted event has got a delivery on the route.
  void on_attached(std::size_t route) { is_attached_[route] = true; }
  /// The route's deliveries keep their places in its lanes, as far as its share of memory goes.
  void detach(std::size_t route);
  /// Forgets the owed events that are not being sent. Requires: the route is detached.
  void forget_owed(std::size_t route);
  /// An operator or a restore may have changed what is owed.
  void forget_all_owed();

  /// Lets the late events be committed without waiting for their undecided deliveries.
  void release_late_events();
  void store_route(std::size_t route);
  /// Makes a row of the head, after which its whole lane becomes rows.
  void store_lane(ItemId head);
  void store_busy_lanes(std::size_t route, std::size_t events_in_memory);
  /// Parks the deliveries that are ready, except those that a suspect route may still try.
  void store_ready(std::size_t route, bool keeps_trying);
  void forget_ready_rows(std::size_t route);
  /// Forgets rows at the ends of the route's long lanes. Returns whether that has made enough room.
  bool make_room_for_rows(std::size_t route);

 private:
  void forget_newest_owed(std::size_t route, bool keeps_share);
  [[nodiscard]] std::optional<ItemId> head_before(ItemId id) const;
  [[nodiscard]] bool release(RelayEntry& entry);
  bool store_with_heads(EntryId id);
  [[nodiscard]] bool store(EntryId id, bool unanswered_too);

  RelayPass& pass_;
  OpenEvents& events_;
  OpenDeliveries& deliveries_;
  DeliveryResults& results_;
  DuePlan& due_;
  const RelayLeases& leases_;
  const RouteSenders& senders_;

  std::vector<bool> is_attached_ = std::vector<bool>(senders_.size());  // by route
};

}  // namespace postrider::core
