#pragma once
/// \file
/// Decides when the relay reads new and held events, and how many.
///
/// Invariant: events are read only while there is room for them and a route wants them. None is
/// accepted again while it is in memory or in a commit.

#include <cstddef>
#include <optional>
#include <unordered_set>
#include <utility>

#include "core/relay/commits.hpp"
#include "core/relay/poll_pace.hpp"
#include "core/relay/route_sender.hpp"

namespace postrider::core {

class EventReader {
 public:
  EventReader(RelayPass& pass, Reading& reading, const RelayRoutes& routes,
              const RelayLeases& leases, const ByteBudget& bytes, const OpenEvents& events,
              const RouteSenders& senders, const Commits& commits)
      : pass_(pass),
        reading_(reading),
        routes_(routes),
        leases_(leases),
        bytes_(bytes),
        events_(events),
        senders_(senders),
        commits_(commits) {}

  void on_begin();
  void on_woken(bool is_listening);
  void on_gained(Partition partition, const ReadMark& mark);
  /// A required read is made even in a single pass, which does not end before it.
  void require_new() { requires_new_ = true; }
  /// Held events are read from their beginning.
  void require_held();
  void require_nothing() { requires_new_ = requires_held_ = false; }
  [[nodiscard]] bool requires_new() const { return requires_new_; }
  [[nodiscard]] bool requires_held() const { return requires_held_; }

  [[nodiscard]] bool has_room() const;
  /// The maximum number of events or deliveries in one read of any kind.
  [[nodiscard]] std::size_t limit() const;
  /// Tells whether a limit cut the last read of new events, or there has been none.
  [[nodiscard]] bool has_more() const { return has_more_; }
  /// Tells whether the result of a read of any kind is still to be taken up.
  [[nodiscard]] bool is_reading() const;
  [[nodiscard]] const PollPace& pace() const { return pace_; }
  [[nodiscard]] bool any_route_wants_events() const;
  [[nodiscard]] bool another_route_wants_work(std::size_t route) const;

  [[nodiscard]] bool wants_new() const;
  [[nodiscard]] bool wants_held() const;
  /// Each of these makes its call if it is wanted, and returns whether it has.
  bool ask_new();
  bool ask_held();
  void add_times(WakeTime& wake) const;

  /// A batch may wait here for the next step.
  void on_arrived(ClaimedBatch batch) { arrived_ = std::move(batch); }
  [[nodiscard]] bool has_arrived() const { return arrived_.has_value(); }
  [[nodiscard]] ClaimedBatch take_arrived() {
    return std::exchange(arrived_, std::nullopt).value();
  }
  /// These move the position, and remove the events that the relay must not take up.
  [[nodiscard]] Reading::BatchNumber accept(ClaimedBatch& batch);
  void accept(HeldBatch& page);

 private:
  [[nodiscard]] bool could_use_new() const;
  [[nodiscard]] bool reads_for_other_processes() const;
  [[nodiscard]] std::unordered_set<Seq> known_events() const;

  RelayPass& pass_;
  Reading& reading_;
  const RelayRoutes& routes_;
  const RelayLeases& leases_;
  const ByteBudget& bytes_;
  const OpenEvents& events_;
  const RouteSenders& senders_;
  const Commits& commits_;

  PollPace pace_{pass_.options()};
  Instant read_at_{};
  bool requires_new_ = false;
  bool requires_held_ = false;
  bool has_more_ = true;
  Seq held_after_;
  Seq highest_read_;
  Seq reread_up_to_;  // `highest_read_` when the position last went back
  std::optional<ClaimedBatch> arrived_;
};

}  // namespace postrider::core
