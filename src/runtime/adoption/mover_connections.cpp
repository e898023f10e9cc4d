#include "runtime/adoption/mover_connections.hpp"

#include <utility>

namespace postrider::adoption {

bool MoverConnections::use(bool is_slow, const std::stop_token& stop,
                           const std::function<void(Database&)>& work) {
  if (!await_turn(is_slow, stop)) return false;
  std::unique_ptr<Database> connection;
  // The runner of services survives an exception, so the turn must end then too.
  const auto end = [&](MoverConnections* self) { self->end_turn(is_slow, std::move(connection)); };
  const std::unique_ptr<MoverConnections, decltype(end)> turn(this, end);
  {
    const MutexLock lock(mutex_);
    if (idle_.empty()) idle_.push_back(open_());
    connection = std::move(idle_.back());
    idle_.pop_back();
  }
  work(*connection);
  return true;
}

bool MoverConnections::await_turn(bool is_slow, const std::stop_token& stop) {
  Borrower borrower{is_slow};
  const std::stop_callback wake(stop, [&] {
    const MutexLock lock(mutex_);
    borrower.turn.notify_one();
  });
  const MutexLock lock(mutex_);
  const auto place = waiting_.insert(waiting_.end(), &borrower);
  give_turns();
  while (!borrower.has_turn && !stop.stop_requested())
    borrower.turn.wait(mutex_);
  if (!borrower.has_turn) waiting_.erase(place);
  return borrower.has_turn;
}

void MoverConnections::end_turn(bool is_slow, std::unique_ptr<Database> connection) {
  const MutexLock lock(mutex_);
  if (connection) idle_.push_back(std::move(connection));
  --turns_;
  if (is_slow) --slow_turns_;
  give_turns();
}

void MoverConnections::give_turns() {
  for (auto at = waiting_.begin(); at != waiting_.end() && turns_ < max_connections;) {
    auto& borrower = **at;
    if (borrower.is_slow && slow_turns_ == max_for_slow_tables) {
      ++at;
      continue;
    }
    ++turns_;
    if (borrower.is_slow) ++slow_turns_;
    borrower.has_turn = true;
    borrower.turn.notify_one();
    at = waiting_.erase(at);
  }
}

}  // namespace postrider::adoption
