#pragma once
/// \file
/// Decides when a fetch only locks its jobs, and when that *hold* is committed; see
/// `JobStore::hold`. Each of two connections goes through these states, so that the database works
/// on one batch while the handlers run the other:
///
///   idle ─▶ fetching ─▶ open ─▶ committing ─▶ idle
///    ▲         │          └ until all jobs have results, a handler needs its row, or `max_hold`
///    └─────────┘ no job was due, the store declined, or the call failed
///
/// A queue is held only after a run of quick successes. A hold that is declined or mostly useless
/// is followed by ordinary fetches, twice as many each time.
///
/// A crash during a hold leaves no trace, and its jobs stay at the front of their queue. So a new
/// worker first fetches, in the ordinary way, as many jobs as its predecessor can have held.

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/job_store_values.hpp>

namespace postrider::core {

class HeldFetches {
 public:
  static constexpr std::size_t connections = 2;
  static constexpr milliseconds max_hold{25};
  static constexpr std::size_t default_run = 20;
  static constexpr std::size_t max_ordinary_fetches = 64;
  static constexpr std::size_t min_batch_limit = 16;

  /// `queues` have the option, and need `run` quick successes in a row. Without any, every fetch is
  /// an ordinary one.
  HeldFetches(const std::vector<std::string>& queues, std::size_t slots, std::size_t run);

  /// Whether the next fetch should be held.
  [[nodiscard]] bool is_wanted() const;
  /// Whether it has to wait: for a connection, or for more free slots while a hold is running,
  /// because small batches would waste what holding saves.
  [[nodiscard]] bool must_wait(std::size_t free, std::size_t slots) const;
  /// The most jobs for one hold. It follows how many the handlers finish within `max_hold`.
  [[nodiscard]] std::size_t batch_limit() const noexcept { return batch_limit_; }
  /// Those of `asked` whose jobs may be held now.
  [[nodiscard]] std::vector<std::string> ready_among(const std::vector<QueueTake>& asked) const;

  /// Returns the connection for a held fetch. Requires: no fetch is open, and it need not wait.
  [[nodiscard]] std::size_t begin();
  void on_held(const std::vector<Task>& tasks, Instant now);
  /// The open fetch has brought nothing. It does nothing if that was an ordinary one.
  void on_declined();
  void on_ordinary_fetch(const TaskBatch& batch);
  /// An attempt of this queue has ended, whether it was held or not.
  void on_ended(const std::string& queue, bool is_quick_success);

  [[nodiscard]] bool empty() const noexcept { return held_.empty(); }
  /// Whether the database does not know this dispatch yet.
  [[nodiscard]] bool contains(const DispatchId& dispatch) const { return held_.contains(dispatch); }
  /// Notes a result. Returns the connection whose commit it has to wait for, if it is held.
  [[nodiscard]] std::optional<std::size_t> on_result(const DispatchId& dispatch);
  /// The handler needs its job's row, so its hold is due at once.
  void on_touched(const DispatchId& dispatch);

  /// Returns a connection whose hold has to be committed now, once.
  [[nodiscard]] std::optional<std::size_t> take_due(Instant now);
  /// The commit has been answered, or has failed. It has completed this many jobs.
  void on_committed(std::size_t connection, std::size_t completed);
  [[nodiscard]] std::optional<Instant> next_due() const;

 private:
  enum class State : std::uint8_t { idle, fetching, open, committing };
  struct Hold {
    State state = State::idle;
    std::vector<DispatchId> dispatches;
    std::size_t results = 0;
    Instant due_at{};
  };
  struct Queue {
    std::size_t fetches_missing = 0;  // jobs, since the worker's start
    std::size_t successes_missing = 0;
    [[nodiscard]] bool is_ready() const { return fetches_missing + successes_missing == 0; }
  };

  [[nodiscard]] std::optional<std::size_t> find(State state) const;
  void back_off();

  std::size_t run_;
  std::size_t slots_;
  std::map<std::string, Queue> queues_;
  std::array<Hold, connections> holds_;
  std::unordered_map<DispatchId, std::size_t> held_;  // the connection of each
  std::size_t batch_limit_;
  std::size_t ordinary_left_ = 0;
  std::size_t next_ordinary_ = 1;
};

}  // namespace postrider::core
