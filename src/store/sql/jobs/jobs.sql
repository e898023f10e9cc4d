-- Jobs: deliveries that complete when a worker reports, the workers, and the queues.
-- Fetching is in fetch.sql. PostgreSQL shares only the release of deferred jobs and the purge of
-- workers.

-- piece: dispatched_job_columns
-- In the order of `read_dispatched_job`. A dispatch counts as a death until its end is recorded.
d.id, d.event_seq, d.event_id, d.route, d.job, d.queue, d.attempts, d.retry_delays,
  d.timeout_ms, d.timeout_limit_ms, d.on_worker_death, d.max_deaths, d.deaths, d.snoozes,
  d.interruptions, d.cancel_requested_at, d.dispatch_id, d.delivery_timeout_at, d.worker,
  d.checkpoint, d.hooks, d.failure_code, d.serial_key, {first_job_id}, d.expires_at

-- piece: last_dispatch
SELECT d.id, d.dispatch_id, d.result, d.status, d.worker, d.cancel_requested_at,
  CASE WHEN d.unique_key IS NOT NULL THEN d.job END, {now}
FROM {prefix}outbox_deliveries AS d {by_id}
WHERE d.id {in :ids}
  AND d.job IS NOT NULL

-- name: jobs_lock
-- Waits for the row. Primary key.
SELECT d.id
FROM {prefix}outbox_deliveries AS d
WHERE d.id = :id
{for_update};

-- name: jobs_lock_if_free
-- No row while an application's transaction cancels, moves or replaces the job. Primary key.
SELECT d.id
FROM {prefix}outbox_deliveries AS d
WHERE d.id = :id
{skip_locked};

-- name: jobs_get_dispatched
-- A job while this dispatch of it is current, unless its row is locked. Primary key.
SELECT {{dispatched_job_columns}}
FROM {prefix}outbox_deliveries AS d
WHERE d.id = :id
  AND d.status = 'dispatched'
  AND d.dispatch_id = :dispatch_id
  AND d.kind = 'job'
{skip_locked};

-- name: jobs_start
-- Gives a dispatch that a broker has delivered to the first worker that asks. Primary key.
UPDATE {prefix}outbox_deliveries
SET worker = :worker
WHERE id = :id
  AND status = 'dispatched'
  AND dispatch_id = :dispatch_id
  AND worker IS NULL;

-- name: jobs_record
-- Applies equal ends to jobs that are locked. A job that is pending again keeps its dispatch id and
-- its result, so that a repeated report is recognised. A dead letter that halts its serial key gives
-- up its unique key, or it could not be retried while a twin waits behind it. Primary key.
UPDATE {prefix}outbox_deliveries {by_id}
SET status = :status,
  attempts = :attempts,
  deaths = :deaths,
  snoozes = :snoozes,
  interruptions = :interruptions,
  available_at = coalesce(:available_at, available_at),
  dispatched_at = CASE WHEN :status = 'pending' THEN NULL ELSE dispatched_at END,
  delivery_timeout_at = NULL,
  finished_at = :finished_at,
  failure_code = :failure_code,
  failure_detail = :failure_detail,
  worker = CASE WHEN :status = 'pending' THEN NULL ELSE worker END,
  serial_slot = NULL,
  unique_key = CASE
    WHEN :status <> 'failed' OR on_failed <> 'halt' OR serial_key IS NULL THEN unique_key END,
  result = :result
WHERE id {in :ids};

-- name: jobs_recorded
-- The last dispatches of jobs, what was recorded of them, and the time. Primary key.
{{last_dispatch}};

-- name: jobs_lock_ends
-- The same, and locks them. Primary key.
{{last_dispatch}}
{for_update};

-- name: jobs_lock_free_ends
-- The same for those that nobody else has locked. Primary key.
{{last_dispatch}}
{skip_locked};

-- name: jobs_keep_failures
-- Joins a failure to the history of its job, in the transaction that applies that end. Primary key.
INSERT INTO {prefix}outbox_job_failures (
  delivery_id, dispatch_id, attempt, failed_at, code, detail, worker)
VALUES (:id, :dispatch_id, :attempt, :now, :code, :detail, :worker);

