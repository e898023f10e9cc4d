#include "core/relay/route_backlog.hpp"

#include <algorithm>

#include "core/relay/poll_pace.hpp"

namespace postrider::core {

RouteBacklog::RouteBacklog(const RelayOptions& options, const ByteBudget& bytes)
    : batch_(bytes.route_batch(options.batch)),
      max_bytes_(bytes.reserve()),
      max_pause_(options.adaptive_polling ? std::min(options.sleep, PollPace::adaptive_most)
                                          : options.sleep) {}

RelayEntry& RouteBacklog::add(EntryId id, const RelayItem& item) {
  auto& entry = entries_.add(id);
  entry.id = id;
  entry.event = item.event;
  entry.partition = entry.event_partition = item.partition;
  entry.bytes = item.bytes;
  bytes_ += item.bytes;
  return entry;
}

void RouteBacklog::erase(EntryId id) {
  bytes_ -= entries_.at(id).bytes;
  entries_.erase(id);
}

void RouteBacklog::clear() noexcept {
  entries_.clear();
  bytes_ = 0;
  unread_after_.reset();
}

bool RouteBacklog::has_room(bool reads_ahead) const noexcept {
  return bytes_ <= max_bytes_ / 2 && entries_.size() <= (reads_ahead ? 2 : 1) * batch_;
}

bool RouteBacklog::exceeds_share() const noexcept {
  return entries_.size() > (bytes_ > max_bytes_ ? 1 : batch_);
}

void RouteBacklog::fall_behind(Seq first) noexcept {
  const Seq after(first.value() - 1);
  unread_after_ = std::min(after, unread_after_.value_or(after));
  read_is_valid_ = false;
}

Seq RouteBacklog::begin_read() noexcept {
  read_is_valid_ = true;
  return unread_after_.value_or(Seq());
}

bool RouteBacklog::end_read(const HeldBatch& page, Instant now) noexcept {
  read_at_ = now;
  if (!page.events.empty()) active_at_ = now;
  if (read_is_valid_) unread_after_ = page.more_after;
  return read_is_valid_;
}

Instant RouteBacklog::poll_at() const noexcept {
  const auto pause = std::chrono::floor<milliseconds>(read_at_ - active_at_) / 4;
  return read_at_ + std::min(std::max(pause, 2 * PollPace::adaptive_least), max_pause_);
}

}  // namespace postrider::core
