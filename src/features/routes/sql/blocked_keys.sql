-- The serial keys that wait for a retry or for a halted dead letter; see blocked_keys.hpp.

-- piece: has_failed_before
d.attempts > 0 AND d.failure_code NOT IN ('', 'interrupted')

-- piece: blocking_columns
d.id, d.generation, d.event_seq, d.route, d.queue, d.job, d.serial_key, d.serial_limit, d.status,
  d.attempts, d.failure_code, substr(d.failure_detail, 1, 200) AS failure_detail, d.available_at

-- piece: failed_with_key
-- Indexes: that of dead letters, and outbox_jobs_serial.
SELECT halted.*
FROM (
  SELECT {{blocking_columns}}
  FROM {schema}{prefix}outbox_deliveries AS d {by_failed_index}
  WHERE d.status = 'failed' AND {current} AND d.on_failed = 'halt' AND d.serial_key IS NOT NULL
  LIMIT :rows) AS halted
UNION ALL
SELECT retried.*
FROM (
  SELECT {{blocking_columns}}
  FROM {schema}{prefix}outbox_deliveries AS d {only_by_index outbox_jobs_serial}
  WHERE {has_open_serial_key} AND {{has_failed_before}}
  LIMIT :rows) AS retried

-- piece: blocking_jobs
-- One job for each key. Retries block a key only if they take all of its places.
SELECT ranked.*
FROM (
  SELECT f.*, count(*) OVER () AS examined,
    count(*) OVER (PARTITION BY f.queue, f.serial_key) AS of_key,
    row_number() OVER (
      PARTITION BY f.queue, f.serial_key
      ORDER BY CASE f.status WHEN 'failed' THEN 0 ELSE 1 END, f.event_seq) AS place
  FROM ({{failed_with_key}}) AS f) AS ranked
WHERE ranked.place = 1
  AND (ranked.status = 'failed' OR ranked.of_key >= ranked.serial_limit)

-- piece: jobs_behind
-- PostgreSQL would take the index of pending jobs if it could see the status.
FROM {schema}{prefix}outbox_deliveries AS d {only_by_index outbox_jobs_serial}
WHERE {has_open_serial_key} AND d.queue = b.queue AND d.{open_serial_key} = b.serial_key
  AND d.event_seq >= b.event_seq
  AND CASE WHEN d.status = 'pending' AND d.available_at <= :now AND NOT ({{has_failed_before}})
    THEN 1 ELSE 0 END = 1

-- name: keys_blocked
-- Each job that holds up due jobs, with their number and their first due time. It reads the dead
-- letters and the open jobs that have a key, until it has :rows failed jobs of each kind, and then
-- the jobs of their keys. Indexes: that of dead letters, and outbox_jobs_serial.
SELECT b.route, b.queue, b.job, b.status,
  CAST(CASE b.generation WHEN 1 THEN b.id ELSE (
    SELECT g.id
    FROM {schema}{prefix}outbox_deliveries AS g
    WHERE g.event_seq = b.event_seq AND g.route = b.route AND g.generation = 1) END AS CHAR(36)),
  CAST(b.id AS CHAR(36)), b.serial_key, CAST(b.attempts AS {integer}), b.failure_code,
  b.failure_detail, b.available_at, (SELECT count(*) {{jobs_behind}}),
  (SELECT min(d.available_at) {{jobs_behind}}), b.examined
FROM ({{blocking_jobs}}) AS b
WHERE (SELECT 1 {{jobs_behind}} LIMIT 1) = 1;

-- piece: due_columns
d.route, d.queue, d.job, d.serial_key, d.attempts, d.failure_code, d.available_at

-- name: keys_due_jobs
-- The blocked jobs, and the first due time of the others. It reads the due jobs once, as the other
-- counts do. Indexes: those of the fetch, and as keys_blocked.
SELECT j.route, j.queue, j.job, count(CASE j.is_blocked WHEN 1 THEN 1 END),
  min(CASE j.is_blocked WHEN 0 THEN j.available_at END)
FROM (
  SELECT d.route, d.queue, d.job, d.available_at,
    CASE WHEN d.serial_key IS NULL OR ({{has_failed_before}}) THEN 0
      WHEN {queue_and_key d} IN (
        SELECT held.name
        FROM (SELECT {queue_and_key b} AS name FROM ({{blocking_jobs}}) AS b LIMIT :keys) AS held)
      THEN 1 ELSE 0 END AS is_blocked
  FROM (
    SELECT {{due_columns}}
    FROM {schema}{prefix}outbox_deliveries AS d {only_by_index outbox_jobs_take}
    WHERE d.status = 'pending' AND d.transport = 'database' AND d.available_at <= :now
    UNION ALL
    SELECT {{due_columns}}
    FROM {schema}{prefix}outbox_deliveries AS d {only_by_index outbox_jobs_hand_out}
    WHERE d.status = 'pending' AND d.transport = 'broker' AND d.available_at <= :now) AS d) AS j
GROUP BY j.route, j.queue, j.job;

-- name: keys_blocking_error
-- The type and the beginning of the message of a row's latest failure. Primary keys.
SELECT r.type, substr(r.message, 1, 200)
FROM {schema}{prefix}outbox_job_failures AS f
  LEFT JOIN {schema}{prefix}outbox_job_errors AS r
    ON r.delivery_id = f.delivery_id AND r.dispatch_id = f.dispatch_id
WHERE f.delivery_id = {id}
ORDER BY f.attempt DESC
LIMIT 1;
