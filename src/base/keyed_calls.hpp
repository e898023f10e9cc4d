#pragma once
/// \file
/// Runs blocking calls in the background. Calls with one key run in order, and never wait for those
/// of another key. A thread is added only when more keys are busy at once than ever before.

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <thread>
#include <vector>

#include "base/mutex.hpp"

namespace postrider {

class KeyedCalls {
 public:
  /// A worker has at most 1,000 attempts, and each waits for its one call.
  static constexpr std::size_t max_open_calls = 2048;

  KeyedCalls() = default;
  ~KeyedCalls() { close(); }
  KeyedCalls(const KeyedCalls&) = delete;
  KeyedCalls& operator=(const KeyedCalls&) = delete;

  /// Blocking: only while `max_open_calls` are open. It does nothing after `close`.
  void post(const std::string& key, std::function<void()> call);
  /// Waits for the calls that are running, and drops the others. Idempotent.
  void close();

 private:
  /// A key has a line for as long as one of its calls waits or runs.
  using Lines = std::map<std::string, std::deque<std::function<void()>>>;

  void serve();

  Mutex mutex_;
  Condition has_work_;
  Condition has_room_;
  Lines lines_ POSTRIDER_GUARDED_BY(mutex_);
  std::deque<Lines::iterator> ready_ POSTRIDER_GUARDED_BY(mutex_);
  std::size_t open_calls_ POSTRIDER_GUARDED_BY(mutex_) = 0;
  bool closed_ POSTRIDER_GUARDED_BY(mutex_) = false;
  std::vector<std::thread> threads_ POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace postrider
