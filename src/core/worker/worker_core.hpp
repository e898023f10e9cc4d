#pragma once
/// \file
/// Every decision of a worker. No thread, clock, I/O or log: one step takes an input and the time
/// and returns actions, as in the relay's core.
///
/// The core gives each input to its parts, and then plans what to do next. A job passes through
/// them in this order:
///
///   fetch    `FetchCapacity` says how many jobs, `TakePlan` from which queues, and
///            `SubscriberShares` of which subscribers
///   run      `RunningAttempts` starts, times and stops them
///   judge    `AttemptJudge` gives each attempt its result
///   record   `ResultQueue` keeps that until the store has it
///
/// `JobStoreCalls` says when the store may be called, `Heartbeats` whether others still believe in
/// this worker, and `WorkerPhase` how far a shutdown is. Once nothing runs any more, a shutdown is
/// done as soon as all results are recorded and the worker has signed off.
///
/// A worker may get tickets from a `BrokerConnection` beside its queues, or instead of them. They
/// share the slots with fetches: while both want some each gets half, the odd one in turns. The
/// `TicketDesk` keeps a ticket until the result of its attempt is recorded.
///
/// Memory is bounded: at most `slots` attempts, and twice as many results that are not recorded.
/// While results cannot be recorded, or the running jobs hold `batch_bytes`, nothing is fetched.

#include <cstddef>
#include <optional>
#include <vector>

#include "core/worker/attempt_judge.hpp"
#include "core/worker/broker_connection.hpp"
#include "core/worker/fetch_capacity.hpp"
#include "core/worker/fetch_pace.hpp"
#include "core/worker/heartbeats.hpp"
#include "core/worker/job_store_calls.hpp"
#include "core/worker/missing_handlers.hpp"
#include "core/worker/result_queue.hpp"
#include "core/worker/running_attempts.hpp"
#include "core/worker/slot_gathering.hpp"
#include "core/worker/stray_attempts.hpp"
#include "core/worker/subscriber_shares.hpp"
#include "core/worker/take_plan.hpp"
#include "core/worker/ticket_desk.hpp"
#include "core/worker/worker_group.hpp"
#include "core/worker/worker_phase.hpp"
#include "core/worker/worker_steps.hpp"

namespace postrider::core {

class WorkerCore {
 public:
  using Abilities = WorkerAbilities;

  /// Requires: options pass `validate`.
  /// With `member`, it shares its runner with the cores of other stores, and has no source of
  /// tasks.
  /// Ownership: `ids`, `random` and `member` are borrowed and must outlive the core.
  WorkerCore(WorkerInfo info, WorkerOptions options, Abilities abilities, IdGenerator& ids,
             Random& random, GroupMember* member = nullptr);
  WorkerCore(const WorkerCore&) = delete;
  WorkerCore& operator=(const WorkerCore&) = delete;

  /// Takes one input and returns what to do, in order.
  [[nodiscard]] std::vector<WorkerAction> step(WorkerInput input, Instant now);
  /// The same for several that arrived together, so that their results are recorded together.
  [[nodiscard]] std::vector<WorkerAction> step(std::vector<WorkerInput> inputs, Instant now);

  /// When a `Tick` is worth giving although nothing else happened; none when nothing is planned.
  [[nodiscard]] std::optional<Instant> wake_at() const;

  /// As the next heartbeat will say it; the id changes when the worker was declared dead.
  [[nodiscard]] const WorkerInfo& info() const noexcept { return heartbeats_.info(); }
  /// Attempts whose end has not been reported, including those whose result is decided.
  [[nodiscard]] std::size_t running() const noexcept { return attempts_.size(); }
  /// Results that are not recorded yet, except those that wait for a locked row.
  [[nodiscard]] std::size_t unrecorded() const noexcept {
    return results_.size() + judge_.undecided();
  }
  /// `Done` was asked for: nothing more will be.
  [[nodiscard]] bool done() const noexcept { return phase_.is(WorkerPhase::done); }
  /// Tickets that wait for a slot.
  [[nodiscard]] std::size_t waiting_tickets() const noexcept { return tickets_.waiting(); }

 private:
  using Call = JobStoreCalls::Kind;

  // --- worker_core.cpp: inputs
  void on(worker_input::Begin&);
  void on(worker_input::Tick&) {}
  void on(worker_input::Woken&) { take_plan_.wake(step_.now()); }
  void on(worker_input::Stop&);
  void on(worker_input::Taken& taken);
  void on(worker_input::TakeFailed& failed);
  void on(worker_input::Started& report) { attempts_.on_started(report); }
  void on(worker_input::Responsive& report) { attempts_.on_responsive(report.responsive); }
  void on(worker_input::Extended& extended);
  void on(worker_input::Ended& ended);
  void on(worker_input::Recorded& recorded);
  void on(worker_input::RecordFailed& failed);
  void on(worker_input::Beaten& beaten);
  void on(worker_input::BeatFailed& failed);
  void admit(Task&& task, Instant asked_at, Call call);
  void leave_to_other_workers(const Job& job, DispatchId dispatch_id, AttemptEnd& end);
  void release_strays(const HeartbeatAnswer& answer);
  void call_failed(Call call, const Error& error);
  void give_up(const Error& error);

  // --- worker_core_plan.cpp: what to do next
  void plan();
  void watch_attempts();
  void watch_locks();
  void watch_handler();
  void advance_suspect();
  [[nodiscard]] Instant suspect_start_at() const;
  void become_quiet();
  void become_stopping();
  void advance_shutdown();
  [[nodiscard]] bool must_linger() const;
  [[nodiscard]] bool is_finished() const;
  void ask_record();
  [[nodiscard]] Instant record_at() const;
  void plan_fetch();
  void ask_fetch();
  [[nodiscard]] Instant gathers_until() const;
  [[nodiscard]] bool may_fetch() const;
  [[nodiscard]] Instant fetch_at() const;
  [[nodiscard]] std::size_t free_slots() const;
  [[nodiscard]] std::size_t own_free_slots() const;
  [[nodiscard]] std::size_t free_bytes() const;
  void ask_heartbeat();
  void inform_group();

  // --- worker_core_tickets.cpp: jobs that come through a broker
  void on(worker_input::SourceOpened&) { broker_.on_opened(); }
  void on(worker_input::SourceFailed& failed);
  void on(worker_input::Offered& offered);
  void on(worker_input::TicketsStarted& started);
  void admit_ticket(const Ticket& ticket, worker_input::TicketsStarted::Answer& answer);
  void ask_starts();
  [[nodiscard]] std::size_t startable() const;
  [[nodiscard]] std::size_t slots_for_fetch() const;
  [[nodiscard]] Instant connect_at() const;
  [[nodiscard]] bool tickets_are_settled() const;

  const WorkerOptions options_;
  const Abilities abilities_;  // with no more slots than the options allow
  GroupMember* member_;        // null if the runner is its own

  // A part borrows only parts that are above it here. Where one returns a time, `Instant::max()`
  // means never.
  CurrentStep step_;
  WorkerPhase phase_;
  Heartbeats heartbeats_;
  JobStoreCalls calls_;
  ResultQueue results_;
  AttemptJudge judge_;
  TakePlan take_plan_;
  SubscriberShares shares_;
  MissingHandlers missing_;
  RunningAttempts attempts_;
  FetchCapacity capacity_;
  FetchPace pace_;
  SlotGathering gathering_;
  StrayAttempts strays_;
  BrokerConnection broker_;
  TicketDesk tickets_;

  bool stop_early_ = false;     // asked for before `Begin`
  std::optional<Error> error_;  // why it stops by itself
};

}  // namespace postrider::core
