#pragma once
/// \file
/// Puts a deadline on a call that cannot be interrupted, such as one that resolves a name.

#include <future>
#include <optional>
#include <thread>
#include <utility>

#include <postrider/clock.hpp>

namespace postrider {

/// Runs at most one call at a time, so a hanging resolver costs one thread however often it is
/// tried. Thread safety: one thread at a time.
template <class T>
class DetachedCall {
 public:
  /// Starts `call`, unless an earlier one is outstanding, and waits for that one's result. Nothing
  /// when `deadline` passes first.
  ///
  /// Ownership: `call` may outlive this object, so it must own everything that it uses.
  template <class Call>
  [[nodiscard]] std::optional<T> await(Call call, Deadline deadline) {
    if (!result_.valid()) {
      std::packaged_task<T()> task(std::move(call));
      auto result = task.get_future();
      std::thread(std::move(task)).detach();
      result_ = std::move(result);  // only now, because starting the thread may throw
    }
    if (result_.wait_for(deadline.remaining()) != std::future_status::ready) return std::nullopt;
    return result_.get();
  }

  /// The result of an outstanding call is destroyed when it comes.
  void abandon() { result_ = {}; }

 private:
  std::future<T> result_;
};

}  // namespace postrider
