-- Writing jobs within a larger transaction, and reading their results.

-- name: job_with_unique_key
-- A row if an open job has the key. Index: outbox_jobs_unique.
SELECT d.attempts
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.job = :job
  AND d.{open_unique_key} = :unique_key
  AND d.unique_key IS NOT NULL
  AND d.status IN ('pending', 'dispatched');

-- name: job_mark_event_routed
-- No relay has to route the event of a job that is enqueued directly. Unique index on id.
UPDATE {schema}{prefix}outbox_events
SET routed_at = :now
WHERE id = {id};

-- name: job_insert
-- The job gets the id of its event. Unique index on the event's id.
INSERT INTO {schema}{prefix}outbox_deliveries (
  id, event_seq, event_id, route, status, kind, transport, on_failed, job, queue, priority,
  available_at, retry_delays, timeout_ms, timeout_limit_ms, on_worker_death, max_deaths, serial_key,
  serial_limit, unique_key, hooks{and_slot slot})
SELECT e.id, e.seq, e.id, '@enqueue', 'pending', 'job', 'database', 'skip', :job, :queue,
  CAST(:priority AS {integer}), :available_at, :retry_delays, :timeout_ms, :timeout_limit_ms,
  :on_worker_death, CAST(:max_deaths AS {integer}), :serial_key, CAST(:serial_limit AS {integer}),
  :unique_key, :hooks{and_event_slot}
FROM {schema}{prefix}outbox_events AS e
WHERE e.id = {id};

-- name: job_fairness_key
-- Primary key.
SELECT d.fairness_key
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.id = {id};

-- name: job_set_late_options
-- Apart from job_insert, which must work on a database without these columns. Primary key.
UPDATE {schema}{prefix}outbox_deliveries
SET fairness_key = :fairness_key,
  expires_at = :expires_at
WHERE id = {id};

-- name: job_result
-- The latest generation of a job, with its result. Primary key, and the index on (event_seq, route,
-- generation).
SELECT CAST({first_job_id} AS CHAR(36)), d.status, d.failure_code, r.result
FROM {schema}{prefix}outbox_deliveries AS asked
  INNER JOIN {schema}{prefix}outbox_deliveries AS d
    ON d.event_seq = asked.event_seq AND d.route = asked.route
  LEFT JOIN {schema}{prefix}outbox_job_results AS r ON r.delivery_id = d.id
WHERE asked.id = {id}
  AND asked.kind = 'job'
ORDER BY d.generation DESC
LIMIT 1;
