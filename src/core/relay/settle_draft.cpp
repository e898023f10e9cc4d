#include "core/relay/settle_draft.hpp"

#include <algorithm>
#include <iterator>

#include "base/assert.hpp"

namespace postrider::core {
namespace {

template <class T>
void move_behind(std::vector<T>& to, std::vector<T>& from) {
  to.insert(to.end(), std::make_move_iterator(from.begin()), std::make_move_iterator(from.end()));
}

template <class T>
void erase_of(std::vector<T>& things, Partition partition) {
  std::erase_if(things, [&](const T& thing) { return thing.partition == partition; });
}

template <class T>
std::vector<T> take_of(std::vector<T>& things, Partition partition) {
  const auto others = std::stable_partition(
      things.begin(), things.end(), [&](const T& thing) { return thing.partition == partition; });
  std::vector<T> taken(std::make_move_iterator(things.begin()), std::make_move_iterator(others));
  things.erase(things.begin(), others);
  return taken;
}

}  // namespace

std::size_t SettleDraft::count_sent() const noexcept {
  const auto sent = std::ranges::count_if(events, &SettledEvent::was_sent);
  return static_cast<std::size_t>(sent) + released.size() + updates.size() + cleared.size();
}

SettleDraft SettleDraft::take_marks_after(Seq seq) {
  POSTRIDER_ASSERT(only_marks() && routed.size() == events.size());
  const auto all = std::exchange(*this, {});
  SettleDraft later;
  for (std::size_t i = 0; i < all.routed.size(); ++i) {
    auto& part = all.routed[i].seq > seq ? later : *this;
    part.routed.push_back(all.routed[i]);
    part.events.push_back(all.events[i]);
  }
  return later;
}

void SettleDraft::put(const std::vector<PartitionSuspicion>& changes) {
  for (const auto& change : changes)
    erase_of(suspicions, change.partition);
  suspicions.insert(suspicions.end(), changes.begin(), changes.end());
}

void SettleDraft::throttle(const ThrottledRoute& asked) {
  const auto known = std::ranges::find(throttles, asked.route, &ThrottledRoute::route);
  if (known == throttles.end()) {
    throttles.push_back(asked);
  } else if (asked.remaining > known->remaining) {
    *known = asked;
  }
}

void SettleDraft::append(SettleDraft later) {
  move_behind(routed, later.routed);
  move_behind(deliveries, later.deliveries);
  move_behind(updates, later.updates);
  move_behind(released, later.released);
  move_behind(owed, later.owed);
  move_behind(cleared, later.cleared);
  move_behind(stopped_routes, later.stopped_routes);
  move_behind(events, later.events);
  move_behind(lane_rows, later.lane_rows);
  move_behind(notices, later.notices);
  updated_routes.merge(later.updated_routes);
  put(later.suspicions);
  for (const auto& asked : later.throttles)
    throttle(asked);
}

SettleDraft::Removed SettleDraft::remove(Partition partition) {
  Removed removed{take_of(events, partition), take_of(lane_rows, partition)};
  erase_of(routed, partition);
  erase_of(deliveries, partition);
  erase_of(updates, partition);
  if (updates.empty()) updated_routes.clear();
  erase_of(suspicions, partition);
  erase_of(released, partition);
  erase_of(owed, partition);
  erase_of(cleared, partition);
  erase_of(stopped_routes, partition);
  erase_of(throttles, partition);
  std::erase_if(notices, [&](const Notice& notice) { return notice.partition == partition; });
  if (mark) std::erase(mark->partitions, partition);
  return removed;
}

std::vector<Partition> SettleDraft::partitions() const {
  std::vector<bool> named;  // by number: a set would cost more than the rest of a settle's making
  const auto name = [&](Partition partition) {
    const auto number = static_cast<std::size_t>(partition.value());
    if (number >= named.size()) named.resize(number + 1);
    named[number] = true;
  };
  const auto name_all = [&](const auto& things) {
    for (const auto& thing : things)
      name(thing.partition);
  };
  name_all(routed);
  name_all(deliveries);
  name_all(updates);
  name_all(released);
  name_all(cleared);
  name_all(stopped_routes);
  name_all(throttles);
  name_all(suspicions);
  if (mark) std::ranges::for_each(mark->partitions, name);
  std::vector<Partition> found;
  for (std::size_t number = 0; number < named.size(); ++number) {
    if (named[number]) found.emplace_back(static_cast<std::int32_t>(number));
  }
  return found;
}

SettleRequest SettleDraft::request() const {
  SettleRequest request;
  request.routed = routed;
  request.deliveries = deliveries;
  request.updates = updates;
  request.owed = owed;
  request.cleared = cleared;
  for (const auto& row : released)
    request.released.push_back(row.id);
  for (const auto& stopped : stopped_routes)
    request.stopped_routes.push_back(stopped.route);
  for (const auto& throttled : throttles)
    request.throttles.push_back({throttled.route, throttled.remaining});
  request.suspicions = suspicions;
  if (mark) request.mark = mark->mark;
  return request;
}

}  // namespace postrider::core
