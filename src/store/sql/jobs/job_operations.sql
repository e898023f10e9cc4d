-- Jobs as people see and change them.
-- Payloads and checkpoints are never read.

-- name: queues_list
-- Queues of which something is said. Primary key.
SELECT q.queue, q.paused_at, q.paused_by, q.reason, q.rate_limit, q.rate_period_ms
FROM {schema}{prefix}outbox_queues AS q
WHERE q.paused_at IS NOT NULL
  OR q.rate_limit IS NOT NULL
ORDER BY q.queue;

-- name: jobs_bound
-- The last row that a search for people looks at, :examine rows behind :after. Primary key.
SELECT d.id
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.id < :after
ORDER BY d.id DESC
LIMIT 1 OFFSET :examine;

-- name: jobs_list
-- For people: jobs behind :after down to :last that meet every condition given, newest first.
-- Primary key.
SELECT {job_detail}
FROM {schema}{prefix}outbox_deliveries AS d
  LEFT JOIN {schema}{prefix}outbox_events AS e ON e.seq = d.event_seq AND e.id = d.event_id
  LEFT JOIN {schema}{prefix}outbox_workers AS w ON w.id = d.worker
WHERE d.kind = 'job'
  AND d.id < :after
  AND d.id >= :last
  AND d.current = {true}
  AND (:queue IS NULL OR d.queue = :queue)
  AND (:job IS NULL OR d.job = :job)
  AND (:status IS NULL OR d.status = :status)
ORDER BY d.id DESC
LIMIT :limit;

-- name: jobs_show
-- The rows with these ids, newest first. Primary key.
SELECT {job_detail}
FROM {schema}{prefix}outbox_deliveries AS d
  LEFT JOIN {schema}{prefix}outbox_events AS e ON e.seq = d.event_seq AND e.id = d.event_id
  LEFT JOIN {schema}{prefix}outbox_workers AS w ON w.id = d.worker
WHERE d.id {in :ids}
  AND d.kind = 'job'
ORDER BY d.id DESC;

-- name: jobs_find_latest
-- The latest generation of the job that has or had this id. Primary key, and the unique index on
-- (event_seq, route, generation).
SELECT d.id
FROM {schema}{prefix}outbox_deliveries AS asked
  INNER JOIN {schema}{prefix}outbox_deliveries AS d
    ON d.event_seq = asked.event_seq AND d.route = asked.route
WHERE asked.id = :id
  AND asked.kind = 'job'
ORDER BY d.generation DESC
LIMIT 1;

-- name: jobs_failures
-- What the histories of a job hold from the row :id on, oldest first. Primary key, and the unique
-- index on (event_seq, route, generation).
SELECT f.dispatch_id, f.attempt, f.failed_at, f.code, f.detail, f.worker, d.generation
FROM {schema}{prefix}outbox_deliveries AS asked
  INNER JOIN {schema}{prefix}outbox_deliveries AS d
    ON d.event_seq = asked.event_seq AND d.route = asked.route AND d.generation >= asked.generation
  INNER JOIN {schema}{prefix}outbox_job_failures AS f ON f.delivery_id = d.id
WHERE asked.id = :id
ORDER BY d.generation, f.attempt, f.failed_at, f.dispatch_id;

-- name: jobs_show_status
-- What a change of a job met that it did not change. Primary key.
SELECT d.status
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.id = :id
  AND d.kind = 'job';

-- name: jobs_find_unique
-- The open job with a unique key, and whether it has begun. The lock keeps it from starting before
-- the transaction ends. Index: outbox_jobs_unique.
SELECT d.id, d.status, d.event_id,
  CASE WHEN d.dispatch_id IS NOT NULL OR d.generation > 1 THEN 1 ELSE 0 END
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.job = :job
  AND d.{open_unique_key} = :unique_key
  AND d.unique_key IS NOT NULL
  AND d.status IN ('pending', 'dispatched')
{for_no_key_update};

