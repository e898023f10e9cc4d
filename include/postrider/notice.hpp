#pragma once
/// \file
/// What a relay or a worker tells about itself: one notice for one thing that happened.
///
/// A notice holds ids, words and numbers, and never a payload, a secret or a third party's text.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <postrider/clock.hpp>
#include <postrider/delivery.hpp>
#include <postrider/ids.hpp>

namespace postrider {

enum class Severity : std::uint8_t { debug, info, warning, error };

enum class NoticeKind : std::uint8_t {
  delivery_completed,    ///< debug; only of deliveries that had a row, first attempts are counted
  retry_scheduled,       ///< warning
  delivery_failed,       ///< error: a dead letter
  event_held,            ///< warning: no route matches
  event_discarded,       ///< info: no route matches and `unrouted = "discard"`
  result_stale,          ///< warning: a result did not find its delivery
  route_paused,          ///< warning: the destination is down, suspect, or asked to wait
  route_resumed,         ///< info
  route_stopped,         ///< error: `on_failed = "stop"`, or its address is gone
  lease_gained,          ///< info
  lease_lost,            ///< warning
  lease_handed_over,     ///< info: released so that another relay gets its share
  wal_streaming,         ///< info: new events come by logical replication
  wal_polling,           ///< warning: they come from the table until replication works again
  slot_lost,             ///< error: the same until an operator creates a new slot
  outbox_truncated,      ///< error: TRUNCATE has removed all events, delivered or not
  wakeup_listening,      ///< info: writers' notifications wake the relay
  wakeup_failed,         ///< warning: they do not; one line per change of state
  crashes_suspected,     ///< warning: relays die one after the other; one event at a time from here
  crashes_cleared,       ///< info: everything that was suspect is settled; full speed again
  store_failed,          ///< warning: one line per change of state
  store_recovered,       ///< info
  name_shared,           ///< warning: another relay works under this one's name
  rows_purged,           ///< info: what was older than its retention is gone
  purge_failed,          ///< warning: the first failure in a row; it is tried again
  job_completed,         ///< debug
  job_snoozed,           ///< debug: its handler wants it later; no attempt was used
  job_cancelled,         ///< info: a person asked for it
  job_released,          ///< info: given back unfinished, due at once; no attempt was used
  hooks_dropped,         ///< warning: too many hooks in a row; this job has none
  worker_died,           ///< error: whoever ran a job is gone without a result; numbers only
  result_conflict,       ///< error: one dispatch with two different results; the first stays
  heartbeat_failed,      ///< warning: the first failure in a row; it is tried again
  heartbeat_recovered,   ///< info
  worker_isolated,       ///< error: no heartbeat for so long that running jobs are ended
  worker_declared_dead,  ///< error: others have given its jobs away; it starts over as a new worker
  worker_quiet,          ///< info: it takes nothing more and finishes what it has
  worker_stopping,       ///< info: it has asked its jobs to stop
  task_stale,            ///< warning: a broker gave out a task whose dispatch is over
  task_repeated,         ///< debug: a broker gave out a task twice; another attempt has it
  task_refused,          ///< warning: what a broker gave out is no task, or of another job
  source_failed,         ///< warning: the broker of a worker's tasks; one line per change of state
  source_recovered,      ///< info
  schedule_fired,        ///< info: a slot of a schedule has made its event
  schedule_missed,       ///< warning: slots are passed over; nobody was there to run them in time
  schedule_failed,       ///< warning: the first failure in a row of one schedule; it is tried again
  handler_unavailable,   ///< warning: a worker's command or endpoint is down; the worker backs off
  handler_recovered,     ///< info
  jobs_rerouted,         ///< info: open jobs were moved to the transport that their route has now
  position_corrected,    ///< warning: the database contradicts the read position, which moves back
  probe_scheduled,       ///< debug: a route is still paused; `wait` is the time to its next probe
  job_isolated,          ///< info: a job that is suspected of a crash starts alone
  handler_missing,       ///< warning: the worker has no handler for this job, and has snoozed it
  handler_stuck,         ///< error: a handler ignores the request to stop, and keeps its slot
  handler_unresponsive,  ///< warning: the handlers' process does not answer; nothing is fetched
  result_dropped,        ///< warning: a job has completed, but its result is too large or not JSON
  route_behind,          ///< warning: a slow route's backlog is stored, so that other routes go on
  route_caught_up,       ///< info: its events are sent directly again
  store_slow,            ///< warning: a store call takes so long that leases are renewed beside it
  result_locked,  ///< warning: a job's result waits, because its row has been locked for long
  job_expired,    ///< warning: a job had not started in time, and was cancelled
  worker_slowed,  ///< warning: jobs keep losing the database, so the worker runs fewer at once
};

[[nodiscard]] std::string_view to_string(NoticeKind kind) noexcept;
[[nodiscard]] std::string_view to_string(Severity severity) noexcept;
[[nodiscard]] Severity severity_of(NoticeKind kind) noexcept;

/// One thing that happened. Fields that do not apply are empty.
struct Notice {
  NoticeKind kind = NoticeKind::delivery_completed;
  std::string route;
  std::string job;
  std::string queue;
  std::string schedule;
  std::optional<Timestamp> slot_at;  ///< of the schedule
  std::optional<EventId> event_id;
  std::optional<Seq> event_seq;
  std::string event_type;
  std::optional<DeliveryId> delivery_id;
  std::optional<DispatchId> dispatch_id;
  std::optional<DeliveryStatus> status;
  std::optional<int> attempts;
  std::optional<milliseconds> wait;  ///< until the next try
  std::optional<Partition> partition;
  std::optional<int> crashes;        ///< how often in a row owners of the partition have died
  std::optional<std::int64_t> rows;  ///< how many were deleted, or slots passed over
  std::string code;                  ///< safe reason code
  std::string detail;                ///< safe text for people
};

}  // namespace postrider