-- name: jobs_keep_errors
-- The text of a failure that jobs_keep_failures has just stored. Primary key.
INSERT INTO {prefix}outbox_job_errors (delivery_id, dispatch_id, type, message, stack)
VALUES (:id, :dispatch_id, :type, :message, :stack);

-- name: jobs_keep_results
-- In the transaction that completes the job. Primary key.
INSERT INTO {prefix}outbox_job_results (delivery_id, result)
VALUES (:id, :result);

-- name: jobs_drop_failures
-- Takes the oldest failures out of the history of a job. Primary key.
DELETE FROM {prefix}outbox_job_failures
WHERE delivery_id = :id
  AND attempt <= :attempt;

-- name: jobs_attempt
-- What a running attempt may ask, while it is current. Primary key.
SELECT d.dispatched_at, d.delivery_timeout_at, d.timeout_limit_ms, d.cancel_requested_at
FROM {prefix}outbox_deliveries AS d
WHERE d.id = :id
  AND d.status = 'dispatched'
  AND d.dispatch_id = :dispatch_id
  AND d.kind = 'job';

-- name: jobs_touch
-- Writes what a running attempt says of itself, while it is current. Primary key.
UPDATE {prefix}outbox_deliveries
SET delivery_timeout_at = coalesce(:delivery_timeout_at, delivery_timeout_at),
  percent = coalesce(:percent, percent),
  note = coalesce(:note, note),
  checkpoint = coalesce(:checkpoint, checkpoint)
WHERE id = :id
  AND status = 'dispatched'
  AND dispatch_id = :dispatch_id;

-- name: jobs_running
-- The attempts in the hands of a worker. Index: outbox_jobs_worker.
SELECT d.dispatch_id, d.cancel_requested_at
FROM {prefix}outbox_deliveries AS d
WHERE d.status = 'dispatched'
  AND d.worker IS NOT NULL
  AND d.worker = :worker;

-- name: jobs_running_sqlite
-- The same. SQLite would read the table if one worker had all jobs when it was analysed. Index:
-- outbox_jobs_worker.
SELECT d.dispatch_id, d.cancel_requested_at
FROM {prefix}outbox_deliveries AS d INDEXED BY {prefix}outbox_jobs_worker
WHERE d.status = 'dispatched'
  AND d.worker = :worker;

-- name: jobs_next_worker
-- The next worker that has attempts in its hands. For min(), MySQL would read them all. Index:
-- outbox_jobs_worker.
SELECT d.worker
FROM {prefix}outbox_deliveries AS d {by_index outbox_jobs_worker_idx}
WHERE d.status = 'dispatched'
  AND d.worker IS NOT NULL
  AND d.worker > :after
ORDER BY d.worker
LIMIT 1;

-- name: workers_with_attempts
-- The live ones. Indexes: outbox_workers_alive, outbox_jobs_worker.
SELECT w.id
FROM {prefix}outbox_workers AS w
WHERE w.state IN ('running', 'quiet', 'stopping')
  AND (
    SELECT 1
    FROM {prefix}outbox_deliveries AS d {only_by_index outbox_jobs_worker}
    WHERE d.status = 'dispatched' AND d.worker = w.id
    LIMIT 1) IS NOT NULL;

-- name: jobs_hook_events
-- What hooks take from these events. Primary key.
SELECT e.id, e.type, e.aggregate_type, e.aggregate_id, e.headers
FROM {prefix}outbox_events AS e {by_seq}
WHERE e.seq {in :seqs};

-- name: jobs_of_worker
-- The attempts that a dead worker leaves behind. Index: outbox_jobs_worker.
SELECT {{dispatched_job_columns}}
FROM {prefix}outbox_deliveries AS d
WHERE d.status = 'dispatched'
  AND d.worker IS NOT NULL
  AND d.worker = :worker
ORDER BY d.{row_order}
LIMIT :limit;

