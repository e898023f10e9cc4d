-- The places that routes keep: what they are owed, who serves them, and when they lapse.

-- name: places_granted
-- 0 without the grant. The catalog.
SELECT CASE WHEN {may_read outbox_owed} THEN 1 ELSE 0 END;

-- name: places_owed
-- Reads a row for up to 60 owed events.
{owed_totals};

-- name: places_unserved
-- The table has a row for each route at most.
SELECT route
FROM {schema}{prefix}outbox_route_leases
WHERE lacked_by IS NOT NULL
  AND (leased_until IS NULL OR leased_until <= {now})
ORDER BY route;

-- name: places_leased
-- The same.
SELECT route
FROM {schema}{prefix}outbox_route_leases
WHERE leased_until > {now}
ORDER BY route;

-- name: places_have_owner
-- A row if any relay holds a lease. It reads the partitions and the routes' leases.
SELECT 1
WHERE EXISTS (SELECT 1 FROM {schema}{prefix}outbox_partitions WHERE leased_until > {now})
  OR EXISTS (SELECT 1 FROM {schema}{prefix}outbox_route_leases WHERE leased_until > {now});

-- name: places_is_owed
-- Primary key.
SELECT 1
FROM {schema}{prefix}outbox_owed
WHERE route = :route
  AND bits <> 0
LIMIT 1;

-- name: absences_list
-- The same.
SELECT route, absent_ms, counted_at
FROM {schema}{prefix}outbox_route_absences
ORDER BY route;

-- name: absences_set
-- Primary key.
INSERT INTO {schema}{prefix}outbox_route_absences (route, absent_ms, counted_at)
VALUES (:route, :absent_ms, :now)
{or_update route} absent_ms = :absent_ms, counted_at = :now;

-- name: absences_delete
-- Primary key.
DELETE FROM {schema}{prefix}outbox_route_absences
WHERE route = :route;

-- name: places_extent
-- The number of events that a route is owed, with its first and its last row. Primary key.
SELECT t.events, a.first_seq, a.bits, z.first_seq, z.bits
FROM (
    SELECT CAST(sum(events) AS {integer}) AS events, min(first_seq) AS low, max(first_seq) AS high
    FROM {schema}{prefix}outbox_owed
    WHERE route = :route
      AND bits <> 0) AS t
  INNER JOIN {schema}{prefix}outbox_owed AS a ON a.route = :route AND a.first_seq = t.low
  INNER JOIN {schema}{prefix}outbox_owed AS z ON z.route = :route AND z.first_seq = t.high;

-- name: places_delete
-- Primary key.
DELETE FROM {schema}{prefix}outbox_owed
WHERE route = :route;

-- name: partitions_bump
-- Makes the relays read their stored deliveries again. All rows.
UPDATE {schema}{prefix}outbox_partitions
SET generation = generation + 1;

-- name: places_note_gap
-- Primary key.
INSERT INTO {schema}{prefix}outbox_route_gaps (route, first_seq, last_seq, discarded_at)
VALUES (:route, :first_seq, :last_seq, {now});

-- name: backfill_last_seq
-- Primary key.
SELECT max(seq)
FROM {schema}{prefix}outbox_events;

-- name: backfill_events
-- The next events, each with whether an app has routed it without the route. Primary key; per event
-- the index on (event_seq, route, generation).
SELECT e.seq, CAST(e.id AS CHAR(36)), e.aggregate_type, e.aggregate_id, e.type,
  e.headers, e.created_at, {event_available_at},
  CASE WHEN {routed_at} IS NOT NULL AND (
    SELECT count(*)
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.event_seq = e.seq
      AND (d.route = :route OR d.route = '@enqueue')) = 0 THEN 1 ELSE 0 END
FROM {schema}{prefix}outbox_events AS e {by_seq}
WHERE e.seq > :after
  AND e.seq <= :last
ORDER BY e.seq;

-- name: backfill_sizes
-- Bounds a page in rows and bytes. Primary key.
SELECT e.seq, {headers_size}
FROM {schema}{prefix}outbox_events AS e {by_seq}
WHERE e.seq > :after
  AND e.seq <= :last
ORDER BY e.seq
LIMIT 2000;

-- name: backfill_owe
-- Primary key.
INSERT INTO {schema}{prefix}outbox_owed (route, first_seq, bits, newest_at)
VALUES (:route, :first_seq, :bits, :newest_at)
{or_update route, first_seq} bits = {prefix}outbox_owed.bits | :bits,
  newest_at = {greatest}({prefix}outbox_owed.newest_at, :newest_at);

-- name: backfill_job
-- A job whose unique key is taken is left out. Primary key.
INSERT INTO {schema}{prefix}outbox_deliveries (
  id, event_seq, event_id, route, status, kind, transport, on_failed, job, queue, priority,
  available_at, finished_at, failure_code, failure_detail, retry_delays, timeout_ms,
  timeout_limit_ms, on_worker_death, max_deaths, serial_key, serial_limit, unique_key, fairness_key,
  expires_at, hooks{and_slot slot})
SELECT {id}, e.seq, e.id, :route, :status, 'job', :transport, :on_failed, :job, :queue,
  CAST(:priority AS {integer}), :available_at, :finished_at, :failure_code, :failure_detail,
  :retry_delays, :timeout_ms, :timeout_limit_ms, :on_worker_death, CAST(:max_deaths AS {integer}),
  :serial_key, CAST(:serial_limit AS {integer}), :unique_key, :fairness_key, :expires_at,
  :hooks{and_event_slot}
FROM {schema}{prefix}outbox_events AS e
WHERE e.seq = :seq
{or_keep route};
