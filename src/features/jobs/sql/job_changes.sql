-- Changing a set of jobs in one transaction. The jobs whose state still fits are locked first, so that
-- the audit log names exactly those that are changed.

-- name: job_cancel_lock
-- Primary key.
SELECT CAST(d.id AS CHAR(36))
FROM {schema}{prefix}outbox_deliveries AS d {by_id}
WHERE d.id {in :id_list}
  AND (d.status = 'pending' OR (d.status = 'dispatched' AND d.cancel_requested_at IS NULL))
{for_update};

-- name: job_known_ids
-- Jobs and deliveries in any state. Primary key.
SELECT CAST(d.id AS CHAR(36))
FROM {schema}{prefix}outbox_deliveries AS d {by_id}
WHERE d.id {in :id_list};

-- name: job_cancel
-- Ends waiting jobs, and asks running ones to stop. MariaDB assigns from left to right, so status is
-- last. Primary key.
UPDATE {schema}{prefix}outbox_deliveries {by_id}
SET finished_at = CASE status WHEN 'pending' THEN {now} END,
  failure_code = CASE status WHEN 'pending' THEN 'cancelled' ELSE failure_code END,
  failure_detail = CASE status WHEN 'pending' THEN '' ELSE failure_detail END,
  cancel_requested_at = {now},
  status = CASE status WHEN 'pending' THEN 'cancelled' ELSE status END
WHERE id {in :id_list};

-- name: job_retry_lock
-- The jobs that wait for their retry. Primary key.
SELECT CAST(d.id AS CHAR(36))
FROM {schema}{prefix}outbox_deliveries AS d {by_id}
WHERE d.id {in :id_list}
  AND d.status = 'pending'
  AND d.available_at > {now}
{for_update};

-- name: job_retry
-- Primary key.
UPDATE {schema}{prefix}outbox_deliveries {by_id}
SET available_at = {statement_time}
WHERE id {in :id_list};

-- name: job_audit
-- A line for each job, newest first. Primary key, and the index on (event_seq, route, generation).
INSERT INTO {schema}{prefix}postrider_audit (at, who, action, object, reason, detail)
SELECT {now}, :who, :action, CAST({first_job_id} AS CHAR(36)), :reason, :detail
FROM {schema}{prefix}outbox_deliveries AS d {by_id}
WHERE d.id {in :id_list}
ORDER BY d.event_seq DESC, d.route DESC;

-- name: job_rerun_events
-- The events that only carry finished jobs, oldest first, each with whether an open job has the
-- unique key. Primary keys; outbox_jobs_unique.
SELECT CAST(d.id AS CHAR(36)), d.job, d.unique_key,
  (
    SELECT count(*)
    FROM {schema}{prefix}outbox_deliveries AS o
    WHERE o.job = d.job
      AND o.{open_unique_key} = d.unique_key
      AND o.unique_key IS NOT NULL
      AND o.status IN ('pending', 'dispatched')),
  e.type, e.content_type, e.aggregate_type, e.aggregate_id, e.headers, e.payload, e.payload_bytes,
  e.erased_at
FROM {schema}{prefix}outbox_deliveries AS d {by_id}
  INNER JOIN {schema}{prefix}outbox_events AS e ON e.seq = d.event_seq
WHERE d.id {in :id_list}
  AND (d.route = '@enqueue' OR {first_job_id} = d.event_id)
ORDER BY d.event_seq, d.route;

-- name: job_rerun_routed
-- The other finished jobs, which routes have made. The same indexes.
SELECT CAST(d.id AS CHAR(36)), CAST({first_job_id} AS CHAR(36)), d.route, e.seq,
  CAST(e.id AS CHAR(36)), e.aggregate_type, e.aggregate_id, e.type, e.headers,
  CASE WHEN e.erased_at IS NULL THEN 0 ELSE 1 END,
  (
    SELECT count(*)
    FROM {schema}{prefix}outbox_deliveries AS o
    WHERE o.job = d.job
      AND o.{open_unique_key} = d.unique_key
      AND o.unique_key IS NOT NULL
      AND o.status IN ('pending', 'dispatched')),
  d.job, d.queue, d.transport, d.on_failed, d.retry_delays, d.on_worker_death, d.priority,
  d.timeout_ms, d.timeout_limit_ms, d.max_deaths, d.serial_key, d.unique_key, d.fairness_key,
  d.hooks, d.serial_limit
FROM {schema}{prefix}outbox_deliveries AS d {by_id}
  INNER JOIN {schema}{prefix}outbox_events AS e ON e.seq = d.event_seq
WHERE d.id {in :id_list}
  AND d.route <> '@enqueue'
  AND {first_job_id} <> d.event_id
ORDER BY d.event_seq, d.route;

-- piece: rerun_pairs
-- Pairs each finished job `d` with the copy `e` of its event. The copies were written in the order of
-- the jobs, and have the ids :new_id_list.
(
    SELECT id, row_number() OVER (ORDER BY event_seq, route) AS place
    FROM {schema}{prefix}outbox_deliveries {by_id}
    WHERE id {in :id_list}) AS originals
  INNER JOIN (
    SELECT seq, row_number() OVER (ORDER BY seq) AS place
    FROM {schema}{prefix}outbox_events {by_index outbox_events_id_key}
    WHERE id {in :new_id_list}) AS copies ON copies.place = originals.place
  INNER JOIN {schema}{prefix}outbox_deliveries AS d {by_id} ON d.id = originals.id
  INNER JOIN {schema}{prefix}outbox_events AS e {by_seq} ON e.seq = copies.seq

-- name: job_rerun
-- A new job has the id of its event. The expiry is left out, because an operator wants this job to
-- run. Primary keys, and the unique index on the event's id.
INSERT INTO {schema}{prefix}outbox_deliveries (
  id, event_seq, event_id, route, status, retry_delays, timeout_ms, on_failed, available_at, kind,
  job, queue, transport, priority, serial_key, serial_limit, unique_key, on_worker_death,
  max_deaths, timeout_limit_ms, hooks, fairness_key{and_slot slot})
SELECT e.id, e.seq, e.id, d.route, 'pending', d.retry_delays, d.timeout_ms, d.on_failed,
  {statement_time}, 'job', d.job, d.queue, d.transport, d.priority, d.serial_key, d.serial_limit,
  d.unique_key, d.on_worker_death, d.max_deaths, d.timeout_limit_ms, d.hooks,
  d.fairness_key{and_event_slot}
FROM {{rerun_pairs}};

-- name: job_rerun_audit
-- The same indexes.
INSERT INTO {schema}{prefix}postrider_audit (at, who, action, object, reason, detail)
SELECT {now}, :who, 'job_rerun', CAST({first_job_id} AS CHAR(36)), :reason, CAST(e.id AS CHAR(36))
FROM {{rerun_pairs}}
ORDER BY e.seq;