-- name: jobs_overdue
-- Attempts whose deadline has passed, the oldest first. See worker_version.hpp for workers that
-- wait for a lock. Index: outbox_jobs_timeout.
SELECT {{dispatched_job_columns}}
FROM {prefix}outbox_deliveries AS d {by_index outbox_deliveries_timeout_idx}
WHERE d.status = 'dispatched'
  AND d.kind = 'job'
  AND d.delivery_timeout_at <= :deadline
  AND (d.worker IS NULL OR d.dispatched_at >= :dispatched_since)
  AND coalesce((
    SELECT w.version NOT LIKE '%+locked%'
    FROM {prefix}outbox_workers AS w
    WHERE w.id = d.worker
      AND w.state IN ('running', 'quiet', 'stopping')), 1)
ORDER BY d.delivery_timeout_at, d.{row_order}
LIMIT :limit;

-- name: jobs_pending_for_broker
-- Jobs of a route that wait to be handed to a broker. Index: outbox_jobs_hand_out.
SELECT d.id
FROM {prefix}outbox_deliveries AS d {by_index outbox_jobs_hand_out_idx}
WHERE d.status = 'pending'
  AND d.transport = 'broker'
  AND d.route = :route
ORDER BY d.available_at, d.id
LIMIT :limit;

-- name: jobs_unstarted
-- Jobs of a route that were handed to a broker and that no worker has started. Reads an index of
-- dispatched rows.
SELECT d.id
FROM {prefix}outbox_deliveries AS d
WHERE d.status = 'dispatched'
  AND d.kind = 'job'
  AND d.transport = 'broker'
  AND d.route = :route
  AND d.worker IS NULL
  AND d.cancel_requested_at IS NULL
LIMIT :limit;

-- name: jobs_pending_for_database
-- Jobs of a route that wait for a worker to take them. Index: outbox_jobs_take.
SELECT d.id
FROM {prefix}outbox_deliveries AS d {by_index outbox_jobs_take_idx}
WHERE d.status = 'pending'
  AND d.transport = 'database'
  AND d.queue = :queue
  AND d.route = :route
ORDER BY d.priority, d.available_at, d.id
LIMIT :limit;

-- name: jobs_reroute
-- Moves jobs that no worker has to another transport, and undoes their dispatches.
-- MariaDB assigns from left to right, so status is last. Primary key.
UPDATE {prefix}outbox_deliveries {by_id}
SET transport = :transport,
  deaths = deaths - (status = 'dispatched'),
  dispatched_at = NULL,
  delivery_timeout_at = NULL,
  serial_slot = NULL,
  status = 'pending'
WHERE id {in :ids}
  AND status IN ('pending', 'dispatched')
  AND transport <> :transport
  AND worker IS NULL
  AND cancel_requested_at IS NULL;

-- name: jobs_deferred
-- The jobs that a settle has set aside; see deferred_jobs.hpp. The second column is not null for a
-- duplicate of a job that has not begun. Indexes: outbox_jobs_hand_out, outbox_jobs_unique.
SELECT d.id, (
  SELECT o.id
  FROM {schema}{prefix}outbox_deliveries AS o {by_index outbox_jobs_unique_key}
  WHERE o.job = d.failure_detail AND o.{open_unique_key} = d.unique_key
    AND o.unique_key IS NOT NULL AND o.status IN ('pending', 'dispatched')
    AND o.dispatch_id IS NULL AND o.generation = 1
  LIMIT 1), d.failure_detail, d.unique_key, d.event_seq
FROM {schema}{prefix}outbox_deliveries AS d {by_index outbox_jobs_hand_out_idx}
WHERE d.status = 'pending'
  AND d.transport = 'broker'
  AND d.route = :route
ORDER BY d.available_at, d.id
LIMIT :limit OFFSET :skipped;

-- name: jobs_release_deferred
-- Gives such a job its names back. It fails if the job is a duplicate. To assign the status wakes
-- the workers. MariaDB assigns from left to right. Primary key.
UPDATE {schema}{prefix}outbox_deliveries
SET job = failure_detail,
  route = :route,
  transport = :transport,
  failure_code = '',
  failure_detail = '',
  status = 'pending'
WHERE id = :id
  AND finished_at IS NULL
  AND failure_code = :code;

-- name: jobs_delete_deferred
-- For one that is a duplicate. Primary key.
DELETE FROM {schema}{prefix}outbox_deliveries
WHERE id = :id
  AND failure_code = :code;

