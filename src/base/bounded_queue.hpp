#pragma once
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <iterator>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "base/mutex.hpp"

namespace postrider {

/// A queue between threads whose producers know its bound: they never hold more than `capacity`
/// items open, so a push never waits, and a push over the bound is a defect.
///
/// Thread safety: any number of producers and consumers; it must outlive their calls.
template <class T>
class BoundedQueue {
 public:
  explicit BoundedQueue(std::size_t capacity) : capacity_(capacity) {}

  void push(std::vector<T> items) {
    if (items.empty()) return;
    {
      const MutexLock lock(mutex_);
      POSTRIDER_ASSERT(items_.size() + items.size() <= capacity_);
      if (items_.empty()) items_.swap(items);
      std::ranges::move(items, std::back_inserter(items_));
    }
    ready_.notify_one();  // Under the lock the consumer would wake only to wait for it.
  }

  /// Everything that is there; waits up to `patience` while there is nothing and `interrupt` was
  /// not called since the last pop.
  std::vector<T> pop_all(std::chrono::milliseconds patience) {
    const MutexLock lock(mutex_);
    // A timed wait of zero still sleeps for the kernel's timer slack, 50 µs by default.
    if (items_.empty() && !interrupted_ && patience.count() > 0) ready_.wait_for(mutex_, patience);
    interrupted_ = false;
    return std::exchange(items_, {});
  }

  /// Ends a running wait, or the next one before it begins.
  void interrupt() {
    {
      const MutexLock lock(mutex_);
      interrupted_ = true;
    }
    ready_.notify_all();
  }

 private:
  const std::size_t capacity_;
  Mutex mutex_;
  Condition ready_;
  std::vector<T> items_ POSTRIDER_GUARDED_BY(mutex_);
  bool interrupted_ POSTRIDER_GUARDED_BY(mutex_) = false;
};

}  // namespace postrider
