#include "core/held_fetches.hpp"

#include <algorithm>

#include "base/assert.hpp"

namespace postrider::core {

// A worker has at most twice as many attempts and unrecorded results as slots.
HeldFetches::HeldFetches(const std::vector<std::string>& queues, std::size_t slots, std::size_t run)
    : run_(run), slots_(slots), batch_limit_(slots) {
  for (const auto& queue : queues)
    queues_.emplace(queue, Queue{2 * slots, run});
}

bool HeldFetches::is_wanted() const {
  return ordinary_left_ == 0 &&
         std::ranges::any_of(queues_, [](const auto& queue) { return queue.second.is_ready(); });
}

bool HeldFetches::must_wait(std::size_t free, std::size_t slots) const {
  if (!is_wanted()) return false;
  if (!find(State::idle)) return true;
  return find(State::open) && free < std::min(slots / 2, batch_limit_);
}

std::vector<std::string> HeldFetches::ready_among(const std::vector<QueueTake>& asked) const {
  std::vector<std::string> ready;
  for (const auto& share : asked) {
    const auto queue = queues_.find(share.queue);
    if (queue != queues_.end() && queue->second.is_ready()) ready.push_back(share.queue);
  }
  return ready;
}

std::size_t HeldFetches::begin() {
  const auto idle = find(State::idle);
  POSTRIDER_ASSERT(idle && !find(State::fetching));
  holds_.at(*idle).state = State::fetching;
  return *idle;
}

void HeldFetches::on_held(const std::vector<Task>& tasks, Instant now) {
  const auto connection = find(State::fetching);
  POSTRIDER_ASSERT(connection.has_value());
  auto& hold = holds_.at(*connection);
  hold.state = tasks.empty() ? State::idle : State::open;
  hold.due_at = now + max_hold;
  for (const auto& task : tasks) {
    hold.dispatches.push_back(task.dispatch_id);
    held_.emplace(task.dispatch_id, *connection);
  }
}

void HeldFetches::on_declined() {
  const auto connection = find(State::fetching);
  if (!connection) return;
  holds_.at(*connection).state = State::idle;
  back_off();
}

void HeldFetches::on_ordinary_fetch(const TaskBatch& batch) {
  if (ordinary_left_ > 0) --ordinary_left_;
  for (auto& [name, queue] : queues_) {
    if (!batch.more) queue.fetches_missing = 0;
    for (auto task = batch.tasks.begin(); queue.fetches_missing > 0 && task != batch.tasks.end();
         ++task) {
      if (task->job.queue == name) --queue.fetches_missing;
    }
  }
}

void HeldFetches::on_ended(const std::string& queue, bool is_quick_success) {
  const auto found = queues_.find(queue);
  if (found == queues_.end()) return;
  auto& missing = found->second.successes_missing;
  missing = is_quick_success ? missing - std::min<std::size_t>(missing, 1) : run_;
}

std::optional<std::size_t> HeldFetches::on_result(const DispatchId& dispatch) {
  const auto found = held_.find(dispatch);
  if (found == held_.end()) return std::nullopt;
  auto& hold = holds_.at(found->second);
  if (++hold.results == hold.dispatches.size()) hold.due_at = Instant::min();
  return found->second;
}

void HeldFetches::on_touched(const DispatchId& dispatch) {
  if (const auto found = held_.find(dispatch); found != held_.end())
    holds_.at(found->second).due_at = Instant::min();
}

std::optional<std::size_t> HeldFetches::take_due(Instant now) {
  for (std::size_t connection = 0; connection < connections; ++connection) {
    auto& hold = holds_.at(connection);
    if (hold.state != State::open || now < hold.due_at) continue;
    hold.state = State::committing;
    const auto size = hold.dispatches.size();
    if (hold.results < size) {
      batch_limit_ = std::max({hold.results, batch_limit_ / 2, min_batch_limit});
    } else if (size >= batch_limit_) {
      batch_limit_ = std::min(batch_limit_ + batch_limit_ / 4, slots_);
    }
    return connection;
  }
  return std::nullopt;
}

void HeldFetches::on_committed(std::size_t connection, std::size_t completed) {
  auto& hold = holds_.at(connection);
  POSTRIDER_ASSERT(hold.state == State::committing);
  if (2 * completed < hold.dispatches.size()) {
    back_off();
  } else {
    next_ordinary_ = 1;
  }
  for (const auto& dispatch : hold.dispatches)
    held_.erase(dispatch);
  hold = {};
}

std::optional<Instant> HeldFetches::next_due() const {
  std::optional<Instant> next;
  for (const auto& hold : holds_) {
    if (hold.state == State::open) next = std::min(hold.due_at, next.value_or(hold.due_at));
  }
  return next;
}

std::optional<std::size_t> HeldFetches::find(State state) const {
  for (std::size_t connection = 0; connection < connections; ++connection) {
    if (holds_.at(connection).state == state) return connection;
  }
  return std::nullopt;
}

void HeldFetches::back_off() {
  ordinary_left_ = next_ordinary_;
  next_ordinary_ = std::min(2 * next_ordinary_, max_ordinary_fetches);
}

}  // namespace postrider::core
