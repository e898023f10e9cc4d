#pragma once
/// \file
/// What workers, relays and a store say to each other of jobs: the values of the seam in
/// job_store.hpp.
///
/// Plain data without behaviour, so that decisions can be made and tested without a database.
/// `now` is the time to judge by; empty (production) means the database's own clock.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/attempt.hpp>
#include <postrider/clock.hpp>
#include <postrider/delivery.hpp>
#include <postrider/event.hpp>
#include <postrider/ids.hpp>
#include <postrider/job.hpp>

namespace postrider {

/// Identity of one start of a worker process: never reused, so that new heartbeats keep nothing of
/// an older start alive.
using WorkerId = Named<Uuid, struct WorkerIdTag>;

enum class WorkerState : std::uint8_t {
  running,
  quiet,     ///< takes nothing more, finishes what it has
  stopping,  ///< has asked its jobs to stop
  stopped,   ///< signed off
  dead,      ///< said nothing for too long, or was seen to be gone
};

[[nodiscard]] std::string_view to_string(WorkerState state) noexcept;
[[nodiscard]] std::optional<WorkerState> parse_worker_state(std::string_view text) noexcept;

struct WorkerInfo {
  WorkerId id;
  std::string name;  ///< a label for people
  std::string host;  ///< with the identity of its boot, so that equal names are told apart
  std::int64_t pid = 0;
  std::string version;  ///< of this build
  std::vector<std::string> queues;
  WorkerState state = WorkerState::running;
};

struct HeartbeatRequest {
  WorkerInfo worker;  ///< registered by its first heartbeat
  std::vector<DispatchId> running;
  std::optional<Timestamp> now;
  std::vector<DispatchId> describe = {};  ///< see `HeartbeatAnswer::described`
};

/// A job that is stored as running.
struct StoredAttempt {
  Job job;
  DispatchId dispatch_id;
};

struct HeartbeatAnswer {
  /// False: this start was declared dead and its jobs were given away. It may go on under a new id
  /// only.
  bool known = true;
  std::vector<DispatchId> cancelled;  ///< of `running`: a person asked to stop them
  std::vector<DispatchId> lost;       ///< of `running`: another dispatch has taken their place
  /// The worker's stored attempts that `running` lacks. A store that can lose neither a commit nor
  /// its response may leave this empty.
  std::vector<DispatchId> unlisted = {};
  std::vector<StoredAttempt> described = {};  ///< those of `describe` that the worker still has
};

/// How much may be taken from one queue.
struct QueueTake {
  std::string queue;
  std::size_t at_most = 0;
};

struct TakeRequest {
  WorkerId worker;
  std::vector<QueueTake> queues;  ///< in order of preference; paused ones give nothing
  std::size_t limit = 0;          ///< altogether, at least 1
  /// A due job counts as one priority more urgent for each of these that it has waited. Zero:
  /// priorities are strict.
  milliseconds ageing{0};
  std::optional<Timestamp> now;
  /// The batch ends with the job whose event and checkpoint reach this total. Zero: no limit.
  std::size_t max_bytes = 0;
  /// While reading a queue from its front is slow, as under a long transaction, a store may read on
  /// from its last position. A job that is committed with a due time before that position is then
  /// found up to this much later, and `TaskBatch::next_in` says when. Zero: no job is found late.
  milliseconds max_delay{0};
  /// By queue, the routes whose jobs are left for other workers. They keep their places in keys.
  std::map<std::string, std::vector<std::string>> passed_routes = {};
  /// By queue, the names of the jobs that are left in the same way.
  std::map<std::string, std::vector<std::string>> passed_jobs = {};

  [[nodiscard]] std::vector<std::string> passed_in(const std::string& queue) const {
    const auto found = passed_routes.find(queue);
    return found != passed_routes.end() ? found->second : std::vector<std::string>();
  }
  [[nodiscard]] std::vector<std::string> jobs_passed_in(const std::string& queue) const {
    const auto found = passed_jobs.find(queue);
    return found != passed_jobs.end() ? found->second : std::vector<std::string>();
  }
};

struct TaskBatch {
  std::vector<Task> tasks;
  bool more = false;                    ///< a limit cut the batch
  std::optional<milliseconds> next_in;  ///< until something of these queues becomes due
  /// Of `JobStore::take`: one of the tasks holds a slot of a serial key until its end is recorded.
  bool holds_slots = false;
};

/// Takes up an attempt that a task from a broker names.
struct StartRequest {
  WorkerId worker;
  DeliveryId delivery_id;
  DispatchId dispatch_id;
  std::string job;
  std::optional<Timestamp> now;
  /// The answer to an earlier call may have been lost: what this worker has started by it is given
  /// to it once more.
  bool again = false;
  bool skip_locked = false;  ///< see `RecordRequest::skip_locked`
};

struct StartAnswer {
  enum class Kind : std::uint8_t {
    started,
    stale,      ///< not dispatched, or under another id: nothing is to be done
    wrong_job,  ///< the delivery is of another job
    taken,      ///< a worker has started this dispatch: the broker gave it out twice
    /// Nothing is said of the task: who asks was declared dead, or is unknown.
    worker_gone,
    locked,  ///< Another transaction has locked the job's row. Ask again later.
  };
  Kind kind = Kind::stale;
  std::optional<Task> task;  ///< with `started`
};

/// Dispatches due jobs of broker routes, before their tasks are handed over.
struct HandOutRequest {
  std::vector<std::string> routes;
  std::size_t limit = 0;
  std::optional<Timestamp> now;
  std::size_t max_bytes = 0;  ///< see `TakeRequest::max_bytes`
  milliseconds max_delay{0};  ///< see `TakeRequest::max_delay`
};

/// Moves the open jobs of a route to the transport that the route has now.
struct RerouteRequest {
  std::string route;
  std::string queue;
  JobTransport transport = JobTransport::database;
  std::size_t limit = 0;  ///< at least 1
  std::optional<Timestamp> now;
};

/// A failed attempt of a job, in its history.
struct JobFailure {
  static constexpr int most_kept = 10;  ///< of one job; older ones are gone

