#include "core/worker/worker_group.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace postrider::core {
namespace {

// A distant store gets more time, or it would lose every slot to the others. Only fetches that
// bring jobs raise that time, and each at most doubles it, so that an outage earns none.
Instant::duration reservation_after(Instant::duration fetch_time) {
  return std::max<Instant::duration>(GroupMember::reservation_time, 2 * fetch_time);
}

}  // namespace

WorkerGroup::WorkerGroup(std::size_t slots, const std::vector<QueueShare>& queues) : slots_(slots) {
  for (const auto& share : queues) {
    if (share.concurrency > 0) queues_.try_emplace(share.queue, share.concurrency);
  }
}

std::vector<WorkerGroup::MemberId> WorkerGroup::take_woken() {
  std::vector<MemberId> woken;
  for (const auto& [id, member] : blocked_) {
    if (member->is_unblocked()) woken.push_back(id);
  }
  for (const auto id : woken)
    blocked_.erase(id);
  return woken;
}

bool WorkerGroup::is_stuck() const {
  return slots_.is_all_stuck() ||
         std::ranges::any_of(queues_, [](const auto& each) { return each.second.is_all_stuck(); });
}

GroupMember::GroupMember(WorkerGroup& group, const std::string& server)
    : group_(group),
      id_(++group.last_id_),
      slots_(group.slots_, server),
      crashes_seen_(group.shared_crashes_) {
  for (auto& [name, whole] : group_.queues_)
    queues_.try_emplace(name, whole, server);
  group_.members_.emplace(id_, this);
}

GroupMember::~GroupMember() {
  group_.members_.erase(id_);
  group_.blocked_.erase(id_);
  group_.bytes_ -= bytes_;
  if (group_.isolating_ == this) group_.isolating_ = nullptr;
}

// ---- fetching

std::size_t GroupMember::allowance() const {
  return is_shut_out() ? 0 : slots_.allowance();
}

std::size_t GroupMember::allowance(std::string_view queue) const {
  const auto limited = queues_.find(queue);
  return limited == queues_.end() ? std::numeric_limits<std::size_t>::max()
                                  : limited->second.part.allowance();
}

void GroupMember::on_fetch(const TakeRequest& request, Instant now) {
  fetching_since_ = now;
  reserved_until_ = now + reservation_after(fetch_time_);
  slots_.reserve(request.limit);
  for (const auto& asked : request.queues) {
    const auto limited = queues_.find(asked.queue);
    if (limited == queues_.end()) continue;
    limited->second.is_asked = true;
    limited->second.part.reserve(std::min(asked.at_most, request.limit));
  }
}

void GroupMember::on_fetched(const TaskBatch& batch, Instant now) {
  const auto since = std::exchange(fetching_since_, std::nullopt).value_or(now);
  const auto limit = batch.tasks.empty() ? fetch_time_ : reservation_after(fetch_time_);
  fetch_time_ = std::min(now - since, limit);
  const auto queue_of = [](const Task& task) { return std::string_view(task.job.queue); };
  auto expected = batch.tasks.size();
  for (auto& [name, queue] : queues_) {
    if (std::exchange(queue.is_asked, false)) {
      const auto jobs = std::ranges::count(batch.tasks, std::string_view(name), queue_of);
      queue.part.on_fetched(static_cast<std::size_t>(jobs), batch.more);
    }
    // When that queue's turn comes, its job must not be refused for lack of a slot.
    if (queue.part.expects_jobs()) expected = std::max<std::size_t>(expected, 1);
  }
  slots_.on_fetched(expected, batch.more);
}

void GroupMember::on_other_call(Instant now) {
  reserved_until_ = now + reservation_after(fetch_time_);
}

void GroupMember::advance(Instant now, bool is_busy) {
  if (!reserved_until_ || (is_busy && now < *reserved_until_)) return;
  reserved_until_.reset();
  slots_.end_reservation();
  for (auto& [name, queue] : queues_)
    queue.part.end_reservation();
}

// ---- attempts

bool GroupMember::admits(std::string_view queue) const {
  const auto limited = queues_.find(queue);
  return !is_shut_out() && slots_.admits() &&
         (limited == queues_.end() || limited->second.part.admits());
}

void GroupMember::on_opened(std::string_view queue, std::size_t bytes, Instant now) {
  last_start_ = now;
  bytes_ += bytes;
  group_.bytes_ += bytes;
  slots_.on_opened();
  if (const auto limited = queues_.find(queue); limited != queues_.end())
    limited->second.part.on_opened();
}

void GroupMember::on_stuck(std::string_view queue) {
  slots_.on_stuck();
  if (const auto limited = queues_.find(queue); limited != queues_.end())
    limited->second.part.on_stuck();
}

void GroupMember::on_closed(std::string_view queue, std::size_t bytes, bool was_stuck) {
  bytes_ -= bytes;
  group_.bytes_ -= bytes;
  slots_.on_closed(was_stuck);
  if (const auto limited = queues_.find(queue); limited != queues_.end())
    limited->second.part.on_closed(was_stuck);
}

// ---- waiting for other members

void GroupMember::publish(const Wishes& wishes) {
  if (!is_shut_out()) group_.isolating_ = wishes.isolates ? this : nullptr;
  has_waiting_suspect_ = wishes.has_waiting_suspect;
  awaits_others_ = has_waiting_suspect_ && others_running() > 0;
  slots_.set_wanting(wishes.can_fetch && wishes.is_any_due && !wishes.is_busy);
  lacks_slots_ = allowance() == 0;
  bool is_blocked = lacks_slots_ || awaits_others_;
  const bool is_late = wishes.is_busy && !reserved_until_;
  for (auto& [name, queue] : queues_) {
    queue.part.set_wanting(wishes.can_fetch && !is_late && wishes.is_due(name));
    queue.is_blocked = queue.part.allowance() == 0;
    is_blocked |= queue.is_blocked;
  }
  if (is_blocked) {
    group_.blocked_.emplace(id_, this);
  } else {
    group_.blocked_.erase(id_);
  }
}

bool GroupMember::is_unblocked() const {
  return (lacks_slots_ && allowance() > 0) || (awaits_others_ && others_running() == 0) ||
         std::ranges::any_of(queues_, [](const auto& each) {
           return each.second.is_blocked && each.second.part.allowance() > 0;
         });
}

// ---- crashes

bool GroupMember::is_shut_out() const {
  return group_.isolating_ != nullptr && group_.isolating_ != this;
}

std::size_t GroupMember::others_running() const {
  const bool one_waits = is_shut_out() && group_.isolating_->has_waiting_suspect_;
  return group_.slots_.running() - slots_.running() - (one_waits ? 1 : 0);
}

Instant GroupMember::last_start_of_others() const {
  Instant last{};
  for (const auto& [id, other] : group_.members_) {
    if (other != this && other->slots_.running() > 0) last = std::max(last, other->last_start_);
  }
  return last;
}

bool GroupMember::take_shared_crash() {
  return std::exchange(crashes_seen_, group_.shared_crashes_) != group_.shared_crashes_;
}

}  // namespace postrider::core
