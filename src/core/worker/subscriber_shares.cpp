#include "core/worker/subscriber_shares.hpp"

#include <algorithm>
#include <iterator>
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
    const auto queue = queues_.find(each.queue);
    if (queue != queues_.end()) {
      ++queue->second.subscribers;
      ++declared_;
    }
    shares_[each.route] = {each.queue, each.priority};
    if (each.former_route.empty()) continue;
    shares_[each.former_route] = {each.queue, each.priority, true};
    other_names_.insert({{each.route, each.former_route}, {each.former_route, each.route}});
  }
}

// A rename moves the pause at once, and the jobs page by page.
bool SubscriberShares::follow_pauses(const std::vector<std::string>& routes) {
  const auto before = std::exchange(paused_, {});
  for (const auto& route : routes) {
    if (!route.starts_with(subscriber_prefix)) continue;
    paused_.insert(route);
    if (const auto other = other_names_.find(route); other != other_names_.end())
      paused_.insert(other->second);
  }
  return !std::ranges::includes(paused_, before);
}

SubscriberShares::Share* SubscriberShares::share_of(const Job& job) {
  return queues_.contains(job.queue) && is_subscriber(job) ? &shares_[job.route] : nullptr;
}

// ---- the next fetch

std::size_t SubscriberShares::free_in(const Queue& queue, std::size_t free, std::size_t running) {
  if (!queue.divides_limit()) return free;
  return std::min(free, queue.concurrency - std::min(running, queue.concurrency));
}

std::size_t SubscriberShares::room_of(std::string_view queue, std::size_t held) const {
  const auto found = queues_.find(queue);
  if (!are_several() || found == queues_.end()) return any_number_of_jobs;
  const auto& own = found->second;
  const auto room = fair_room(held, free_in(own, free_, own.running));
  if (own.divides_limit() || held >= equal_part_ || free_ == 0) return room;
  return std::max(room, std::min(equal_part_ - held, free_ - 1));
}

// While every subscriber runs a job, only the last slot has to be kept, for other jobs.
std::size_t SubscriberShares::equal_part() const {
  auto slots = free_;
  std::size_t busy = 0;
  for (const auto& [route, share] : shares_) {
    slots += share.running;
    if (share.running > 0 && share.priority && !share.is_former_name) ++busy;
  }
  return busy > 0 && busy >= declared_ ? (slots + busy - 1) / busy : 0;
}

void SubscriberShares::plan(std::size_t free, Instant now) {
  free_ = free + borrowers_.size();
  equal_part_ = equal_part();
  for (auto& [route, share] : shares_) {
    if (paused_.contains(route)) {
      share.planned = Reason::paused;
    } else if (now < share.lacked_until) {
      share.planned = Reason::lacked;
    } else {
      const bool is_full = share.running > 0 && room_of(share.queue, share.running) == 0;
      share.planned = is_full ? Reason::full : Reason::none;
    }
  }
  is_turn_due_ = now >= turn_at_;
  for (auto& [name, queue] : queues_)
    queue.has_turn = is_turn_due_ && queue.subscribers > 1 && plan_turn_in(name);
}

