#pragma once
/// \file
/// Runs several handlers in one transaction: those of jobs on SQLite, and those of messages on
/// PostgreSQL for `receive.share_transactions`.
///
/// Handlers that arrive while a transaction runs wait in a line. The first one leads the next
/// *group*: its thread calls all handlers, and the other threads wait for the commit. A group thus
/// has at most one handler for each thread, and one for each aggregate. If its transaction fails,
/// each handler runs again alone, so an outcome is always the handler's own.
///
/// On PostgreSQL, a group is the whole line, and one failure fails it. On SQLite, each handler has
/// a savepoint, and a group takes the next one for a few milliseconds. A handler that is not known
/// to be quick only leads, so that it keeps no finished work from its commit.

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include "application/handler_connections.hpp"
#include "base/mutex.hpp"
#include "observe/log.hpp"
#include "runtime/receiver/detached_inbox.hpp"

namespace postrider::app_parts {

/// Thread safety: any thread.
class SharedTransactions {
 public:
  /// For jobs. Ownership: borrows `connections`.
  explicit SharedTransactions(HandlerConnections& connections) : connections_(connections) {}
  /// For messages. Ownership: borrows `connections` and `log`.
  SharedTransactions(HandlerConnections& connections, config::ReceiveSettings settings,
                     observe::Log& log);

  /// Like `HandlerConnections::apply`. Requires: the thread has a `HandlerScope`.
  [[nodiscard]] JobOutcome apply(const Effect& effect, const Event& event,
                                 const receive::Delivery& delivery);
  /// The same for a job, which shares only if its `HandlerScope` has a turn. Jobs with the same
  /// name of a `handler` are expected to be equally quick.
  [[nodiscard]] JobOutcome apply_job(std::string_view handler, const Effect& effect,
                                     const Event& event,
                                     const std::optional<InboxMessage>& receipt = {});

 private:
  struct Member;
  struct Line {
    std::deque<Member*> waiting;
    const Member* leader = nullptr;  ///< of the newest group, until that has ended
  };

  /// Returns when the member has an answer, as a leader or in the group of another one.
  void pass_line(Member& own);
  [[nodiscard]] bool try_to_lead(Member& own);
  /// Returns false if it has got its answer instead, or has been asked to stop.
  [[nodiscard]] bool await_lead(Member& own);
  void follow(Member& own) POSTRIDER_REQUIRES(mutex_);
  void lead_together(Member& own);
  void lead_in_turn(Member& own);
  /// Returns null if the first of the line cannot join.
  [[nodiscard]] Member* take_next(const Member& leader, const std::stop_source& group);
  void answer(Member& member, HandlerConnections::Answer given);
  void end_lead(const Member& own);
  [[nodiscard]] Line& line_of(const Member& member) POSTRIDER_REQUIRES(mutex_);
  [[nodiscard]] bool may_join(const Member& member) const POSTRIDER_REQUIRES(mutex_);
  void note_duration(std::string_view handler, Instant::duration took);

  HandlerConnections& connections_;
  config::ReceiveSettings settings_;
  observe::Log* log_ = nullptr;
  Mutex mutex_;
  /// Handlers can share only the transaction of one library.
  std::map<HandlerPool::Driver, Line> lines_ POSTRIDER_GUARDED_BY(mutex_);
  /// How many more quick runs each handler needs before it may join a group.
  std::map<std::string, int, std::less<>> owed_quick_runs_ POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace postrider::app_parts
