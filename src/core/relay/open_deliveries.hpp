#pragma once
/// \file
/// The deliveries in memory, and the queue of each route.
///
/// A delivery either belongs to an entry of `OpenEvents`, or has a row in the database.
///
/// Invariant: no row is in memory twice, and each counts against its route's share of the memory.
/// Ids ascend in the order of reading.

#include <cstddef>
#include <memory>
#include <unordered_map>
#include <vector>

#include "base/id_table.hpp"
#include "core/relay/byte_budget.hpp"
#include "core/relay/due_plan.hpp"
#include "core/relay/relay_items.hpp"
#include "core/relay/relay_pass.hpp"

namespace postrider::core {

class OpenDeliveries {
 public:
  OpenDeliveries(const RelayPass& pass, ByteBudget& bytes, DuePlan& due, std::size_t routes)
      : pass_(pass), bytes_(bytes), due_(due), routes_(routes) {}

  [[nodiscard]] const IdTable<ItemId, RelayItem>& all() const { return items_; }
  [[nodiscard]] RelayItem& at(ItemId id) { return items_.at(id); }
  [[nodiscard]] const RelayItem& at(ItemId id) const { return items_.at(id); }
  [[nodiscard]] RouteQueue& queue(std::size_t route) { return routes_[route].queue; }
  [[nodiscard]] const RouteQueue& queue(std::size_t route) const { return routes_[route].queue; }

  /// The new delivery has the id `newest()`, and is not queued yet.
  RelayItem& add(std::size_t route, std::shared_ptr<const Event> event, std::size_t bytes,
                 Partition lease);
  [[nodiscard]] ItemId newest() const { return last_id_; }
  void set_row(ItemId id, std::shared_ptr<const Delivery> row);
  /// Requires: the delivery has left its queue.
  void erase(ItemId id);
  void clear();

  [[nodiscard]] bool has_rows() const { return !rows_.empty(); }
  [[nodiscard]] bool has_row(const DeliveryId& id) const { return rows_.contains(id); }
  [[nodiscard]] std::size_t rows(std::size_t route) const { return routes_[route].rows; }
  /// Returns the deliveries that have a row, in ascending order.
  [[nodiscard]] std::vector<ItemId> with_rows() const;
  /// Tells whether the route has room for another poll's rows.
  [[nodiscard]] bool has_room_for_rows(std::size_t route) const;

  /// Marks the deliveries that are in memory now, in place of those that were marked.
  void mark_all();
  [[nodiscard]] bool has_marked() const { return marked_ > 0; }

 private:
  struct OfRoute {
    RouteQueue queue;
    std::size_t rows = 0;
  };

  const RelayPass& pass_;
  ByteBudget& bytes_;
  DuePlan& due_;

  std::vector<OfRoute> routes_;
  IdTable<ItemId, RelayItem> items_;
  std::unordered_map<DeliveryId, ItemId> rows_;
  ItemId last_id_ = 0;
  ItemId last_marked_ = 0;
  std::size_t marked_ = 0;
};

}  // namespace postrider::core
