// Pipelines within an aggregate. The head of a long lane takes those behind it along as a run. They
// stay in the lane, so whatever is not confirmed is sent again in its turn, and uses no attempt.
#include <algorithm>
#include <utility>

#include "core/relay/relay_core.hpp"

namespace postrider::core {
namespace {

/// An aggregate with fewer waiting events is not busy. A small window lowers this bound.
constexpr std::size_t shortest_run = 8;
/// One aggregate leaves room in the window for others.
constexpr std::size_t longest_run = 500;

}  // namespace

// A follower that is sent again may be a duplicate without being marked as ambiguous, so routes
// that limit duplicates send no runs. Nor does a relay that is looking for the cause of a failure.
bool RelayCore::may_send_runs(const RouteState& state) const {
  const auto& route = state.route;
  return route.pipeline && route.order == Order::aggregate &&
         route.on_unknown == OnUnknown::retry && !state.circuit.paused() &&
         !state.culprit_search.active() && crash_watch_.calm();
}

void RelayCore::add_followers(Message& message, std::size_t limit) {
  const auto& head = items_.at(attempts_.at(message.attempt));
  if (!head.key || goes_alone(head)) return;
  auto& state = routes_[head.route];
  const auto& lane = state.queue.lane(*head.key);
  if (lane.size() <= std::min(shortest_run, state.route.window / 2)) return;
  const bool blocked = state.queue.blocked(head.key);
  const auto length = std::min({lane.size(), limit + 1, longest_run});
  Run run{head.route, {}, 0};
  for (std::size_t place = 1; place < length; ++place) {
    const auto& item = items_.at(lane[place]);
    // In a blocked lane, stored deliveries stand between the head and an event without a row.
    if (item.row_instead || (blocked && !item.row) || goes_alone(item)) break;
    if (!bytes_.may_send(item.route, item.bytes)) break;
    bytes_.add_in_flight(item.route, item.bytes);
    run.bytes += item.bytes;
    run.items.push_back(lane[place]);
    message.followers.push_back(item.event);
  }
  if (run.items.empty()) return;
  state.followers += run.items.size();
  runs_.emplace(message.attempt, std::move(run));
}

std::vector<ItemId> RelayCore::end_run(AttemptId attempt) {
  if (runs_.empty()) return {};
  auto ended = runs_.extract(attempt);
  if (!ended) return {};
  auto& run = ended.mapped();
  routes_[run.route].followers -= run.items.size();
  bytes_.remove_in_flight(run.route, run.bytes);
  return std::move(run.items);
}

// Each follower has become the head by the time that it is completed. If it has become a row or was
// forgotten meanwhile, it and those behind it are sent again.
void RelayCore::complete_followers(const std::vector<ItemId>& run, std::size_t confirmed) {
  for (std::size_t place = 0; place < std::min(confirmed, run.size()); ++place) {
    auto* const item = items_.find(run[place]);
    if (item == nullptr || !routes_[item->route].queue.take_newest(run[place])) return;
    item->maybe_duplicate = item->ambiguous;
    item->dispatch_id = DispatchId(ids_->next());
    complete_item(run[place]);
  }
}

}  // namespace postrider::core
