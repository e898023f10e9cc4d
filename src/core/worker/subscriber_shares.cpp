#include "core/worker/subscriber_shares.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "core/worker/fair_share.hpp"
#include "values/subscriber.hpp"

namespace postrider::core {
namespace {

constexpr auto any_number_of_jobs = std::numeric_limits<std::size_t>::max();

}  // namespace

SubscriberShares::SubscriberShares(const std::vector<QueueShare>& queues, std::size_t slots)
    : slots_(slots) {
  for (const auto& each : queues)
    queues_[each.queue].concurrency = each.concurrency;
}

void SubscriberShares::declare(const std::vector<DeclaredSubscriber>& subscribers) {
  for (const auto& each : subscribers) {
    own_routes_.insert({each.route, each.former_route});
    const auto queue = queues_.find(each.queue);
    if (queue == queues_.end()) continue;
    ++queue->second.subscribers;
    ++declared_;
  }
}

SubscriberShares::Share* SubscriberShares::find(const Job& job) {
  const auto found = shares_.find(job.route);
  return found != shares_.end() ? &found->second : nullptr;
}

// ---- the next fetch

std::size_t SubscriberShares::free_in(const Queue& queue, std::size_t free, std::size_t running) {
  if (queue.subscribers < 2 || queue.concurrency == 0) return free;
  return std::min(free, queue.concurrency - std::min(running, queue.concurrency));
}

std::size_t SubscriberShares::room_of(std::string_view queue, std::size_t held) const {
  const auto found = queues_.find(queue);
  if (!are_several() || found == queues_.end()) return any_number_of_jobs;
  return fair_room(held, free_in(found->second, free_, found->second.running));
}

void SubscriberShares::plan(std::size_t free, Instant now) {
  free_ = free;
  for (auto& [route, share] : shares_) {
    if (now < share.lacked_until) {
      share.planned = Reason::lacked;
    } else {
      const bool is_full = share.running > 0 && room_of(share.queue, share.running) == 0;
      share.planned = is_full ? Reason::full : Reason::none;
    }
  }
  plan_turn(now);
}

void SubscriberShares::plan_turn(Instant now) {
  if (now < turn_at_) return;
  const auto has_had_enough = [](const auto& each) {
    const auto& share = each.second;
    return share.planned == Reason::full || (share.planned == Reason::none && share.is_served);
  };
  if (std::cmp_greater_equal(std::ranges::count_if(shares_, has_had_enough), declared_))
    return begin_round(now + rest);
  for (auto& [route, share] : shares_) {
    if (share.planned == Reason::none && share.is_served) share.planned = Reason::served;
  }
}

void SubscriberShares::begin_round(Instant turn_at) {
  turn_at_ = turn_at;
  for (auto& [route, share] : shares_)
    share.is_served = false;
}

Instant SubscriberShares::ready_at() const {
  const auto may_have_jobs = [](const auto& each) {
    return each.second.was_passed && each.second.planned == Reason::none;
  };
  return std::ranges::any_of(shares_, may_have_jobs) ? Instant::min() : rests_until_;
}

std::size_t SubscriberShares::limit() const {
  return are_several() ? fair_room(0, free_) : any_number_of_jobs;
}

std::size_t SubscriberShares::room(std::string_view queue) const {
  auto room = room_of(queue, 0);
  for (const auto& [route, share] : shares_) {
    if (share.queue == queue && share.planned == Reason::none)
      room = std::min(room, room_of(queue, share.running));
  }
  // The worker says for itself that it has no free slot.
  return std::max<std::size_t>(room, 1);
}

void SubscriberShares::on_fetch(TakeRequest& request) {
  is_turn_ = false;
  has_left_jobs_ = false;
  rests_until_ = Instant::min();
  for (auto& [route, share] : shares_) {
    const bool is_passed = share.planned != Reason::none &&
                           std::ranges::count(request.queues, share.queue, &QueueTake::queue) > 0;
    if (is_passed) request.passed_routes[share.queue].push_back(route);
    share.was_passed = is_passed && share.planned != Reason::lacked;
    has_left_jobs_ = has_left_jobs_ || share.was_passed;
    is_turn_ = is_turn_ || share.planned == Reason::served;
  }
}

bool SubscriberShares::on_fetched(const TaskBatch& batch, Instant now) {
  if (!are_several()) return false;
  if (has_left_jobs_ && !batch.more) rests_until_ = now + rest;
  if (is_turn_) {
    begin_round(batch.more ? now : now + rest);
  } else if (!batch.more) {
    begin_round(Instant::max());
  } else if (turn_at_ == Instant::max()) {
    begin_round(now + rest);
  }
  return is_turn_;
}

// ---- attempts

void SubscriberShares::on_opened(const Job& job) {
  const auto queue = queues_.find(job.queue);
  if (queue == queues_.end()) return;
  ++queue->second.running;
  auto* share = find(job);
  if (share == nullptr && !is_subscriber(job)) return;
  if (share == nullptr) share = &shares_[job.route];
  share->queue = job.queue;
  share->is_served = share->is_served || !is_turn_;
  ++share->running;
}

void SubscriberShares::on_closed(const Job& job, bool was_stuck) {
  const std::size_t stuck = was_stuck ? 1 : 0;
  stuck_ -= stuck;
  const auto queue = queues_.find(job.queue);
  if (queue == queues_.end()) return;
  --queue->second.running;
  queue->second.stuck -= stuck;
  auto* const share = find(job);
  // The job may have had a successor that the last fetch could not get.
  if (share == nullptr || !share->was_passed) rests_until_ = Instant::min();
  if (share == nullptr) return;
  share->running -= std::min<std::size_t>(share->running, 1);
  share->stuck -= std::min(share->stuck, stuck);
}

bool SubscriberShares::on_stuck(const Job& job) {
  ++stuck_;
  const auto found = queues_.find(job.queue);
  if (found == queues_.end()) return false;
  auto& queue = found->second;
  ++queue.stuck;
  if (auto* const share = find(job)) ++share->stuck;
  const auto free = slots_ - std::min(stuck_, slots_);
  return are_several() && std::ranges::any_of(shares_, [&](const auto& each) {
           const auto& share = each.second;
           const auto& own = queues_.at(share.queue);
           return share.stuck > 0 && fair_room(share.stuck, free_in(own, free, own.stuck)) == 0;
         });
}

// A subscriber of this worker is refused only for a type of event, and has other jobs to run.
bool SubscriberShares::on_refused(const Job& job, Instant until) {
  auto* const share = find(job);
  if (share == nullptr || own_routes_.contains(job.route)) return false;
  share->lacked_until = until;
  return true;
}

}  // namespace postrider::core