-- name: jobs_free_running_key
-- A job that has begun makes room for the job of another event. Index: outbox_jobs_unique.
UPDATE {schema}{prefix}outbox_deliveries
SET unique_key = NULL
WHERE job = :job
  AND {open_unique_key} = :unique_key
  AND unique_key IS NOT NULL
  AND status IN ('pending', 'dispatched')
  AND (dispatch_id IS NOT NULL OR generation > 1)
  AND event_seq <> :event_seq;

-- name: jobs_cancel_replaced
-- Requires: the job is locked. Primary key.
UPDATE {schema}{prefix}outbox_deliveries {by_primary_key}
SET finished_at = :now, failure_code = 'replaced', failure_detail = '', status = 'cancelled'
WHERE id = :id;

-- name: jobs_release_unique_key
-- Primary key.
UPDATE {schema}{prefix}outbox_deliveries {by_primary_key}
SET unique_key = NULL
WHERE id = :id;

-- name: jobs_join_serial_key
-- Gives a job the serial key of its successor, unless it has one or would run beside another job
-- under that key. MySQL needs the derived table. Primary key; index: outbox_jobs_serial_slot.
UPDATE {schema}{prefix}outbox_deliveries {by_primary_key}
SET serial_key = :serial_key,
  serial_limit = 1,
  serial_slot = CASE status WHEN 'dispatched' THEN 0 END
WHERE id = :id
  AND serial_key IS NULL
  AND (status = 'pending' OR NOT EXISTS (
    SELECT 1
    FROM (
      SELECT o.id
      FROM {schema}{prefix}outbox_deliveries AS d
        INNER JOIN {schema}{prefix}outbox_deliveries AS o ON o.queue = d.queue
      WHERE d.id = :id
        AND o.serial_key = :serial_key
        AND o.serial_slot = 0
      LIMIT 1) AS running));

-- name: jobs_enqueue_event
-- Marks the events of jobs that are enqueued, as no relay is to route them. The equal times tell
-- such an event from one that a relay has routed. Only a clock that a test has moved keeps its time.
-- Unique index on id.
UPDATE {schema}{prefix}outbox_events {by_index outbox_events_id_key}
SET routed_at = CASE
  WHEN coalesce(:now, created_at) BETWEEN {least}(created_at, {now_plus_ms -60000}) AND created_at
    THEN created_at
  ELSE :now END
WHERE id {in :event_ids};

-- name: jobs_enqueue
-- Stores the one delivery of each of those events. Unique index on the event's id.
INSERT INTO {schema}{prefix}outbox_deliveries (
  id, event_seq, event_id, route, status, retry_delays, timeout_ms, on_failed, available_at, kind,
  job, queue, transport, priority, serial_key, serial_limit, unique_key, on_worker_death,
  max_deaths, timeout_limit_ms, hooks, fairness_key, expires_at{and_slot slot})
SELECT coalesce(:id, e.id), e.seq, e.id, :route, 'pending', :retry_delays, :timeout_ms, :on_failed,
  coalesce(:available_at, {now_plus_ms :delay_ms}),
  'job', :job, :queue, :transport, :priority, :serial_key, :serial_limit, :unique_key,
  :on_worker_death, :max_deaths, :timeout_limit_ms, :hooks, :fairness_key,
  coalesce(:expires_at, {now_plus_ms :expires_in_ms}){and_event_slot}
FROM {schema}{prefix}outbox_events AS e {by_index outbox_events_id_key}
WHERE e.id {in :event_ids};

-- name: jobs_change_options
-- For a job that has just been dispatched, and has not begun. Primary key.
UPDATE {schema}{prefix}outbox_deliveries {by_primary_key}
SET retry_delays = :retry_delays,
  timeout_ms = :timeout_ms,
  timeout_limit_ms = :timeout_limit_ms,
  delivery_timeout_at = {now_plus_ms :until_timeout_ms},
  on_worker_death = :on_worker_death,
  max_deaths = :max_deaths,
  hooks = coalesce(hooks, :hooks)
