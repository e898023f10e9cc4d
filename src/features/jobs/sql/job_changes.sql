-- Changing many jobs in one transaction. Each statement checks the job's state again.

-- name: job_cancel
-- Ends a waiting job, or asks a running one to stop. MariaDB assigns from left to right, so status
-- is last. Primary key.
UPDATE {schema}{prefix}outbox_deliveries
SET finished_at = CASE status WHEN 'pending' THEN {now} END,
  failure_code = CASE status WHEN 'pending' THEN 'cancelled' ELSE failure_code END,
  failure_detail = CASE status WHEN 'pending' THEN '' ELSE failure_detail END,
  cancel_requested_at = {now},
  status = CASE status WHEN 'pending' THEN 'cancelled' ELSE status END
WHERE id = {id}
  AND (status = 'pending' OR (status = 'dispatched' AND cancel_requested_at IS NULL));

-- name: job_make_due
-- For a job that waits for its retry. Primary key.
UPDATE {schema}{prefix}outbox_deliveries
SET available_at = {now}
WHERE id = {id}
  AND status = 'pending'
  AND available_at > {now};

-- name: job_to_rerun
-- A finished job with its event. Primary keys.
SELECT d.job, d.unique_key, e.type, e.aggregate_type, e.aggregate_id, e.content_type, e.headers,
  e.payload, e.payload_bytes
FROM {schema}{prefix}outbox_deliveries AS d
  INNER JOIN {schema}{prefix}outbox_events AS e ON e.seq = d.event_seq
WHERE d.id = {id};

-- name: job_insert_copy
-- Gives the new event :id a job with the options of the row :original. Primary key, and the unique
-- index on the event's id.
INSERT INTO {schema}{prefix}outbox_deliveries (
  id, event_seq, event_id, route, status, kind, transport, on_failed, job, queue, priority,
  available_at, retry_delays, timeout_ms, timeout_limit_ms, on_worker_death, max_deaths, serial_key,
  serial_limit, unique_key, hooks{and_slot slot})
SELECT e.id, e.seq, e.id, d.route, 'pending', 'job', d.transport, d.on_failed, d.job, d.queue,
  d.priority, {now}, d.retry_delays, d.timeout_ms, d.timeout_limit_ms, d.on_worker_death,
  d.max_deaths, d.serial_key, d.serial_limit, d.unique_key, d.hooks{and_event_slot}
FROM {schema}{prefix}outbox_events AS e
  CROSS JOIN {schema}{prefix}outbox_deliveries AS d
WHERE e.id = {id}
  AND d.id = {uuid :original};
