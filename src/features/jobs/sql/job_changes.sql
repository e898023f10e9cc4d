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
-- A finished job with its event. The expiry is left out, because an operator wants this job to run.
-- Primary keys.
SELECT d.job, d.queue, d.priority, d.serial_key, d.serial_limit, d.unique_key, d.fairness_key,
  d.max_deaths, d.timeout_limit_ms, d.timeout_ms, d.on_worker_death, d.retry_delays, d.hooks,
  d.route, d.transport, d.on_failed, e.type, e.content_type, e.aggregate_type, e.aggregate_id,
  e.headers, e.payload, e.payload_bytes, e.erased_at
FROM {schema}{prefix}outbox_deliveries AS d
  INNER JOIN {schema}{prefix}outbox_events AS e ON e.seq = d.event_seq
WHERE d.id = {id};
