#include "core/relay/messages_in_flight.hpp"

#include <utility>

namespace postrider::core {

std::unordered_set<ItemId> MessagesInFlight::follower_ids(std::size_t route) const {
  std::unordered_set<ItemId> ids;
  if (followers(route) == 0) return ids;
  for (const auto attempt : sent_.ids()) {
    const auto& sent = sent_.at(attempt);
    if (sent.route == route) ids.insert(sent.followers.begin(), sent.followers.end());
  }
  return ids;
}

AttemptId MessagesInFlight::add(ItemId id, const RelayItem& item) {
  const AttemptId attempt(++last_attempt_);
  sent_.add(attempt, {id, item.route, item.bytes});
  ++awaited_;
  ++counts_[item.route].messages;
  bytes_.add_in_flight(item.route, item.bytes);
  return attempt;
}

void MessagesInFlight::add_follower(AttemptId attempt, ItemId id, const RelayItem& item) {
  auto& sent = sent_.at(attempt);
  sent.followers.push_back(id);
  sent.bytes += item.bytes;
  ++counts_[item.route].followers;
  bytes_.add_in_flight(item.route, item.bytes);
}

std::optional<MessagesInFlight::Sent> MessagesInFlight::remove(AttemptId attempt) {
  auto* const found = sent_.find(attempt);
  if (found == nullptr) return std::nullopt;
  auto sent = std::move(*found);
  sent_.erase(attempt);
  if (sent.item) --awaited_;
  --counts_[sent.route].messages;
  counts_[sent.route].followers -= sent.followers.size();
  bytes_.remove_in_flight(sent.route, sent.bytes);
  return sent;
}

void MessagesInFlight::remove_route(std::size_t route) {
  for (const auto attempt : sent_.ids()) {
    if (sent_.at(attempt).route == route) remove(attempt);
  }
}

void MessagesInFlight::forget_delivery(AttemptId attempt) {
  auto* const sent = sent_.find(attempt);
  if (sent != nullptr && std::exchange(sent->item, std::nullopt)) --awaited_;
}

void MessagesInFlight::forget_deliveries() {
  for (const auto attempt : sent_.ids())
    forget_delivery(attempt);
}

}  // namespace postrider::core
