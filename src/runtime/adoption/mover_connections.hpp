#pragma once
/// \file
/// The few connections that the movers of all adopted tables share.
///
/// A mover borrows one for each batch, in the order of asking. Tables that were slow or locked in
/// their last batch may have only half of them, so any number of those delays no other table.

#include <cstddef>
#include <functional>
#include <list>
#include <memory>
#include <stop_token>
#include <vector>

#include "base/mutex.hpp"
#include "tables/tables.hpp"

namespace postrider::adoption {

/// Thread safety: any thread.
class MoverConnections {
 public:
  static constexpr std::size_t max_connections = 4;
  static constexpr std::size_t max_for_slow_tables = 2;

  /// `open` is called when all connections so far are in use. It must not block.
  explicit MoverConnections(std::function<std::unique_ptr<Database>()> open)
      : open_(std::move(open)) {}

  /// Waits for a connection and calls `work` with it. Returns false if a stop came first.
  bool use(bool is_slow, const std::stop_token& stop, const std::function<void(Database&)>& work);

 private:
  struct Borrower {
    bool is_slow = false;
    bool has_turn = false;
    Condition turn = {};
  };

  [[nodiscard]] bool await_turn(bool is_slow, const std::stop_token& stop);
  void end_turn(bool is_slow, std::unique_ptr<Database> connection);
  void give_turns() POSTRIDER_REQUIRES(mutex_);

  const std::function<std::unique_ptr<Database>()> open_;
  Mutex mutex_;
  std::list<Borrower*> waiting_ POSTRIDER_GUARDED_BY(mutex_);
  std::vector<std::unique_ptr<Database>> idle_ POSTRIDER_GUARDED_BY(mutex_);
  std::size_t turns_ POSTRIDER_GUARDED_BY(mutex_) = 0;
  std::size_t slow_turns_ POSTRIDER_GUARDED_BY(mutex_) = 0;
};

}  // namespace postrider::adoption
