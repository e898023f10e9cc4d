-- The places that routes keep: what they are owed, who serves them, and how their work moves.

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

-- name: places_last_rows
-- The last row of each place. Primary key.
SELECT o.route, o.first_seq, o.bits
FROM (
    SELECT route, max(first_seq) AS high
    FROM {schema}{prefix}outbox_owed
    WHERE bits <> 0
    GROUP BY route) AS t
  INNER JOIN {schema}{prefix}outbox_owed AS o ON o.route = t.route AND o.first_seq = t.high;

-- name: places_rows
-- Primary key.
SELECT first_seq, bits
FROM {schema}{prefix}outbox_owed
WHERE route = :route
  AND first_seq >= :first_seq
  AND bits <> 0
ORDER BY route, first_seq
LIMIT 500;

-- name: places_delivery_range
-- The index on (event_seq, route, generation).
SELECT coalesce((SELECT min(event_seq) FROM {schema}{prefix}outbox_deliveries WHERE event_seq > :after), 0),
  coalesce((SELECT max(event_seq) FROM {schema}{prefix}outbox_deliveries WHERE event_seq > :after), 0);

-- name: places_deliveries
-- The index on (event_seq, route, generation). Jobs have no index by route.
SELECT d.event_seq, d.kind
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.route = :route
  AND d.event_seq > :after
  AND d.event_seq <= :last
  AND d.current = {true}
  AND d.status IN ('pending', 'dispatched', 'failed')
ORDER BY d.event_seq
LIMIT 500;

-- name: places_event_size
-- Each place that is owed the event repeats it in places_event. Primary key.
SELECT CAST({headers_size} * (1 + {routes_owed_event}) AS {integer})
FROM {schema}{prefix}outbox_events AS e {by_seq}
WHERE e.seq = :seq;

-- name: places_event
-- An event with each place that is owed it. One that is newer than the row has only reused its
-- number. Primary key, and the index on first_seq.
SELECT e.seq, CAST(e.id AS CHAR(36)), e.aggregate_type, e.aggregate_id, e.type,
  e.headers, e.created_at, {event_available_at}, o.route
FROM {schema}{prefix}outbox_events AS e {by_seq}
  LEFT JOIN {schema}{prefix}outbox_owed AS o
    ON {owes_event} AND (e.created_at <= o.newest_at OR e.created_at > {now})
WHERE e.seq = :seq;

-- name: places_clear
-- Primary key.
UPDATE {schema}{prefix}outbox_owed
SET bits = bits & :kept
WHERE route = :route
  AND first_seq = :first_seq;

-- name: places_delete_empty
-- Primary key.
DELETE FROM {schema}{prefix}outbox_owed
WHERE route = :route
  AND first_seq = :first_seq
  AND bits = 0;

-- name: places_delete_later
-- Primary key.
DELETE FROM {schema}{prefix}outbox_owed
WHERE route = :route
  AND first_seq > :first_seq;

-- name: places_has_delivery
-- The index on (event_seq, route, generation).
SELECT 1
FROM {schema}{prefix}outbox_deliveries
WHERE event_seq = :seq
  AND route = :route;

-- name: places_move_delivery
-- It takes the earlier generations along. The same index.
UPDATE {schema}{prefix}outbox_deliveries
SET route = :route
WHERE event_seq = :seq
  AND route = :former;

-- name: places_delete_delivery
-- A job stays, because its queue does not need the route. The same index.
DELETE FROM {schema}{prefix}outbox_deliveries
WHERE event_seq = :seq
  AND route = :former
  AND kind = 'publish';

-- name: places_discard_deliveries
-- No relay has the lease of a side place, so none of these is in flight. The same index.
UPDATE {schema}{prefix}outbox_deliveries
SET status = 'discarded', finished_at = {now}, delivery_timeout_at = NULL
WHERE event_seq BETWEEN :first_seq AND :last_seq
  AND route = :route
  AND status IN ('pending', 'dispatched');

-- name: places_retries
-- The index of due deliveries.
SELECT count(*), coalesce(min(available_at), {now})
FROM {schema}{prefix}outbox_deliveries
WHERE route = :route
  AND kind = 'publish'
  AND current = {true}
  AND status = 'pending';

-- name: places_job
-- The last column counts the jobs that the event already has under the new name. The same index.
SELECT d.queue, coalesce(d.serial_key, ''), d.available_at, (
  SELECT count(*)
  FROM {schema}{prefix}outbox_deliveries AS o
  WHERE o.event_seq = d.event_seq
    AND o.route <> d.route
    AND (o.route = :route OR (o.job = :job AND o.queue = :queue)))
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.event_seq = :seq
  AND d.route = :former
  AND d.kind = 'job'
  AND d.current = {true};

-- name: places_line_heads
-- The first waiting jobs that a serial key has left under a route. The index of serial keys.
SELECT d.event_seq, d.available_at
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.queue = :queue
  AND {has_open_serial_key}
  AND d.{open_serial_key} = :key
  AND d.route = :route
  AND d.status = 'pending'
ORDER BY d.event_seq
LIMIT :limit;

-- name: places_set_due_time
-- The index on (event_seq, route, generation).
UPDATE {schema}{prefix}outbox_deliveries
SET available_at = :available_at
WHERE event_seq = :seq
  AND route = :route
  AND status = 'pending';

-- name: places_move_job
-- It takes the earlier generations along. The index on (event_seq, route, generation).
UPDATE {schema}{prefix}outbox_deliveries
SET route = :route, job = :job, queue = :queue, serial_key = :key
WHERE event_seq = :seq
  AND route = :former;

