#include "core/receiver_core.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/assert.hpp"

namespace postrider::core {
namespace {

// After a full scan there is more, but its rows may all be locked by other receivers.
constexpr milliseconds backlog_scan_interval{10};

}  // namespace

const IncomingMessage* ReceiverCore::Item::message() const {
  const auto* delivered = std::get_if<Work::Delivered>(&work.subject);
  return delivered != nullptr ? &(*delivered)->message : nullptr;
}

bool ReceiverCore::Item::is_abandoned() const {
  // A last delivery is the only copy that is left, whatever has become of its connection.
  const auto* delivered = message();
  return revoked && !running && delivered != nullptr && !delivered->last_delivery;
}

Room ReceiverCore::room() const {
  if (stopping_ || !database_.healthy()) return {};
  if (held_ >= options_->prefetch || held_bytes_ >= options_->prefetch_bytes) return {};
  return {options_->prefetch - held_, options_->prefetch_bytes - held_bytes_};
}

void ReceiverCore::deliver(Arrival arrival) {
  ++held_;
  held_bytes_ += arrival.message.bytes();
  auto& item = items_.emplace_back();
  item.key = arrival.place.ordering_key;
  item.work.subject = std::make_shared<const Arrival>(std::move(arrival));
}

template <class Predicate>
void ReceiverCore::revoke_if(Predicate is_revoked) {
  std::erase_if(acknowledgements_, is_revoked);
  for (auto item = items_.begin(); item != items_.end();) {
    const auto* message = item->message();
    if (message != nullptr && is_revoked(message->tag)) item->revoked = true;
    item = item->is_abandoned() ? erase(item) : std::next(item);
  }
}

void ReceiverCore::revoke(std::span<const MessageTag> tags) {
  if (tags.empty()) return;
  const std::set<MessageTag> revoked(tags.begin(), tags.end());
  revoke_if([&](const MessageTag& tag) { return revoked.contains(tag); });
}

void ReceiverCore::revoke_all() {
  revoke_if([](const MessageTag&) { return true; });
}

std::optional<Work> ReceiverCore::start(Instant now) {
  if (stopping_ || running_alone_) return std::nullopt;
  const bool may_probe = running_ == 0 && now >= database_.retry_at();
  if (!database_.healthy() && !may_probe) return std::nullopt;
  plan_scan(now);
  const auto next = std::find_if(items_.begin(), items_.end(), [&](const Item& item) {
    return !item.running && !running_keys_.contains(item.key);
  });
  if (next == items_.end() || (next->alone && running_ > 0)) return std::nullopt;
  next->running = true;
  next->work.number = ++last_number_;
  ++running_;
  running_alone_ = next->alone;
  if (!next->key.empty()) running_keys_.insert(next->key);
  return next->work;
}

void ReceiverCore::plan_scan(Instant now) {
  if (!scan_at_) return;
  // In an outage the work that failed is the probe: a full disk would let a scan succeed.
  const bool wanted =
      database_.healthy() ? now >= *scan_at_ && due_ids_.size() < Scan::limit / 2 : items_.empty();
  if (!wanted) return;
  scan_at_.reset();
  items_.emplace_front().work.subject = Scan{};
}

bool ReceiverCore::finish(std::uint64_t number, const std::vector<DueMessage>& due, Instant now) {
  const auto item = end_run(number);
  if (const auto* message = item->message(); message != nullptr && !item->revoked) {
    acknowledgements_.push_back(message->tag);
  }
  if (std::holds_alternative<Scan>(item->work.subject)) {
    scan_at_ = now + (due.size() < Scan::limit ? options_->poll_interval : backlog_scan_interval);
  }
  erase(item);
  add_due(due);
  return database_.succeed();
}

void ReceiverCore::add_due(const std::vector<DueMessage>& due) {
  const auto first_delivered = std::find_if(
      items_.begin(), items_.end(), [](const Item& item) { return item.message() != nullptr; });
  for (const auto& message : due) {
    if (!due_ids_.insert(message.id).second) continue;
    const auto item = items_.emplace(first_delivered);
    item->work.subject = message;
    item->key = message.ordering_key;
    item->alone = message.suspect;
  }
}

bool ReceiverCore::fail(std::uint64_t number, Instant now) {
  if (const auto item = end_run(number); item->is_abandoned()) erase(item);
  return database_.fail(now);
}

ReceiverCore::Items::iterator ReceiverCore::end_run(std::uint64_t number) {
  const auto item = std::find_if(items_.begin(), items_.end(),
                                 [&](const Item& each) { return each.work.number == number; });
  POSTRIDER_ASSERT(item != items_.end() && item->running);
  item->running = false;
  --running_;
  running_alone_ = false;
  running_keys_.erase(item->key);
  return item;
}

ReceiverCore::Items::iterator ReceiverCore::erase(Items::iterator item) {
  if (const auto* message = item->message()) {
    --held_;
    held_bytes_ -= message->bytes();
  }
  if (const auto* due = std::get_if<DueMessage>(&item->work.subject)) due_ids_.erase(due->id);
  return items_.erase(item);
}

std::vector<MessageTag> ReceiverCore::take_acknowledgements() {
  return std::exchange(acknowledgements_, {});
}

Instant ReceiverCore::next_look(Instant now) const {
  const Instant at = database_.healthy() ? scan_at_.value_or(now) : database_.retry_at();
  // What is overdue waits for running work, whose end is a reason to look by itself.
  return at > now ? at : now + options_->poll_interval;
}

}  // namespace postrider::core
