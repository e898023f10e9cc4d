#pragma once
/// \file
/// Makes the blocking calls of one connection, one after the other, so that the coordinator
/// decides, and renews leases, while the database works. It has a thread only during a call.

#include <chrono>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "base/bounded_queue.hpp"
#include "service/executor.hpp"

namespace postrider::engine {

/// `Answer` is what the core is told: the input of a relay's or of a worker's.
///
/// Thread safety: one thread at a time; calls and `answered` are made by another one.
template <class Answer>
class CallLane {
 public:
  /// Makes a call and turns its result into what the core is told. What it uses is used by nobody
  /// else while the call is open.
  using Call = std::function<Answer()>;

  /// `answered` wakes the coordinator.
  explicit CallLane(std::function<void()> answered) : answered_(std::move(answered)) {}
  CallLane(const CallLane&) = delete;
  CallLane& operator=(const CallLane&) = delete;

  /// Requires: no call is open.
  void ask(Call call) {
    POSTRIDER_ASSERT(!open_);
    open_ = true;
    asked_.push(list_of(std::move(call)));
    strand_.wake();
  }
  /// A call was asked for, and its answer has not been taken.
  [[nodiscard]] bool open() const noexcept { return open_; }
  [[nodiscard]] std::optional<Answer> take_answer() {
    if (!open_) return std::nullopt;
    auto answers = answers_.pop_all(std::chrono::milliseconds(0));
    if (answers.empty()) return std::nullopt;
    open_ = false;
    return std::move(answers.front());
  }
  /// Waits for a call that is being made, and makes no other. Idempotent.
  void stop() { strand_.stop(); }

 private:
  template <class T>
  static std::vector<T> list_of(T item) {
    std::vector<T> list;
    list.push_back(std::move(item));
    return list;
  }

  milliseconds run() {
    for (const auto& call : asked_.pop_all(milliseconds(0))) {
      answers_.push(list_of(call()));
      answered_();
    }
    return service::Strand::until_woken;
  }

  const std::function<void()> answered_;
  BoundedQueue<Call> asked_{1};
  BoundedQueue<Answer> answers_{1};
  bool open_ = false;
  service::Strand strand_{[this] { return run(); }};
};

}  // namespace postrider::engine
