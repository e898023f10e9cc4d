#include "core/receiver_core.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/assert.hpp"

namespace postrider::core {
namespace {

// After a full scan there is more, but its rows may all be locked by other receivers.
constexpr milliseconds backlog_scan_interval{10};
// Further due messages are left in the database, where a scan finds them.
constexpr std::size_t max_due_in_memory = 2 * Scan::limit;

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

void ReceiverCore::deliver(Arrival arrival, bool store_only) {
  ++held_;
  held_bytes_ += arrival.message.bytes();
  const auto& key = arrival.place.ordering_key;
  const auto is_predecessor = [&](const Item& other) {
    return other.message() != nullptr && other.key == key;
  };
  if (store_only && !key.empty() && std::ranges::any_of(items_, is_predecessor)) store_only = false;
  auto& item = items_.emplace_back();
  item.key = key;
  item.store_only = store_only;
  // Messages of one key are stored in order, but beside a running handler of that key.
  if (store_only && !item.key.empty()) item.key.insert(0, 1, '\n');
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
  handing_over_ = false;
  revoke_if([](const MessageTag&) { return true; });
}

bool ReceiverCore::finish_handover() {
  const auto is_unfinished = [](const Item& item) {
    return item.running && item.message() != nullptr;
  };
  if (!handing_over_ || std::any_of(items_.begin(), items_.end(), is_unfinished)) return false;
  handing_over_ = false;
  return true;
}

std::optional<Work> ReceiverCore::start(Instant now) {
  if (running_alone_ || !may_use_database(running_ + storing_, now)) return std::nullopt;
  plan_scan(now);
  const auto next = std::find_if(items_.begin(), items_.end(), [&](const Item& item) {
    if (item.running || running_keys_.contains(item.key)) return false;
    // A delivered message also waits while an earlier one of its key is being stored.
    return item.message() == nullptr ||
           !(handing_over_ || (storing_ > 0 && running_keys_.contains('\n' + item.key)));
  });
  if (next == items_.end() || (next->alone && running_ > 0)) return std::nullopt;
  return run(*next);
}

std::optional<Work> ReceiverCore::start_storing(Instant now) {
  if (stopping_ ? !database_.healthy() : !may_use_database(storing_, now)) return std::nullopt;
  const auto next = std::find_if(items_.begin(), items_.end(), [&](const Item& item) {
    // A stop leaves waiting messages to the broker, except those that it will not deliver again.
    // The work for such a message stores it and calls no handler.
    const bool wanted =
        stopping_ ? item.message() != nullptr && item.message()->last_delivery : item.store_only;
    return wanted && !item.running && !running_keys_.contains(item.key);
  });
  if (next != items_.end()) return run(*next);
  if (database_.healthy() || running_ == 0 || !scan_at_) return std::nullopt;
  // The end of an outage must be noticed even if running handlers take an hour.
  scan_at_.reset();
  auto& probe = items_.emplace_front();
  probe.work.subject = Scan{scan_cursor_};
  probe.store_only = true;
  return run(probe);
}

bool ReceiverCore::may_use_database(std::size_t running, Instant now) const {
  return !stopping_ && (database_.healthy() || (running == 0 && now >= database_.retry_at()));
}

Work ReceiverCore::run(Item& item) {
  item.running = true;
  item.work.number = ++last_number_;
  ++(item.store_only ? storing_ : running_);
  if (item.alone) running_alone_ = true;
  if (!item.key.empty()) running_keys_.insert(item.key);
  return item.work;
}

void ReceiverCore::plan_scan(Instant now) {
  if (!scan_at_) return;
  // In an outage the work that failed is the probe: a full disk would let a scan succeed.
  const bool wanted =
      database_.healthy() ? now >= *scan_at_ && due_ids_.size() < Scan::limit / 2 : items_.empty();
  if (!wanted) return;
  scan_at_.reset();
  items_.emplace_front().work.subject = Scan{scan_cursor_};
}

bool ReceiverCore::finish(std::uint64_t number, const std::vector<DueMessage>& due, Instant now,
                          const ScanProgress& progress) {
  const auto item = end_run(number);
  if (const auto* message = item->message(); message != nullptr && !item->revoked) {
    acknowledgements_.push_back(message->tag);
  }
  if (std::holds_alternative<Scan>(item->work.subject)) {
    scan_at_ = now + (progress.more ? backlog_scan_interval : options_->poll_interval);
    scan_cursor_ = progress.cursor;
  }
  erase(item);
  add_due(due, now);
  return database_.succeed();
}

void ReceiverCore::add_due(const std::vector<DueMessage>& due, Instant now) {
  if (due.empty()) return;
  const auto first_delivered = std::find_if(
      items_.begin(), items_.end(), [](const Item& item) { return item.message() != nullptr; });
  for (const auto& message : due) {
    if (due_ids_.size() >= max_due_in_memory) {
      if (scan_at_) scan_at_ = now;
      return;
    }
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
  --(item->store_only ? storing_ : running_);
  if (item->alone) running_alone_ = false;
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
