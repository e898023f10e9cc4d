#include "core/relay/open_deliveries.hpp"

#include <algorithm>
#include <utility>

namespace postrider::core {

RelayItem& OpenDeliveries::add(std::size_t route, std::shared_ptr<const Event> event,
                               std::size_t bytes, Partition lease) {
  auto& item = items_.add(++last_id_);
  item.event = std::move(event);
  item.partition = lease;
  item.bytes = bytes;
  item.route = route;
  return item;
}

void OpenDeliveries::set_row(ItemId id, std::shared_ptr<const Delivery> row) {
  auto& item = items_.at(id);
  item.entry.reset();
  item.row = std::move(row);
  rows_.emplace(item.row->id, id);
  ++routes_[item.route].rows;
  bytes_.add_row(item.route, item.bytes);
}

void OpenDeliveries::erase(ItemId id) {
  if (id <= last_marked_) --marked_;
  if (const auto& item = items_.at(id); item.row) {
    rows_.erase(item.row->id);
    bytes_.remove_row(item.route, item.bytes);
    if (--routes_[item.route].rows == 0) due_.on_rows_finished(item.route, pass_.now());
  }
  items_.erase(id);
}

void OpenDeliveries::clear() {
  for (auto& route : routes_) {
    route.queue.clear();
    route.rows = 0;
  }
  items_.clear();
  rows_.clear();
  marked_ = 0;
}

std::vector<ItemId> OpenDeliveries::with_rows() const {
  std::vector<ItemId> ids;
  for (const auto& [row, id] : rows_)
    ids.push_back(id);
  std::ranges::sort(ids);
  return ids;
}

bool OpenDeliveries::has_room_for_rows(std::size_t route) const {
  if (rows(route) <= 1) return true;
  return rows(route) <= bytes_.route_batch(pass_.options().batch) / 2 &&
         bytes_.has_room_for_rows(route);
}

void OpenDeliveries::mark_all() {
  last_marked_ = last_id_;
  marked_ = items_.size();
}

}  // namespace postrider::core