-- name: places_add_key
-- The same index.
UPDATE {schema}{prefix}outbox_deliveries
SET serial_key = :key, serial_limit = CAST(:serial_limit AS {integer})
WHERE event_seq = :seq
  AND route = :route
  AND status <> 'dispatched';

-- name: places_add_key_and_slot
-- A running job can have a key only with a slot. MySQL needs the derived table. The same index, and
-- outbox_jobs_serial_slot.
UPDATE {schema}{prefix}outbox_deliveries
SET serial_key = :key, serial_limit = CAST(:serial_limit AS {integer}), serial_slot = 0
WHERE event_seq = :seq
  AND route = :route
  AND status = 'dispatched'
  AND serial_key IS NULL
  AND NOT EXISTS (
    SELECT 1
    FROM (
      SELECT o.id
      FROM {schema}{prefix}outbox_deliveries AS o
      WHERE o.queue = :queue
        AND o.serial_key = :key
        AND o.serial_slot = 0
      LIMIT 1) AS running);

-- name: places_wake_job
-- A worker has put the job off because it did not know its former name. The index on (event_seq,
-- route, generation).
UPDATE {schema}{prefix}outbox_deliveries
SET available_at = {now}
WHERE event_seq = :seq
  AND route = :route
  AND status = 'pending'
  AND failure_code = 'no_handler'
  AND available_at > {now};

-- name: places_fail_job
-- The same index.
UPDATE {schema}{prefix}outbox_deliveries
SET finished_at = {now}, failure_code = 'handler_retired', status = 'failed', on_failed = 'skip',
  failure_detail = 'only the subscriber that this job route has replaced asks for the event. Discard the job, or restore the subscriber and retry it.'
WHERE event_seq = :seq
  AND route = :former
  AND status = 'pending';

-- name: places_exclude_job
-- It must not hold up the jobs that the route still asks for. The same index.
UPDATE {schema}{prefix}outbox_deliveries
SET finished_at = {now}, failure_code = 'handler_retired', status = 'failed', on_failed = 'skip',
  failure_detail = 'the filter of its route no longer matches the event. Discard the job, or retry it to run it anyway.'
WHERE event_seq = :seq
  AND route = :route
  AND status = 'pending';

-- name: places_let_pass
-- The job is about to fail. The same index.
UPDATE {schema}{prefix}outbox_deliveries
SET on_failed = 'skip'
WHERE event_seq = :seq
  AND route = :route
  AND status = 'dispatched';

-- name: places_move_failed_job
-- The same index.
UPDATE {schema}{prefix}outbox_deliveries
SET route = :route, queue = :queue, serial_key = :key
WHERE event_seq = :seq
  AND route = :former;

-- name: places_cancel_job
-- The same index.
UPDATE {schema}{prefix}outbox_deliveries
SET finished_at = {now}, cancel_requested_at = {now}, failure_code = 'cancelled',
  failure_detail = 'the subscriber has this event under its new name', status = 'cancelled'
WHERE event_seq = :seq
  AND route = :former
  AND status = 'pending';

-- name: places_add_dead_letter
-- Primary key.
INSERT INTO {schema}{prefix}outbox_deliveries (
  id, event_seq, event_id, route, ordering_key, status, on_failed, available_at, finished_at,
  failure_code, failure_detail, retry_delays, timeout_ms{and_slot slot})
SELECT {id}, e.seq, e.id, :route, :ordering_key, 'failed', 'skip', {now}, {now},
  :failure_code, :failure_detail, :retry_delays, :timeout_ms{and_event_slot}
FROM {schema}{prefix}outbox_events AS e
WHERE e.seq = :seq
{or_keep route};

-- name: partitions_bump
-- Makes the relays read their stored deliveries again. All rows.
UPDATE {schema}{prefix}outbox_partitions
SET generation = generation + 1;

-- name: places_note_gap
-- Primary key.
INSERT INTO {schema}{prefix}outbox_route_gaps (route, first_seq, last_seq, discarded_at)
VALUES (:route, :first_seq, :last_seq, {now});

-- name: backfill_events
-- The routed or unrouted events of a range, each with every route that has a delivery for it.
-- Primary key; per event the index on (event_seq, route, generation).
SELECT e.seq, CAST(e.id AS CHAR(36)), e.aggregate_type, e.aggregate_id, e.type,
  e.headers, e.created_at, {event_available_at}, d.route
FROM {schema}{prefix}outbox_events AS e {by_seq}
  LEFT JOIN {schema}{prefix}outbox_deliveries AS d ON d.event_seq = e.seq
WHERE e.seq > :after
  AND e.seq <= :last
  AND CASE WHEN {routed_at} IS NULL THEN 0 ELSE 1 END = CAST(:routed AS {integer})
ORDER BY e.seq;

-- name: backfill_sizes
-- Bounds a page in rows and bytes. Each delivery repeats its event in backfill_events. The same.
SELECT e.seq, CAST({headers_size} * (1 + (
  SELECT count(*) FROM {schema}{prefix}outbox_deliveries AS d WHERE d.event_seq = e.seq)) AS {integer})
FROM {schema}{prefix}outbox_events AS e {by_seq}
WHERE e.seq > :after
  AND e.seq <= :last
ORDER BY e.seq
LIMIT 2000;

-- name: places_owe
-- Primary key.
INSERT INTO {schema}{prefix}outbox_owed (route, first_seq, bits, newest_at)
VALUES (:route, :first_seq, :bits, :newest_at)
{or_update route, first_seq} bits = {prefix}outbox_owed.bits | :bits,
  newest_at = {greatest}({prefix}outbox_owed.newest_at, :newest_at);

-- name: places_add_job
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