WHERE id = :id
  AND status = 'dispatched'
  AND dispatch_id = :dispatch_id;

-- name: jobs_cancel
-- Ends a waiting job, or asks for the end of one that runs; nothing when that was asked for before.
-- Of this and an end that is recorded exactly one comes first. MariaDB assigns from left to
-- right, so status is last. Primary key.
UPDATE {schema}{prefix}outbox_deliveries {by_primary_key}
SET finished_at = CASE status WHEN 'pending' THEN :now END,
  failure_code = CASE status WHEN 'pending' THEN 'cancelled' ELSE failure_code END,
  failure_detail = CASE status WHEN 'pending' THEN '' ELSE failure_detail END,
  cancel_requested_at = :now,
  status = CASE status WHEN 'pending' THEN 'cancelled' ELSE status END
WHERE id = :id
  AND kind = 'job'
  AND (status = 'pending' OR (status = 'dispatched' AND cancel_requested_at IS NULL));

-- name: jobs_reschedule
-- Moves the due time of a waiting job. Primary key.
UPDATE {schema}{prefix}outbox_deliveries {by_primary_key}
SET available_at = :available_at
WHERE id = :id
  AND kind = 'job'
  AND status = 'pending';

-- name: queues_insert
-- The row of a queue that is about to be changed; a new one says nothing yet. Primary key.
INSERT INTO {schema}{prefix}outbox_queues (queue)
VALUES (:queue)
{or_keep reason};

-- name: queues_pause
-- Lets a queue wait; one that waits already stays as it is. Primary key.
UPDATE {schema}{prefix}outbox_queues
SET paused_at = :now,
  paused_by = :paused_by,
  reason = :reason
WHERE queue = :queue
  AND paused_at IS NULL;

-- name: queues_resume
-- Lets a queue go on, whoever made it wait. Primary key.
UPDATE {schema}{prefix}outbox_queues
SET paused_at = NULL,
  paused_by = NULL,
  reason = ''
WHERE queue = :queue
  AND paused_at IS NOT NULL;

-- name: queues_limit
-- Sets the rate of a queue. A new one begins with a full bucket; a changed one keeps what was left,
-- as far as it fits. Primary key.
UPDATE {schema}{prefix}outbox_queues
SET tokens = CASE WHEN rate_limit IS NULL OR tokens > :rate_limit THEN :rate_limit ELSE tokens END,
  refilled_at = coalesce(refilled_at, :now),
  rate_limit = :rate_limit,
  rate_period_ms = :rate_period_ms
WHERE queue = :queue
  AND (rate_limit IS NULL OR rate_limit <> :rate_limit OR rate_period_ms <> :rate_period_ms);

-- name: queues_unlimit
-- Takes the rate of a queue away. Primary key.
UPDATE {schema}{prefix}outbox_queues
SET rate_limit = NULL,
  rate_period_ms = NULL,
  tokens = 0,
  refilled_at = NULL
WHERE queue = :queue
  AND rate_limit IS NOT NULL;

-- name: workers_list
-- For people: starts of workers, newest first. Reads the table; for the attempts of each
-- outbox_jobs_worker, and the reservations.
SELECT w.id, w.name, w.host, w.pid, w.version, w.queues, w.state, w.started_at, w.last_seen_at,
  (
    SELECT count(*)
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.worker = w.id
      AND d.worker IS NOT NULL
      AND d.status = 'dispatched') + (
    SELECT CAST(coalesce(sum(r.jobs), 0) AS {integer})
    FROM {schema}{prefix}outbox_reservations AS r
    WHERE r.worker = w.id) AS running
FROM {schema}{prefix}outbox_workers AS w
WHERE :ended = 1
  OR w.state IN ('running', 'quiet', 'stopping')
ORDER BY w.started_at DESC, w.id DESC
LIMIT :limit;
