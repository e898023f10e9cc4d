#pragma once

#include <stop_token>
#include <string_view>
#include <utility>

#include "base/thread_pointer.hpp"

namespace postrider {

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
  int open_transactions = 0;
  bool was_interrupted = false;  ///< One of its transactions was ended because of `stop`.

 private:
  using Current = ThreadPointer<HandlerScope, ThreadSlot::handler_scope>;

  HandlerScope* const outer_ = Current::exchange(this);
};

}  // namespace postrider
