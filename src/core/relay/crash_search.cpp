#include "core/relay/crash_search.hpp"

#include <algorithm>
#include <utility>

namespace postrider::core {

void CrashSearch::send_next() {
  if (commits_.is_open()) return;
  store_unsendable();
  if (!chosen_ || !is_sendable(*chosen_)) chosen_ = choose();
  std::optional<CrashWatch::Probe> probe;
  if (chosen_) probe = {deliveries_.at(*chosen_).partition, seq_of(*chosen_)};
  commits_.next().put(crashes_.to_probe(probe));
  if (!chosen_ || !commits_.empty() || events_.has_decided()) return;
  const auto id = *std::exchange(chosen_, std::nullopt);
  const auto route = deliveries_.at(id).route;
  begin_turn(route);
  senders_[route].send_only(id);
}

void CrashSearch::store_unsendable() {
  for (const auto& sender : senders_) {
    auto& queue = deliveries_.queue(sender.index());
    const auto ready = queue.ready();
    for (const auto id : ready) {
      if (deliveries_.at(id).row_instead && queue.take(id)) results_.store_instead(id);
    }
  }
}

bool CrashSearch::is_sendable(ItemId id) const {
  const auto* const item = deliveries_.all().find(id);
  return item != nullptr && deliveries_.queue(item->route).is_ready(id) &&
         senders_[item->route].may_send();
}

// The route that has used the fewest slices of time comes first, and among equals the oldest event.
// Quick routes thus stay with one event until all of them have sent it.
bool CrashSearch::precedes(ItemId one, ItemId other) const {
  static constexpr milliseconds slice{100};
  const auto place = [&](ItemId id) {
    return std::pair(time_used_[deliveries_.at(id).route] / slice, seq_of(id));
  };
  return place(one) < place(other);
}

// A waiting probe keeps its route from being parked. Then nothing would be committed before the
// event that crashes relays.
bool CrashSearch::would_wait(ItemId probe) const {
  return crashes_.alone() && std::ranges::any_of(senders_, [&](const RouteSender& other) {
           return other.may_send() && other.has_ready() &&
                  precedes(deliveries_.queue(other.index()).next_ready(), probe);
         });
}

// What the last owner had named goes first, so that nothing comes between its two chances.
std::optional<ItemId> CrashSearch::choose() {
  auto first = ready_suspect();
  if (first) return first;
  for (auto& sender : senders_) {
    if (!sender.has_ready() || !sender.may_send()) continue;
    sender.turn_to_another_probe();
    const auto id = deliveries_.queue(sender.index()).next_ready();
    if (!first || precedes(id, *first)) first = id;
  }
  return first;
}

std::optional<ItemId> CrashSearch::ready_suspect() const {
  for (const auto& sender : senders_) {
    if (!sender.may_send()) continue;
    for (const auto id : deliveries_.queue(sender.index()).ready()) {
      if (crashes_.suspects(deliveries_.at(id).partition, seq_of(id))) return id;
    }
  }
  return std::nullopt;
}

// A route that has had nothing to send saves up no time.
void CrashSearch::begin_turn(std::size_t route) {
  for (auto& used : time_used_)
    used = std::max(used, time_used_[route]);
  turn_ = {route, pass_.now()};
}

void CrashSearch::end_turn() {
  constexpr milliseconds naming_time{1};  // Even the quickest message needs a commit first.
  if (const auto turn = std::exchange(turn_, std::nullopt))
    time_used_[turn->route] += pass_.now() - turn->began + naming_time;
}

void CrashSearch::begin_round() {
  is_in_round_ = true;
  deliveries_.mark_all();
}

void CrashSearch::follow_round() {
  const bool is_over = is_in_round_ && !deliveries_.has_marked() && !events_.has_decided();
  if (is_over && !commits_.is_storing_suspicion()) commits_.next().put(crashes_.to_clear());
}

}  // namespace postrider::core
