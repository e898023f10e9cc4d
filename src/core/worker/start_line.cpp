#include "core/worker/start_line.hpp"

#include <algorithm>

namespace postrider::core {

void StartLine::enter(const DispatchId& dispatch, std::string_view queue, Instant now) {
  if (contains(dispatch)) return;
  auto found = lines_.find(queue);
  if (found == lines_.end()) found = lines_.emplace(queue, Line{}).first;
  auto& line = found->second;
  const auto entry = line.waiting.insert(line.waiting.end(), {dispatch, now});
  line.used = line.size();
  places_.emplace(dispatch, Place{&line, now, entry});
}

// A lead that is not used does not grow, or a trickle of jobs would admit a whole burst.
std::optional<Instant::duration> StartLine::leave(const DispatchId& dispatch, Instant now) {
  const auto place = places_.extract(dispatch);
  if (!place) return std::nullopt;
  const auto& [line, since, entry] = place.mapped();
  if (entry) {
    line->waiting.erase(*entry);
  } else {
    --line->recalled;
  }
  const auto waited = now - since;
  if (waited > prompt) {
    line->lead = std::max(line->lead - 1, least_lead);
  } else if (line->lead < 2 * line->used) {
    ++line->lead;
  }
  return waited;
}

std::size_t StartLine::room(std::string_view queue) const {
  const auto found = lines_.find(queue);
  if (found == lines_.end()) return least_lead;
  const auto& line = found->second;
  return line.lead - std::min(line.size(), line.lead);
}

std::vector<DispatchId> StartLine::take_recalls(Instant now, bool all) {
  std::vector<DispatchId> recalls;
  for (auto& [queue, line] : lines_) {
    if (queue == broker_line && !all) continue;
    std::size_t kept = 0;
    for (auto entry = line.waiting.begin(); entry != line.waiting.end() && kept <= least_lead;) {
      if (!all && now < entry->since + patience_at(kept)) {
        ++kept;
        ++entry;
        continue;
      }
      recalls.push_back(entry->dispatch);
      places_.at(entry->dispatch).entry.reset();
      entry = line.waiting.erase(entry);
      ++line.recalled;
      line.lead = least_lead;
    }
  }
  return recalls;
}

std::optional<Instant> StartLine::next_recall() const {
  std::optional<Instant> next;
  for (const auto& [queue, line] : lines_) {
    if (queue == broker_line) continue;
    std::size_t position = 0;
    for (const auto& entry : line.waiting) {
      const Instant at = entry.since + patience_at(position);
      next = std::min(at, next.value_or(at));
      if (++position > least_lead) break;
    }
  }
  return next;
}

}  // namespace postrider::core
