#include "core/relay/route_queue.hpp"

#include <algorithm>

#include "base/assert.hpp"

namespace postrider::core {

void erase(FewItems& items, ItemId item) {
  items.erase(std::remove(items.begin(), items.end(), item), items.end());
}

std::string RouteQueue::start_parking(const std::string& key) {
  has_parked_ = true;
  auto lane = parking_lane(key);
  block(lane);
  return lane;
}

RouteQueue::Place RouteQueue::push(ItemId item, const Key& key) {
  if (!key) {
    ready_.push_back(item);
    return Place::ready;
  }
  auto& lane = lanes_[*key];
  lane.items.push_back(item);
  if (lane.items.size() > 1) return Place::waiting;
  if (lane.blocked) return Place::behind;
  ready_.push_back(item);
  return Place::ready;
}

ItemId RouteQueue::take_ready() {
  POSTRIDER_ASSERT(!ready_.empty());
  const auto item = ready_.front();
  ready_.pop_front();
  return item;
}

bool RouteQueue::is_ready(ItemId item) const {
  return std::find(ready_.begin(), ready_.end(), item) != ready_.end();
}

bool RouteQueue::take(ItemId item) {
  const auto found = std::find(ready_.begin(), ready_.end(), item);
  if (found == ready_.end()) return false;
  ready_.erase(found);
  return true;
}

bool RouteQueue::take_newest(ItemId item) {
  if (ready_.empty() || ready_.back() != item) return false;
  ready_.pop_back();
  return true;
}

std::optional<ItemId> RouteQueue::head(const std::string& key) const {
  const auto lane = lanes_.find(key);
  if (lane == lanes_.end() || lane->second.items.empty()) return std::nullopt;
  return lane->second.items.front();
}

void RouteQueue::rotate(std::size_t heads) {
  if (ready_.empty()) return;
  const auto middle = ready_.begin() + static_cast<std::ptrdiff_t>(heads % ready_.size());
  std::rotate(ready_.begin(), middle, ready_.end());
}

void RouteQueue::move_to_front(ItemId head) {
  if (take(head)) ready_.push_front(head);
}

std::vector<FewItems> RouteQueue::lanes_of_length(std::size_t length) const {
  POSTRIDER_ASSERT(length > 0);
  // Pointers are sorted because GCC 12 reports a false overread when it moves a small_vector.
  std::vector<const FewItems*> sorted;
  for (const auto& [key, lane] : lanes_) {
    if (lane.items.size() >= length) sorted.push_back(&lane.items);
  }
  std::ranges::sort(sorted, {}, [](const FewItems* items) { return items->front(); });
  std::vector<FewItems> found(sorted.size());
  std::ranges::transform(sorted, found.begin(),
                         [](const FewItems* items) -> const FewItems& { return *items; });
  return found;
}

void RouteQueue::give_back(const std::vector<ItemId>& heads) {
  ready_.insert(ready_.begin(), heads.begin(), heads.end());
}

std::optional<ItemId> RouteQueue::finish(ItemId head, const Key& key) {
  if (!key) return std::nullopt;
  const auto lane = lanes_.find(*key);
  POSTRIDER_ASSERT(lane != lanes_.end());
  auto& items = lane->second.items;
  POSTRIDER_ASSERT(!items.empty() && items.front() == head);
  items.erase(items.begin());
  return move_up(lane);
}

std::optional<ItemId> RouteQueue::move_up(Lanes::iterator found) {
  const auto& lane = found->second;
  if (lane.items.empty()) {
    erase_if_idle(found);
    return std::nullopt;
  }
  if (lane.blocked) return lane.items.front();
  ready_.push_back(lane.items.front());
  return std::nullopt;
}

std::optional<ItemId> RouteQueue::block(ItemId head, const Key& key) {
  if (!key) return std::nullopt;
  auto& lane = lanes_.at(*key);
  POSTRIDER_ASSERT(!lane.items.empty() && lane.items.front() == head);
  lane.items.erase(lane.items.begin());
  lane.blocked = true;
  if (!lane.items.empty()) return lane.items.front();
  erase_if_idle(lanes_.find(*key));
  return std::nullopt;
}

bool RouteQueue::blocked(const Key& key) const {
  if (!key) return false;
  const auto lane = lanes_.find(*key);
  return lane != lanes_.end() && lane->second.blocked;
}

void RouteQueue::on_row_drafted(const std::string& key) {
  ++lanes_[key].uncommitted_rows;
}

void RouteQueue::on_row_committed(const std::string& key) {
  const auto lane = lanes_.find(key);
  if (lane == lanes_.end()) return;  // cleared meanwhile
  if (lane->second.uncommitted_rows > 0) --lane->second.uncommitted_rows;
  erase_if_idle(lane);
}

std::optional<ItemId> RouteQueue::remove(ItemId item, const Key& key) {
  ready_.erase(std::remove(ready_.begin(), ready_.end(), item), ready_.end());
  if (!key) return std::nullopt;
  const auto found = lanes_.find(*key);
  if (found == lanes_.end()) return std::nullopt;
  auto& items = found->second.items;
  const bool was_head = !items.empty() && items.front() == item;
  erase(items, item);
  if (was_head) return move_up(found);
  erase_if_idle(found);
  return std::nullopt;
}

void RouteQueue::clear() {
  ready_.clear();
  lanes_.clear();
}

void RouteQueue::erase_if_idle(Lanes::iterator lane) {
  if (lane->second.items.empty() && lane->second.uncommitted_rows == 0) lanes_.erase(lane);
}

}  // namespace postrider::core