bool SubscriberShares::plan_turn_in(const std::string& queue) {
  std::vector<Share*> open;
  std::optional<int> served_priority;
  for (auto& [route, share] : shares_) {
    if (share.queue != queue || share.planned != Reason::none) continue;
    open.push_back(&share);
    const int priority = share.priority.value_or(0);
    if (share.is_served) served_priority = std::min(priority, served_priority.value_or(priority));
  }
  const auto is_passed = [&](const Share* share) {
    return share->is_served || share->priority.value_or(0) > served_priority;
  };
  const auto may_wait = [&](const Share* share) {
    return share->priority && !share->is_former_name && !is_passed(share);
  };
  if (!served_priority || std::ranges::none_of(open, may_wait)) return false;
  for (auto* const share : open) {
    if (is_passed(share)) share->planned = Reason::turn;
  }
  return true;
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
    const bool is_passed = share.planned != Reason::none && share.planned != Reason::paused &&
                           std::ranges::count(request.queues, share.queue, &QueueTake::queue) > 0;
    if (is_passed) request.passed_routes[share.queue].push_back(route);
    share.was_passed = is_passed && share.planned != Reason::lacked;
    has_left_jobs_ = has_left_jobs_ || share.was_passed;
  }
  for (const auto& asked : request.queues) {
    for (const auto& route : paused_)
      request.passed_routes[asked.queue].push_back(route);
    const auto& queue = queues_.at(asked.queue);
    if (!queue.has_turn) continue;
    is_turn_ = true;
    std::ranges::copy(queue.other_routes, std::back_inserter(request.passed_routes[asked.queue]));
  }
  const auto is_served = [](const auto& each) { return each.second.is_served; };
  const auto has_turn = [](const auto& each) { return each.second.has_turn; };
  if (is_turn_due_ && std::ranges::none_of(queues_, has_turn) &&
      std::ranges::any_of(shares_, is_served))
    begin_round(Instant::max());
}

bool SubscriberShares::on_fetched(const TaskBatch& batch, Instant now) {
  if (!are_several()) return false;
  if (has_left_jobs_ && !batch.more) rests_until_ = now + rest;
  if (is_turn_) {
    if (batch.tasks.empty()) empty_turn_at_ = now;
    begin_round(batch.more ? now : Instant::max());
  } else if (batch.more) {
    turn_at_ = std::min<Instant>(turn_at_, now + rest);
  } else if (!batch.next_in) {
    begin_round(Instant::max());
  } else if (!batch.tasks.empty() || turn_at_ != Instant::max()) {
    // A rate may have cut the batch short. The turn must then come with the queue's next token.
    const auto due_at = now + *batch.next_in;
    turn_at_ = due_at >= empty_turn_at_ + rest ? due_at : Instant::max();
  }
  return is_turn_;
}

// ---- attempts

void SubscriberShares::on_opened(const Job& job) {
  const auto queue = queues_.find(job.queue);
  if (queue == queues_.end()) return;
  auto* const share = share_of(job);
  if (share == nullptr && has_left_jobs_) {
    borrowers_.insert(job.delivery_id);
  } else {
    ++queue->second.running;
  }
  if (share != nullptr) {
    share->queue = job.queue;
    share->is_served = share->is_served || !is_turn_;
    ++share->running;
  } else if (are_several()) {
    queue->second.other_routes.insert(job.route);
  }
}

void SubscriberShares::on_closed(const Job& job, bool was_stuck) {
  const std::size_t stuck = was_stuck ? 1 : 0;
  stuck_ -= stuck;
  auto* const share = share_of(job);
  // The job may have had a successor that the last fetch could not get.
  if (share == nullptr || !share->was_passed) rests_until_ = Instant::min();
  const auto queue = queues_.find(job.queue);
  if (queue == queues_.end()) return;
  if (!borrowers_.extract(job.delivery_id)) --queue->second.running;
  if (share == nullptr) return;
  queue->second.stuck -= stuck;
  --share->running;
  share->stuck -= stuck;
}

bool SubscriberShares::on_stuck(const Job& job) {
  ++stuck_;
  if (auto* const share = share_of(job)) {
    ++share->stuck;
    ++queues_.at(job.queue).stuck;
  }
  const auto free = slots_ - std::min(stuck_, slots_);
  return are_several() && std::ranges::any_of(shares_, [&](const auto& each) {
           const auto& share = each.second;
           if (share.stuck == 0) return false;
           const auto& own = queues_.at(share.queue);
           return fair_room(share.stuck, free_in(own, free, own.stuck)) == 0;
         });
}

// A subscriber of this worker is refused only for a type of event, and has other jobs to run.
bool SubscriberShares::on_refused(const Job& job, Instant until) {
  auto* const share = share_of(job);
  if (share == nullptr || share->priority) return false;
  share->lacked_until = until;
  return true;
}

}  // namespace postrider::core
