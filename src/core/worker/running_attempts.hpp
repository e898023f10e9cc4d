#pragma once
/// \file
/// The attempts that occupy a worker's slots: when each starts, is asked to stop, and is killed.
///
///   open ─▶ waiting ─▶ running ─▶ asked to stop ─▶ killed or stuck      (close: from any of them)
///
/// An attempt is asked to stop at its deadline, when an operator cancels it, when it is lost, and
/// when the worker stops or is cut off. At its deadline its result is decided at once, whatever it
/// reports later. A job with a serial key gets that result only when it has ended, and so keeps its
/// key. An attempt that neither stops nor can be killed is *stuck*; see handler_watch.hpp. Where
/// attempts share a process, a job that is suspected of a crash waits until it is alone; see
/// job_isolation.hpp. Where the runner reports starts, an attempt waits in a line at first, and its
/// timeout with it; see start_line.hpp.
///
/// Invariant: an attempt keeps its slot until `close`, even if it has a result. It is asked to stop
/// at most once and killed at most once, and has one timer for the next thing that is due for it.

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/jobs/job_isolation.hpp"
#include "core/worker/attempt_judge.hpp"
#include "core/worker/handler_watch.hpp"
#include "core/worker/start_line.hpp"
#include "core/worker/take_plan.hpp"
#include "core/worker/worker_group.hpp"

namespace postrider::core {

class RunningAttempts {
 public:
  struct Attempt : AttemptFacts {
    DispatchId dispatch;
    std::size_t bytes = 0;
    milliseconds timeout{0};
    Instant started_at{};
    Instant deadline{};
    Instant last_deadline{};  ///< that the store would accept
    bool postponed = false;   ///< Its deadline is later than the one that was stored.
    bool stuck = false;
    bool held = false;                 ///< Heartbeats extend its stored deadline.
    Instant hold_at = Instant::max();  ///< when they begin to
    Instant kill_at = Instant::max();  ///< once it was asked to stop, until it is killed
    Instant timer = Instant::max();    ///< as it is in `timers_`
  };
  using ByDispatch = std::map<DispatchId, Attempt>;

  /// Ownership: all references are borrowed, and so is `member`, which may be null.
  RunningAttempts(CurrentStep& step, const WorkerOptions& options, WorkerAbilities abilities,
                  AttemptJudge& judge, GroupMember* member);

  /// A fetch has been answered. Call it before `open`.
  void on_fetched(bool has_successors) {
    suspects_.on_fetched();
    has_successors_ = has_successors;
  }
  /// Requires: a slot is free, and the dispatch is new.
  void open(Task&& task, Instant fetched_at, bool by_ticket);
  /// Frees the slot and returns the attempt for the judge. It is empty for an unknown dispatch.
  [[nodiscard]] ByDispatch::node_type close(const DispatchId& dispatch, bool crashed);
  void on_started(const worker_input::Started& report);
  /// Requires: the attempt is open.
  void on_extended(const worker_input::Extended& extended);
  void on_heartbeat(const HeartbeatAnswer& answer);
  /// Others have given away all that the worker was running.
  void on_declared_dead();
  /// The log has warned that the result of this attempt is stale.
  void on_stale_result(const DispatchId& dispatch);
  void on_responsive(bool responsive) { watch_.on_responsive(responsive, step_.now()); }

  /// Does what is due. Returns true if a heartbeat has to report it.
  [[nodiscard]] bool fire_timers(const TakePlan& queues);
  /// Returns the jobs whose attempts `fire_timers` has found stuck since the last call.
  [[nodiscard]] std::vector<Job> take_newly_stuck() { return std::exchange(newly_stuck_, {}); }
  /// Stuck attempts hold all slots that one subscriber may have.
  void on_share_stuck() { watch_.on_queue_stuck(); }
  void log_freeze();
  void recall_waiting(bool all);
  [[nodiscard]] Instant wake_at() const;

  /// Stops all attempts before others give their jobs away. Returns false if none was current.
  bool cut_off();
  /// The steps of a shutdown. What is left after them occupies the group's slots for good.
  void ask_all_to_stop();
  void stop_all(milliseconds kill_after);
  void kill_all();
  void release_all();
  void abandon_all();

  /// The shared process has crashed. Returns false if all attempts were suspected already.
  bool mark_suspected();
  /// These three require a waiting suspect.
  [[nodiscard]] bool suspect_may_wait() const;
  [[nodiscard]] Instant suspect_alone_at() const;
  void start_suspect();

  [[nodiscard]] std::size_t size() const { return attempts_.size(); }
  [[nodiscard]] std::size_t begun() const { return size() - line_.size(); }
  [[nodiscard]] std::size_t bytes() const { return bytes_; }
  [[nodiscard]] bool contains(const DispatchId& dispatch) const {
    return attempts_.contains(dispatch);
  }
  [[nodiscard]] bool any_runs_longer_than(milliseconds time) const;
  /// How many more jobs of this line the runner can take.
  [[nodiscard]] std::size_t room(std::string_view line) const;
  /// What a heartbeat lists as running, and the stored deadlines that it extends.
  [[nodiscard]] std::vector<DispatchId> current() const;
  [[nodiscard]] std::vector<AttemptUpdate> holds() const;
  [[nodiscard]] const HandlerWatch& handler() const { return watch_; }
  [[nodiscard]] const JobIsolation& suspects() const { return suspects_; }

 private:
  [[nodiscard]] Attempt* find(const DispatchId& dispatch);
  void hand_over(Attempt& attempt, Task&& task);
  void enter_line(Attempt& attempt);
  static void restart_timeout(Attempt& attempt, Instant from);
  void plan_hold(Attempt& attempt) const;
  void set_timer(Attempt& attempt);
  void time_out(Attempt& attempt);
  void decide(Attempt& attempt, const AttemptEnd& end);
  void ask_to_stop(Attempt& attempt);
  void stop(Attempt& attempt, milliseconds kill_after);
  void cancel(Attempt& attempt);
  void lose(Attempt& attempt);
  void kill(Attempt& attempt);
  bool mark_stuck(Attempt& attempt, const TakePlan& queues);
  [[nodiscard]] std::size_t stuck_in(const std::string& queue) const;
  [[nodiscard]] bool waits_for_stuck(const Attempt& waiting) const;
  void on_process_failed();
  [[nodiscard]] bool is_waiting_suspect(const Attempt& attempt) const;

  CurrentStep& step_;
  const WorkerOptions& options_;
  const WorkerAbilities abilities_;
  AttemptJudge& judge_;
  GroupMember* member_;
  ByDispatch attempts_;
  std::set<std::pair<Instant, DispatchId>> timers_;
  std::vector<Job> newly_stuck_;
  std::size_t bytes_ = 0;
  bool has_successors_ = false;  // of the last fetch
  StartLine line_;
  HandlerWatch watch_;
  JobIsolation suspects_;
};

}  // namespace postrider::core
