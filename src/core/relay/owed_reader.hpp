#pragma once
/// \file
/// Decides when a route reads the events that it is owed. See docs/internals/routes.md.
///
/// Invariant: the routes that are behind take turns, each within its own share of the memory. A
/// read includes what the next commits will owe, and leaves out what the relay already has.

#include <cstddef>
#include <optional>
#include <vector>

#include "core/relay/event_reader.hpp"

namespace postrider::core {

class OwedReader {
 public:
  OwedReader(RelayPass& pass, OpenEvents& events, const RelayLeases& leases,
             const RouteSenders& senders, const Commits& commits, const EventReader& event_reader)
      : pass_(pass),
        events_(events),
        leases_(leases),
        senders_(senders),
        commits_(commits),
        event_reader_(event_reader) {}

  /// The route may be owed events of any age.
  void start_over(std::size_t route);
  /// A single pass reads one page for each route. This allows another.
  void allow_page(std::size_t route) { routes_[route].has_read = false; }
  [[nodiscard]] bool has_read_page(std::size_t route) const { return routes_[route].has_read; }
  /// Under a route lease, other processes add owed events.
  void poll_if_due(std::size_t route);

  /// Tells whether the route is behind and has no room to read more.
  [[nodiscard]] bool is_full(std::size_t route) const;
  /// Tells whether any route that is not paused has owed events to send.
  [[nodiscard]] bool is_catching_up() const;
  [[nodiscard]] bool wants_page(std::size_t route) const;
  [[nodiscard]] bool wants_any() const;
  /// Tells whether a route has yet to read its first page.
  [[nodiscard]] bool awaits_first_page() const;
  void add_times(WakeTime& wake) const;

  /// Returns false if no route wants a page.
  bool ask();
  /// Returns the route of the page, or nothing if the page has to be dropped.
  [[nodiscard]] std::optional<std::size_t> accept(const HeldBatch& page);
  /// So many events of the page have to become deliveries, because their lanes are blocked.
  void on_blocked(std::size_t events) {
    routes_[turn_].is_mostly_blocked = 2 * events > events_.backlog(turn_).batch();
  }

 private:
  struct OfRoute {
    bool has_read = false;  // in this pass, or since a takeover
    bool is_mostly_blocked = false;
  };

  [[nodiscard]] Instant next_read(std::size_t route) const;
  [[nodiscard]] OwedRequest request_for(std::size_t route) const;

  RelayPass& pass_;
  OpenEvents& events_;
  const RelayLeases& leases_;
  const RouteSenders& senders_;
  const Commits& commits_;
  const EventReader& event_reader_;

  std::vector<OfRoute> routes_{senders_.size()};
  std::size_t turn_ = 0;  // the route that has asked last
};

}  // namespace postrider::core
