#pragma once

#include <stop_token>
#include <string_view>
#include <utility>

#include "base/thread_pointer.hpp"

namespace postrider {

/// How a job that waits for its transaction by itself tells the runner. Thread safety: any thread.
class HandlerTurn {
 public:
  /// Its timeout stands still, and a recall asks it to stop. Requires: nothing of it is stored.
  virtual void wait() = 0;
  /// Returns false if it has been asked to stop while it waited. It then counts as not started.
  [[nodiscard]] virtual bool begin() = 0;
  /// It has run, and waits for a commit. Its timeout stands still.
  virtual void pause() = 0;

 protected:
  ~HandlerTurn() = default;
};

/// Marks the thread as running a handler, so that the transactions which it opens end with it.
struct HandlerScope {
  explicit HandlerScope(std::stop_token token, std::string_view store_name = {})
      : stop(std::move(token)), store(store_name) {}
  ~HandlerScope() { Current::exchange(outer_); }
  HandlerScope(const HandlerScope&) = delete;
  HandlerScope& operator=(const HandlerScope&) = delete;

  [[nodiscard]] static HandlerScope* current() { return Current::get(); }

  const std::stop_token stop;
  const std::string_view store;  ///< the name of the job's store, if there are many
  HandlerTurn* turn = nullptr;   ///< It is set if the runner has left the waiting to the job.
  int open_transactions = 0;
  bool was_interrupted = false;  ///< One of its transactions was ended because of `stop`.

 private:
  using Current = ThreadPointer<HandlerScope, ThreadSlot::handler_scope>;

  HandlerScope* const outer_ = Current::exchange(this);
};

}  // namespace postrider
