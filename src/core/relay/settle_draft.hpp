#pragma once
/// \file
/// What the next settle will make durable, with everything that follows from its commit.

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <postrider/notice.hpp>
#include <postrider/store_values.hpp>

#include "core/relay/reading.hpp"

namespace postrider::core {

struct SettleDraft {
  struct SettledEvent {
    Partition partition;
    Reading::BatchNumber batch = 0;
    bool was_sent = false;
  };
  struct ReleasedRow {
    Partition partition;
    DeliveryId id;
  };
  // A change of a whole route is fenced by the lease of the message that has caused it.
  struct StoppedRoute {
    Partition partition;
    std::string route;
  };
  struct ThrottledRoute {
    Partition partition;
    std::string route;
    milliseconds remaining{0};
  };
  struct LaneRow {
    Partition partition;
    std::size_t route = 0;
    std::string key;
  };

  std::vector<RoutedEvent> routed;
  std::vector<NewDelivery> deliveries;
  std::vector<DeliveryUpdate> updates;
  std::vector<ReleasedRow> released;
  std::vector<OwedEvent> owed;
  std::vector<OwedEvent> cleared;
  std::vector<StoppedRoute> stopped_routes;
  std::vector<ThrottledRoute> throttles;
  std::vector<SettledEvent> events;      ///< of a batch, settled by this commit
  std::vector<LaneRow> lane_rows;        ///< open rows that become visible to claims
  std::vector<Notice> notices;           ///< true once this is committed
  std::set<std::size_t> updated_routes;  ///< those of `updates`, by index
  std::vector<PartitionSuspicion> suspicions;
  /// Stored by a settle of its own, as it holds for other partitions than a batch touches.
  std::optional<Reading::Storable> mark;

  [[nodiscard]] bool empty() const noexcept {
    return routed.empty() && deliveries.empty() && updates.empty() && stopped_routes.empty() &&
           throttles.empty() && events.empty() && suspicions.empty() && cleared.empty() && !mark;
  }
  [[nodiscard]] std::size_t size() const noexcept {
    return routed.size() + deliveries.size() + updates.size() + cleared.size();
  }

  /// Returns how many events and stored deliveries a crash would send again.
  [[nodiscard]] std::size_t count_sent() const noexcept;

  /// Events of batches are marked as routed, and nothing else happens.
  [[nodiscard]] bool only_marks() const noexcept {
    return deliveries.empty() && updates.empty() && released.empty() && stopped_routes.empty() &&
           throttles.empty() && notices.empty() && suspicions.empty() && !mark && owed.empty() &&
           cleared.empty();
  }

  void update(std::size_t route, DeliveryUpdate change) {
    updated_routes.insert(route);
    updates.push_back(std::move(change));
  }
  /// Takes out the events after `seq`. Requires: `only_marks()`.
  [[nodiscard]] SettleDraft take_marks_after(Seq seq);
  /// In place of what this draft would store on the same partitions.
  void put(const std::vector<PartitionSuspicion>& changes);
  /// Of two throttles of one route the longer stays.
  void throttle(const ThrottledRoute& asked);
  /// Puts `later` behind this one.
  void append(SettleDraft later);
  /// What a commit of the part that was taken out would have led to.
  struct Removed {
    std::vector<SettledEvent> events;
    std::vector<LaneRow> lane_rows;
  };
  /// Takes out whatever belongs to `partition`.
  Removed remove(Partition partition);
  /// The partitions that the request touches, ascending.
  [[nodiscard]] std::vector<Partition> partitions() const;
  /// The request, but for its leases and time.
  [[nodiscard]] SettleRequest request() const;
};

}  // namespace postrider::core
