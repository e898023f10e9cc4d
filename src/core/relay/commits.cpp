#include "core/relay/commits.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/assert.hpp"

namespace postrider::core {
namespace {

/// How long a result waits for others. A commit costs more than the rows in it, and in this time a
/// broker that confirms some ten thousand messages a second fills a batch.
constexpr milliseconds commit_delay{25};
/// How often the position is stored while events flow.
constexpr milliseconds position_interval{1000};
/// After this time it no longer waits for other calls.
constexpr milliseconds max_position_interval{2000};
/// The last event of a commit may exceed this by its own rows.
constexpr std::size_t max_new_rows = 4000;

}  // namespace

// A draft that will never be committed is dropped, and must not hold up the end of the pass.
bool Commits::is_full() const {
  return next_.deliveries.size() >= max_new_rows && !(pass_.has_failed() && trouble_.given_up());
}

// In a loop, events that were only parked do not count, or storing one route's backlog would stop
// the others.
bool Commits::is_backed_up() const {
  if (is_full()) return true;
  const auto limit = 2 * pass_.options().batch;
  if (size() < limit) return false;
  return !pass_.is_loop() || next_.count_sent() + (open_ ? open_->count_sent() : 0) >= limit;
}

bool Commits::stops(const std::string& route) const {
  return either([&](const SettleDraft& draft) {
    return std::ranges::count(draft.stopped_routes, route, &SettleDraft::StoppedRoute::route) > 0;
  });
}

bool Commits::throttles(const std::string& route) const {
  return either([&](const SettleDraft& draft) {
    return std::ranges::count(draft.throttles, route, &SettleDraft::ThrottledRoute::route) > 0;
  });
}

bool Commits::releases_held() const {
  return either([](const SettleDraft& draft) { return !draft.released.empty(); });
}

std::unordered_set<Seq> Commits::events() const {
  std::unordered_set<Seq> seqs;
  const auto add = [&](const SettleDraft& draft) {
    for (const auto& event : draft.routed)
      seqs.insert(event.seq);
    for (const auto& row : draft.deliveries)
      seqs.insert(row.event_seq);
  };
  add(next_);
  if (open_) add(*open_);
  return seqs;
}

// ---- when to commit

void Commits::on_begin() {
  trouble_.on_begin();
  position_overdue_at_ = pass_.now() + max_position_interval;
}

void Commits::start_delay() {
  if (pass_.has_failed() && trouble_.given_up()) next_ = {};  // Rows would lack their predecessors.
  if (next_.empty()) {
    first_result_at_.reset();
  } else if (!first_result_at_) {
    first_result_at_ = pass_.now();
  }
}

std::optional<Instant> Commits::due_at() const {
  return first_result_at_ ? std::optional(*first_result_at_ + commit_delay) : std::nullopt;
}

bool Commits::is_backing_off() const {
  return pass_.goes_on() && pass_.now() < trouble_.retry_at().value_or(pass_.now());
}

void Commits::ask(const OpenEvents& events) {
  if (!open_) {
    auto later = take_overtakers(events);
    open_ = std::exchange(next_, std::move(later));
    first_result_at_ = next_.empty() ? std::nullopt : std::optional(pass_.now());
  }
  call_store();
}

// Stores mark runs of consecutive events, and the cursor mark keeps a row for each. A destination
// that answers out of order, as Kafka does by partition, would break a full commit into hundreds.
// So what has overtaken the oldest open event waits for it, unless that is nearly all.
SettleDraft Commits::take_overtakers(const OpenEvents& events) {
  const auto batch = pass_.options().batch;
  const auto& unrouted = events.unrouted();
  if (next_.size() < batch || unrouted.empty() || !next_.only_marks()) return {};
  const auto oldest = unrouted.at(unrouted.ids().front()).event->seq;
  const auto is_older = [&](const RoutedEvent& event) { return event.seq < oldest; };
  const auto older = static_cast<std::size_t>(std::ranges::count_if(next_.routed, is_older));
  return older > batch / 4 ? next_.take_marks_after(oldest) : SettleDraft();
}

bool Commits::ask_for_position(bool is_ending) {
  const bool recent = position_stored_at_ && pass_.now() < *position_stored_at_ + position_interval;
  if (pass_.has_failed() || (recent && !is_ending)) return false;
  auto mark = reading_.storable();
  if (!mark) return false;
  open_.emplace().mark = std::move(mark);
  call_store();
  return true;
}

void Commits::call_store() {
  due_.on_settle();
  auto request = open_->request();
  request.leases = leases_.leases_of(open_->partitions());
  pass_.call_store(StoreCall::settle, action::Settle{std::move(request)});
}

// ---- the store's answer

SettleDraft Commits::take_answered() {
  POSTRIDER_ASSERT(open_);
  if (trouble_.on_answer()) {
    Notice notice;
    notice.kind = NoticeKind::store_recovered;
    pass_.notify(std::move(notice));
  }
  return *std::exchange(open_, std::nullopt);
}

SettleDraft Commits::on_committed(bool has_backlog) {
  auto done = take_answered();
  // NOLINTNEXTLINE(readability-container-size-empty): size() counts only some parts.
  if (done.size() > 0) trouble_.on_committed(has_backlog);
  release(done.events, done.lane_rows);
  for (const auto& notice : done.notices)
    pass_.notify(notice);
  if (done.mark) {
    reading_.on_stored(*done.mark);
    position_stored_at_ = pass_.now();
    position_overdue_at_ = pass_.now() + max_position_interval;
  }
  return done;
}

void Commits::on_fenced() {
  auto refused = take_answered();
  refused.mark.reset();  // It may not hold for the partitions of the events that join it.
  refused.append(std::exchange(next_, {}));
  next_ = std::move(refused);
}

bool Commits::on_failure(const Error& error) {
  const bool may_wait = pass_.is_loop() && pass_.goes_on();
  const auto ruling = trouble_.on_failure(*open_, error, may_wait, pass_.now());
  if (ruling == SettleTrouble::Ruling::begin_wait) {
    Notice notice;
    notice.kind = NoticeKind::store_failed;
    notice.code = to_string(error.code);
    notice.detail = error.message;
    notice.wait = std::chrono::ceil<milliseconds>(*trouble_.retry_at() - pass_.now());
    pass_.notify(std::move(notice));
  }
  if (ruling == SettleTrouble::Ruling::give_up) open_.reset();
  return is_open();
}

void Commits::drop(Partition lease) {
  const auto drop_from = [&](SettleDraft& draft) {
    const auto removed = draft.remove(lease);
    release(removed.events, removed.lane_rows);
  };
  drop_from(next_);
  if (open_) drop_from(*open_);
}

// The read position and the lanes no longer wait for these.
void Commits::release(const std::vector<SettleDraft::SettledEvent>& events,
                      const std::vector<SettleDraft::LaneRow>& rows) {
  for (const auto& event : events)
    reading_.on_settled(event.batch);
  for (const auto& row : rows)
    deliveries_.queue(row.route).on_row_committed(row.key);
}

void Commits::clear() {
  next_ = {};
  open_.reset();
  first_result_at_.reset();
}

}  // namespace postrider::core
