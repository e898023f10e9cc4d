#pragma once
/// \file
/// The events in memory, and the order in which their results may be committed.
///
/// An event that was read has an entry here, and so has each owed event in its route's backlog. The
/// entry collects the rows of its deliveries until the last of them is decided.
///
/// Invariant: `next_decided` returns an entry only if all its deliveries are decided. Entries that
/// leave ordered work to others, as a job with a serial key, a row or an owed event, are returned
/// in the order of their aggregate.

#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "core/relay/commit_order.hpp"
#include "core/relay/crash_watch.hpp"
#include "core/relay/relay_pass.hpp"
#include "core/relay/relay_routes.hpp"
#include "core/relay/route_backlog.hpp"
#include "core/relay/settle_draft.hpp"

namespace postrider::core {

class OpenEvents {
 public:
  OpenEvents(const RelayPass& pass, const RelayRoutes& routes, const CrashWatch& crashes,
             ByteBudget& bytes);

  /// Returns the events that are not marked as routed yet.
  [[nodiscard]] const IdTable<EntryId, RelayEntry>& unrouted() const { return unrouted_; }
  [[nodiscard]] RouteBacklog& backlog(std::size_t route) { return backlogs_[route]; }
  [[nodiscard]] const RouteBacklog& backlog(std::size_t route) const { return backlogs_[route]; }
  [[nodiscard]] RelayEntry& at(EntryId id);
  /// Tells whether any of the events had been held.
  [[nodiscard]] bool has_held() const;
  /// Returns the unrouted events that will be owed to the route.
  [[nodiscard]] std::unordered_map<Seq, EntryId> owed_to(std::size_t route) const;

  RelayEntry& add(const ClaimedEvent& claimed);
  /// Returns the size of an owed event that was read, and lets the next reads adapt to it.
  std::size_t measure(const Event& event);
  /// Gives the delivery an entry of its own, in its route's backlog.
  RelayEntry& add_owed(ItemId id, RelayItem& item);
  /// The event's commit will owe it to the route, whose order is `order`.
  void owe(RelayEntry& entry, std::size_t route, Order order);
  void keep_in_order(EntryId id, std::string key) { order_.join(id, std::move(key)); }
  /// Tells whether the entry would have to wait for another one even if it were decided.
  [[nodiscard]] bool must_wait(const RelayEntry& entry) const;

  /// The entry has got all its deliveries and jobs.
  void on_routed(RelayEntry& entry);
  void on_decided(RelayEntry& entry, ItemId item);
  [[nodiscard]] bool has_decided() const { return !decided_.empty(); }
  /// Returns null if there is none. The caller moves the entry into a draft and then erases it.
  [[nodiscard]] RelayEntry* next_decided();
  void move_into(SettleDraft& draft, RelayEntry& entry);
  void erase(const RelayEntry& entry);

  /// An event is late if a part of its result has waited `settle_timeout` for the rest.
  [[nodiscard]] RelayEntry* next_late();
  [[nodiscard]] std::optional<Instant> next_late_at() const;
  void start_timeout(EntryId id);

  /// Forgets the events of a lease, and tells `reading` that they are not ours any more.
  void drop(Partition lease, Reading& reading);
  void clear();

 private:
  [[nodiscard]] RelayEntry* find(EntryId id);
  void keep_rows_in_order(const RelayEntry& entry);

  const RelayPass& pass_;
  const RelayRoutes& routes_;
  const CrashWatch& crashes_;
  ByteBudget& bytes_;

  IdTable<EntryId, RelayEntry> unrouted_;
  std::vector<RouteBacklog> backlogs_;  // by route
  EntryId last_id_ = 0;
  CommitOrder order_;
  std::deque<EntryId> decided_;
  std::deque<std::pair<Instant, EntryId>> timeouts_;
};

}  // namespace postrider::core
