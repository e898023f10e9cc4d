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

-- name: partitions_lock
-- A relay locks these rows in the same order before it changes deliveries. Primary key.
SELECT p.token
FROM {schema}{prefix}outbox_partitions AS p
ORDER BY p.partition
{for_update};

-- name: partitions_bump
-- Makes the relays read their stored deliveries again. All rows.
UPDATE {schema}{prefix}outbox_partitions
SET generation = generation + 1;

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
