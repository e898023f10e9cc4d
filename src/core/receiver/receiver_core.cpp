#include "core/receiver/receiver_core.hpp"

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
// Busy handlers let this many acknowledgements gather, for at most this long.
constexpr std::size_t acknowledgement_batch = 32;
constexpr milliseconds max_acknowledgement_delay{100};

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
  item.may_look_up = reads_ahead_ && !store_only && ReadAhead::suits(arrival);
  // Messages of one key are stored in order, but beside a running handler of that key.
  if (store_only && !item.key.empty()) item.key.insert(0, 1, '\n');
  item.work.subject = std::make_shared<const Arrival>(std::move(arrival));
}

template <class Predicate>
void ReceiverCore::revoke_if(Predicate is_revoked) {
  read_ahead_.forget_all();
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
  return next->message() != nullptr ? start_delivered(next, now) : run(*next);
}

std::optional<Work> ReceiverCore::start_delivered(Items::iterator item, Instant now) {
  const auto& arrival = *std::get<Work::Delivered>(item->work.subject);
  if (!read_ahead_.covers(arrival, now)) {
    if (read_ahead_.is_reading()) return std::nullopt;
    // In an outage the message itself is the probe.
    if (item->may_look_up && database_.healthy()) return start_lookup(item, now);
  }
  item->may_look_up = false;
  auto work = run(*item);
  work.is_clear = read_ahead_.take(arrival, now);
  return work;
}

Work ReceiverCore::start_lookup(Items::iterator first, Instant now) {
  Lookup lookup;
  for (auto item = first; item != items_.end() && lookup.messages.size() < Lookup::limit; ++item) {
    if (!item->may_look_up) continue;
    const auto& arrival = std::get<Work::Delivered>(item->work.subject);
    if (!read_ahead_.covers(*arrival, now)) lookup.messages.push_back(arrival);
  }
  // It starts next even if the answer is already too old, so that a slow database makes progress.
  first->may_look_up = false;
  read_ahead_.begin(lookup, now);
  auto& item = items_.emplace_front();
  item.work.subject = std::move(lookup);
  return run(item);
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
                          const ScanProgress& progress, const Findings& findings) {
  const auto item = end_run(number);
  note_findings(item->work, findings);
  if (const auto* message = item->message(); message != nullptr && !item->revoked) {
    if (acknowledgements_.empty()) acknowledge_by_ = now + max_acknowledgement_delay;
    if (item->store_only) acknowledge_by_ = now;  // The sender of a webhook waits for it.
    acknowledgements_.push_back(message->tag);
  }
  if (std::holds_alternative<Scan>(item->work.subject)) {
    scan_at_ = now + (progress.more ? backlog_scan_interval : options_->poll_interval);
    scan_cursor_ = progress.cursor;
    reads_ahead_ = progress.reads_ahead;
  }
  erase(item);
  add_due(due, now);
  return database_.succeed();
}

void ReceiverCore::note_findings(const Work& work, const Findings& findings) {
  if (std::holds_alternative<Lookup>(work.subject)) read_ahead_.end(findings.clear);
  if (const auto* delivered = std::get_if<Work::Delivered>(&work.subject))
    read_ahead_.note_finished(**delivered, findings.processed);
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
    read_ahead_.note_stored(message.ordering_key);
    const auto item = items_.emplace(first_delivered);
    item->work.subject = message;
    item->key = message.ordering_key;
    item->alone = message.suspect;
  }
}

bool ReceiverCore::fail(std::uint64_t number, Instant now) {
  const auto item = end_run(number);
  const bool is_lookup = std::holds_alternative<Lookup>(item->work.subject);
  if (is_lookup) read_ahead_.end({});
  // The failed work may have stored its message.
  read_ahead_.forget_all();
  if (is_lookup || item->is_abandoned()) erase(item);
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

bool ReceiverCore::gathers_acknowledgements(Instant now) const {
  const bool busy = running_ >= options_->concurrency && held_ >= 2 * options_->concurrency;
  return busy && !stopping_ && !handing_over_ && !acknowledgements_.empty() &&
         acknowledgements_.size() < acknowledgement_batch && now < acknowledge_by_;
}

Instant ReceiverCore::next_look(Instant now) const {
  const Instant at = database_.healthy() ? scan_at_.value_or(now) : database_.retry_at();
  // What is overdue waits for running work, whose end is a reason to look by itself.
  const Instant next = at > now ? at : now + options_->poll_interval;
  return gathers_acknowledgements(now) ? std::min(next, acknowledge_by_) : next;
}

}  // namespace postrider::core