-- name: workers_of_queue
-- A live worker that takes a queue from the database. Index: outbox_workers_alive.
SELECT w.id
FROM {prefix}outbox_workers AS w
WHERE w.state IN ('running', 'quiet', 'stopping')
  AND instr(w.queues, :queue_json) > 0
LIMIT 1;

-- name: workers_beat
-- Registers a start of a worker, or says that it lives. One that has ended stays what it is.
-- Primary key.
INSERT INTO {prefix}outbox_workers (
  id, name, host, pid, version, queues, state, started_at, last_seen_at)
VALUES (:id, :name, :host, :pid, :version, :queues, :state, :now, :now)
{or_update id}
  version = CASE WHEN state IN ('stopped', 'dead') THEN version ELSE :version END,
  queues = CASE WHEN state IN ('stopped', 'dead') THEN queues ELSE :queues END,
  last_seen_at = CASE WHEN state IN ('stopped', 'dead') THEN last_seen_at ELSE :now END,
  state = CASE WHEN state IN ('stopped', 'dead') THEN state ELSE :state END;

-- name: workers_state
-- Whether a start of a worker lives. Primary key.
SELECT w.state
FROM {prefix}outbox_workers AS w
WHERE w.id = :id;

-- name: workers_declare_dead
-- Ends a start of a worker that was seen to be gone. Primary key.
UPDATE {prefix}outbox_workers
SET state = 'dead'
WHERE id = :id
  AND state IN ('running', 'quiet', 'stopping');

-- name: workers_silent
-- Those that workers_expire is about to end. Index: outbox_workers_alive.
SELECT w.id
FROM {prefix}outbox_workers AS w
WHERE w.state IN ('running', 'quiet', 'stopping')
  AND w.last_seen_at <= :before
{for_update};

-- name: workers_expire
-- Ends all that said nothing since a moment. Index: outbox_workers_alive.
UPDATE {prefix}outbox_workers
SET state = 'dead'
WHERE state IN ('running', 'quiet', 'stopping')
  AND last_seen_at <= :before;

-- name: workers_on_host
-- Starts on a host that live. Index: outbox_workers_alive.
SELECT w.id, w.name, w.host, w.pid, w.version, w.queues, w.state
FROM {prefix}outbox_workers AS w
WHERE w.state IN ('running', 'quiet', 'stopping')
  AND w.host = :host
ORDER BY w.last_seen_at, w.id;

-- name: workers_purgeable
-- How many of those that have ended are older and hold no attempt, as far as they are counted.
-- Index: outbox_workers_ended, and for attempts outbox_jobs_worker.
SELECT count(*)
FROM (
  SELECT 1
  FROM {schema}{prefix}outbox_workers AS w
  WHERE w.state IN ('stopped', 'dead')
    AND w.last_seen_at <= :before
    AND NOT EXISTS (
      SELECT 1
      FROM {schema}{prefix}outbox_deliveries AS d
      WHERE {holds_attempt}
        AND d.worker IS NOT NULL
        AND d.worker = w.id)
  LIMIT :limit) AS counted;

-- name: workers_purge
-- Deletes the oldest of those that have ended and hold no attempt, whose end depends on how they
-- did. Index: outbox_workers_ended, then the primary key; for attempts outbox_jobs_worker.
DELETE FROM {schema}{prefix}outbox_workers
WHERE id IN (
  SELECT oldest.id
  FROM (
    SELECT w.id
    FROM {schema}{prefix}outbox_workers AS w
    WHERE w.state IN ('stopped', 'dead')
      AND w.last_seen_at <= :before
      AND NOT EXISTS (
        SELECT 1
        FROM {schema}{prefix}outbox_deliveries AS d
        WHERE {holds_attempt}
          AND d.worker IS NOT NULL
          AND d.worker = w.id)
    ORDER BY w.last_seen_at
    LIMIT :limit
    {skip_locked}) AS oldest);

-- name: queues_return_token
-- Gives back the token of a job that was fetched and has not started. Primary keys.
UPDATE {prefix}outbox_queues
SET tokens = CASE WHEN tokens + 1 > rate_limit THEN rate_limit ELSE tokens + 1 END
WHERE queue = (SELECT d.queue FROM {prefix}outbox_deliveries AS d WHERE d.id = :id)
  AND rate_limit IS NOT NULL;
