#pragma once
/// \file
/// Decides which routes the relay polls for stored deliveries that are due. `DuePlan` keeps the
/// time.
///
/// Invariant: a row is not accepted while it is in memory or its update waits for a commit, and
/// neither are the rows behind it. The database still shows these as due.

#include <cstddef>
#include <optional>
#include <vector>

#include "core/relay/event_reader.hpp"

namespace postrider::core {

class DeliveryReader {
 public:
  DeliveryReader(RelayPass& pass, DuePlan& due, const RelayRoutes& routes,
                 const RelayLeases& leases, const ByteBudget& bytes,
                 const OpenDeliveries& deliveries, const RouteSenders& senders,
                 const Commits& commits, const EventReader& event_reader)
      : pass_(pass),
        due_(due),
        routes_(routes),
        leases_(leases),
        bytes_(bytes),
        deliveries_(deliveries),
        senders_(senders),
        commits_(commits),
        event_reader_(event_reader) {}

  [[nodiscard]] bool wants_poll() const;
  /// Tells whether a poll has waited too long for a moment without uncommitted results.
  [[nodiscard]] bool is_overdue() const;
  /// Makes the next poll of a round. Returns false if no route needs one.
  bool ask();
  /// Polls for those aggregates of the route that have no row in memory.
  void ask_for_other_aggregates(std::size_t route);
  /// Removes the deliveries that the relay must not take up.
  void accept(DueBatch& batch);
  void add_times(WakeTime& wake) const;

 private:
  [[nodiscard]] bool has_room() const;
  void begin_round();
  void call_store(DueRequest request);
  void drop_known_rows(std::vector<DueDelivery>& deliveries) const;

  RelayPass& pass_;
  DuePlan& due_;
  const RelayRoutes& routes_;
  const RelayLeases& leases_;
  const ByteBudget& bytes_;
  const OpenDeliveries& deliveries_;
  const RouteSenders& senders_;
  const Commits& commits_;
  const EventReader& event_reader_;

  // By route: the time of the last probe for which it was polled.
  std::vector<std::optional<Instant>> polled_for_probe_{senders_.size()};
};

}  // namespace postrider::core