  DispatchId dispatch_id;
  int attempt = 0;  ///< which failure of the job it was, from 1 on
  Timestamp failed_at;
  std::string code;
  std::string detail;
  std::optional<WorkerId> worker;  ///< that ran it, when it is known
  int generation = 1;              ///< grows each time that an operator retries the job
  friend bool operator==(const JobFailure&, const JobFailure&) = default;
};

/// How an attempt ended, as a change of its row: applied only while the row is dispatched under
/// `dispatch_id`.
struct JobUpdate {
  DeliveryId delivery_id;
  DispatchId dispatch_id;
  DeliveryStatus status = DeliveryStatus::completed;
  int attempts = 0;
  int deaths = 0;
  int snoozes = 0;
  int interruptions = 0;
  milliseconds available_in{0};  ///< pending: due so long after the database's now
  std::string failure_code;
  std::string failure_detail;
  /// Applied only while no worker has started the dispatch: of what a relay takes back.
  bool unless_started = false;
  /// An attempt has failed: if the update is applied, `failure_code` and `failure_detail` join the
  /// history of the job, with who ran it. Its `JobFailure::most_kept` latest ones stay.
  bool keeps_failure = false;
  std::optional<WorkerId> worker;
  /// Written in the transaction of the update, if it is applied. Requires: each passes `check`.
  std::vector<NewEvent> events;
  /// What the dispatch came to, in one word for comparing: the same result may be given twice.
  std::string result;
  /// The handler's `JobOutcome::result`, or empty. It is stored if the update is applied.
  std::string result_json = {};
  /// The handler's `JobOutcome::error`. It is stored with the failure, if `keeps_failure` is set.
  ErrorText error = {};
  /// Cancels a job of `LostBatch::expired` if it is still pending. `dispatch_id`, the status and
  /// the counts are ignored, and the answer is `recorded` or `stale`.
  bool ends_waiting_job = false;
  /// Pending: the job has not started, so its due time stays and `available_in` is ignored.
  bool keeps_place = false;
};

struct RecordRequest {
  std::vector<JobUpdate> updates;
  std::optional<Timestamp> now;
  /// Answers `locked` for a row that another transaction has locked, instead of waiting for it. A
  /// store that has one writer at a time ignores this field.
  bool skip_locked = false;
};

enum class RecordAnswer : std::uint8_t {
  recorded,
  repeated,  ///< this dispatch has this result already
  conflict,  ///< this dispatch has another result; that one stays
  stale,     ///< another dispatch has taken its place, or a person has ended it
  /// Not recorded: a person wants the job cancelled, so it may end but not wait again.
  cancel_requested,
  locked,  ///< Not recorded: another transaction has locked the job's row. Repeat it later.
};

/// Limits which attempts count as lost, so that an outage of the database is not held against
/// workers. All times are the database's. The default excludes everything except the attempts of
/// workers that have already been declared dead.
struct LostCutoffs {
  /// Workers whose last heartbeat is at or before this time are declared dead.
  Timestamp last_seen = {};
  /// Attempts whose deadline is at or before this time are overdue.
  Timestamp deadline = {};
  /// An attempt that a worker holds is not overdue if it was dispatched before this time.
  Timestamp dispatched_since = {};
};

struct LostRequest {
  milliseconds dead_after{0};  ///< a worker that said nothing for so long is declared dead
  std::size_t limit = 0;
  std::optional<Timestamp> now;
  std::optional<LostCutoffs> cutoffs = {};

  /// Returns the cutoffs that apply at the database's time `at`. They are never later than those
  /// that follow from `dead_after` alone.
  [[nodiscard]] LostCutoffs cutoffs_at(Timestamp at) const {
    if (!cutoffs) return {at - dead_after, at, {}};
    return {std::min<Timestamp>(cutoffs->last_seen, at - dead_after),
            std::min(cutoffs->deadline, at), cutoffs->dispatched_since};
  }
};

/// An attempt that nobody will end: its worker is dead, or its deadline has passed.
struct LostAttempt {
  Job job;
  DispatchId dispatch_id;
  bool worker_died = false;  ///< else its deadline has passed
  std::optional<WorkerId> worker;
};

struct LostBatch {
  std::vector<LostAttempt> attempts;
  std::vector<WorkerId> died;  ///< declared dead by this call
  bool more = false;
  /// The database's time of this call. A store that sets it must honour `LostRequest::cutoffs`.
  std::optional<Timestamp> at = {};
  /// When the database server started, if the store has a server and uses its clock.
  std::optional<Timestamp> server_started_at = {};
  /// Pending jobs whose expiry time has passed, up to `LostRequest::limit` of them.
  std::vector<Job> expired = {};
  /// No job is running or expires within ten seconds, so the caller may poll less often. A store
  /// need not report this.
  bool idle = false;
};

}  // namespace postrider
