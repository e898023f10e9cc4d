#pragma once
/// \file
/// Notices what holds up other work, and has `Parking` move it aside: a route that is paused or
/// slow, and a busy aggregate.
///
/// Invariant (G6): in a loop, none of these keeps other work from being read or committed for much
/// longer than `settle_timeout`.

#include <cstddef>
#include <optional>
#include <vector>

#include "core/relay/owed_reader.hpp"
#include "core/relay/parking.hpp"
#include "core/relay/route_lag.hpp"
#include "core/relay/starvation_watch.hpp"

namespace postrider::core {

class Fairness {
 public:
  Fairness(RelayPass& pass, Parking& parking, DuePlan& due, OwedReader& owed_reader,
           const RelayLeases& leases, const OpenEvents& events, const OpenDeliveries& deliveries,
           const RouteSenders& senders, const Commits& commits, const EventReader& event_reader)
      : pass_(pass),
        parking_(parking),
        due_(due),
        owed_reader_(owed_reader),
        leases_(leases),
        events_(events),
        deliveries_(deliveries),
        senders_(senders),
        commits_(commits),
        event_reader_(event_reader) {
    const auto timeout = pass.options().settle_patience;
    for (const auto& sender : senders)
      routes_.push_back({RouteLag(sender.route().name, timeout), StarvationWatch(timeout),
                         StarvationWatch(timeout / 4)});
  }

  /// Tells whether the route's new events are owed or parked without being sent.
  [[nodiscard]] bool parks(std::size_t route) const { return routes_[route].lag.parks(); }

  void park_paused_routes();
  /// `known_routes` includes those of other processes.
  void watch(std::size_t known_routes);
  /// Returns a route whose rows in memory may hide those of other aggregates, and makes room there.
  [[nodiscard]] std::optional<std::size_t> route_with_hidden_rows();
  void on_rows_committed();
  /// A poll has returned all that is due on its routes.
  void on_poll_exhausted();
  void add_times(WakeTime& wake) const;

 private:
  struct OfRoute {
    RouteLag lag;
    StarvationWatch rows;
    StarvationWatch owed_events;
  };

  void park_paused(const RouteSender& sender);
  void make_room_for_probe(const RouteSender& sender);
  [[nodiscard]] bool is_about_to_probe(const RouteSender& sender) const;
  void park_slow_routes(std::size_t known_routes);
  void park_busy_aggregates(std::size_t route, bool has_other_routes);
  void watch_rows(const RouteSender& sender, bool reads);
  void watch_owed_events(const RouteSender& sender);

  RelayPass& pass_;
  Parking& parking_;
  DuePlan& due_;
  OwedReader& owed_reader_;
  const RelayLeases& leases_;
  const OpenEvents& events_;
  const OpenDeliveries& deliveries_;
  const RouteSenders& senders_;
  const Commits& commits_;
  const EventReader& event_reader_;

  StarvationWatch new_events_{pass_.options().settle_patience / 4};
  ReadingDelay reading_delay_{pass_.options().settle_patience};
  std::vector<OfRoute> routes_;
};

}  // namespace postrider::core
