#include "base/keyed_calls.hpp"

#include <utility>

namespace postrider {

void KeyedCalls::post(const std::string& key, std::function<void()> call) {
  const MutexLock lock(mutex_);
  while (open_calls_ >= max_open_calls && !closed_)
    has_room_.wait(mutex_);
  if (closed_) return;
  ++open_calls_;
  const auto [line, is_new] = lines_.try_emplace(key);
  line->second.push_back(std::move(call));
  if (!is_new) return;
  ready_.push_back(line);
  if (threads_.size() < lines_.size()) threads_.emplace_back([this] { serve(); });
  has_work_.notify_one();
}

void KeyedCalls::close() {
  std::vector<std::thread> threads;
  {
    const MutexLock lock(mutex_);
    closed_ = true;
    threads.swap(threads_);
  }
  has_work_.notify_all();
  has_room_.notify_all();
  for (auto& thread : threads)
    thread.join();
}

void KeyedCalls::serve() {
  const MutexLock lock(mutex_);
  while (!closed_) {
    if (ready_.empty()) {
      has_work_.wait(mutex_);
      continue;
    }
    const auto line = ready_.front();
    ready_.pop_front();
    for (auto& calls = line->second; !calls.empty() && !closed_; calls.pop_front()) {
      const auto call = std::move(calls.front());
      mutex_.unlock();
      call();
      mutex_.lock();
      --open_calls_;
      has_room_.notify_one();
    }
    lines_.erase(line);
  }
}

}  // namespace postrider
