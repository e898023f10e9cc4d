#include "core/receiver/read_ahead.hpp"

#include <algorithm>

namespace postrider::core {

bool ReadAhead::suits(const Arrival& arrival) {
  return arrival.event && !arrival.message.redelivered && !arrival.message.last_delivery &&
         arrival.place.version == InboxPlace::unchecked;
}

bool ReadAhead::covers(const Arrival& arrival, Instant now) const {
  const auto entry = find(arrival);
  return entry != entries_.end() && entry->state != State::asked && now < entry->expires_at;
}

void ReadAhead::begin(const Lookup& lookup, Instant now) {
  std::erase_if(entries_, [&](const Entry& entry) { return now >= entry.expires_at; });
  for (const auto& arrival : lookup.messages)
    entries_.push_back({arrival, now + max_age});
  reading_ = true;
}

void ReadAhead::end(std::span<const MessageTag> clear) {
  for (auto& entry : entries_) {
    if (entry.state != State::asked) continue;
    const bool is_clear = std::ranges::find(clear, entry.arrival->message.tag) != clear.end();
    entry.state = is_clear ? State::clear : State::known;
  }
  reading_ = false;
}

bool ReadAhead::take(const Arrival& arrival, Instant now) {
  const auto entry = find(arrival);
  if (entry == entries_.end()) return false;
  const bool is_clear = entry->state == State::clear && now < entry->expires_at;
  entries_.erase(entry);
  return is_clear;
}

void ReadAhead::note_finished(const Arrival& arrival, bool processed) {
  for (auto& entry : entries_) {
    if (entry.arrival->identity.message_id == arrival.identity.message_id)
      entry.state = State::known;
  }
  if (!processed) note_stored(arrival.place.ordering_key);
}

void ReadAhead::note_stored(std::string_view ordering_key) {
  if (ordering_key.empty()) return;
  for (auto& entry : entries_) {
    if (entry.arrival->place.ordering_key == ordering_key) entry.state = State::known;
  }
}

std::vector<ReadAhead::Entry>::const_iterator ReadAhead::find(const Arrival& arrival) const {
  return std::find_if(entries_.begin(), entries_.end(),
                      [&](const Entry& entry) { return entry.arrival.get() == &arrival; });
}

}  // namespace postrider::core
