-- What keeps a delivery or a job from moving, and an operator's changes of a pending delivery.

-- name: deliveries_head
-- The first open delivery before this one in its order. The indexes on ordering_key.
SELECT CAST(d.id AS CHAR(36)), CAST(d.event_id AS CHAR(36)), d.event_seq, d.status, d.failure_code
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.route = :route
  AND d.ordering_key = :ordering_key
  AND d.event_seq < :seq
  AND {current}
  AND (d.status IN ('pending', 'dispatched') OR (d.status = 'failed' AND d.on_failed = 'halt'))
  AND d.kind = 'publish'
ORDER BY d.event_seq
LIMIT 1;

-- name: jobs_ahead
-- The jobs of a serial key that run, or wait before this one. The index on the serial key.
SELECT CAST(d.id AS CHAR(36)), CAST(d.event_id AS CHAR(36)), d.event_seq, d.status, d.failure_code
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.serial_key IS NOT NULL
  AND d.status IN ('pending', 'dispatched')
  AND d.queue = :queue
  AND d.{open_serial_key} = :serial_key
  AND (d.status = 'dispatched' OR d.event_seq < :seq OR (d.event_seq = :seq AND d.id < {id}))
ORDER BY d.event_seq, d.id
LIMIT :limit;

-- name: jobs_halted_by
-- The first dead letter that holds up this job's serial key. The index of dead letters, or on SQLite
-- that of halted jobs.
SELECT CAST(d.id AS CHAR(36)), CAST(d.event_id AS CHAR(36)), d.event_seq, d.status, d.failure_code
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.status = 'failed'
  AND d.on_failed = 'halt'
  AND {current}
  AND d.serial_key = :serial_key
  AND d.queue = :queue
  AND d.event_seq < :seq
ORDER BY d.event_seq
LIMIT 1;

-- name: queues_state
-- Primary key.
SELECT paused_at, paused_by, reason, CAST(rate_limit AS {integer})
FROM {schema}{prefix}outbox_queues
WHERE queue = :queue;

-- name: sagas_stuck
-- Reads all instances, and only the columns that the role `monitor` may read.
SELECT saga, state, stuck_reason, count(*)
FROM {schema}{prefix}saga_instances
WHERE stuck_reason <> ''
  OR (next_timer_at < :overdue AND saga NOT IN ({queued_sagas}))
GROUP BY saga, state, stuck_reason
ORDER BY saga, state, stuck_reason;

-- name: sagas_crashing
-- The role `monitor` may not read a saga's id. Indexes: those of pending and of running jobs.
SELECT c.saga, count(*)
FROM ({crashing_turns}) AS c
GROUP BY c.saga
ORDER BY c.saga;

-- name: partitions_lock
-- A relay locks these rows in the same order before it changes deliveries. Primary key.
SELECT p.token
FROM {schema}{prefix}outbox_partitions AS p
ORDER BY p.partition
{for_update};

-- name: deliveries_event
-- Primary keys.
SELECT e.seq, e.type
FROM {schema}{prefix}outbox_deliveries AS d
  INNER JOIN {schema}{prefix}outbox_events AS e ON e.seq = d.event_seq
WHERE d.id = {id};

-- name: deliveries_state
-- Primary keys.
SELECT d.status, d.kind, e.available_at
FROM {schema}{prefix}outbox_deliveries AS d
  LEFT JOIN {schema}{prefix}outbox_events AS e ON e.seq = d.event_seq
WHERE d.id = {id};

-- name: deliveries_given_up
-- The index on (event_seq, route, generation).
SELECT d.route, d.kind, d.finished_at
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.event_seq = :seq
  AND {current}
  AND d.status IN ('discarded', 'cancelled');

-- name: deliveries_discard_pending
-- Primary key.
UPDATE {schema}{prefix}outbox_deliveries
SET status = 'discarded', finished_at = :now
WHERE id = {id}
  AND status = 'pending';

-- name: deliveries_make_due
-- Primary key.
UPDATE {schema}{prefix}outbox_deliveries
SET available_at = :now
WHERE id = {id}
  AND status = 'pending'
  AND available_at > :now;

-- name: routes_owed_event
-- Primary key; index on first_seq.
SELECT owing.route, e.available_at
FROM {schema}{prefix}outbox_events AS e
  INNER JOIN {schema}{prefix}outbox_owed AS owing ON {owes_event}
WHERE e.seq = :seq;

-- name: deliveries_store_owed
-- Gives an owed event the row that is then discarded. Primary key.
INSERT INTO {schema}{prefix}outbox_deliveries (
  id, event_seq, event_id, route, status, available_at, retry_delays, timeout_ms, on_failed,
  failure_code, failure_detail{and_slot slot})
SELECT {id}, e.seq, e.id, :route, 'pending', {now}, '[]', 0, 'skip', '', ''{and_event_slot}
FROM {schema}{prefix}outbox_events AS e
WHERE e.seq = :seq;

-- name: owed_keep_bits
-- Primary key.
UPDATE {schema}{prefix}outbox_owed
SET bits = bits & :kept
WHERE route = :route
  AND first_seq = :first_seq;

-- name: owed_delete_if_empty
-- Primary key.
DELETE FROM {schema}{prefix}outbox_owed
WHERE route = :route
  AND first_seq = :first_seq
  AND bits = 0;

-- name: route_gaps_at
-- The table has a row for each time that a route was retired.
SELECT route, discarded_at
FROM {schema}{prefix}outbox_route_gaps
WHERE first_seq <= :seq
  AND last_seq >= :seq
  AND discarded_at >= :routed_at;

-- name: held_events_read
-- The index of held deliveries, then the primary key.
SELECT d.event_seq, e.type, CAST(d.id AS CHAR(36))
FROM {schema}{prefix}outbox_deliveries AS d
  INNER JOIN {events_of_deliveries} AS e ON e.seq = d.event_seq
WHERE d.status = 'held'
  AND d.event_seq > :after
ORDER BY d.event_seq
LIMIT :limit;

-- name: held_events_owed
-- Each row of outbox_owed has at least one event. Primary keys.
SELECT e.seq, e.type, ''
FROM (
    SELECT first_seq, bits
    FROM {schema}{prefix}outbox_owed
    WHERE route = :route
      AND first_seq >= :first_seq
      AND bits <> 0
    ORDER BY first_seq
    LIMIT :rows) AS o
  INNER JOIN {schema}{prefix}outbox_events AS e
    ON e.seq >= o.first_seq AND e.seq < o.first_seq + 60 AND ((o.bits >> {bit_of_event}) & 1) = 1
WHERE e.seq > :after
ORDER BY o.first_seq, e.seq
LIMIT :limit;

-- name: events_route_held
-- Primary key.
UPDATE {schema}{prefix}outbox_events {by_primary_key}
SET routed_at = {now}
WHERE seq {in :seq_list}
  AND routed_at IS NULL;

-- name: deliveries_discard_held
-- Only a held delivery has no route. Primary key.
UPDATE {schema}{prefix}outbox_deliveries {by_id}
SET route = :route, status = 'discarded', finished_at = {now}, failure_code = 'no_route',
  failure_detail = 'no subscriber and no route has matched the event'
WHERE id {in :id_list}
  AND status IN ('held', 'pending');
