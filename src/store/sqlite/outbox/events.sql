-- Events: written once, read in the order of seq, marked once, deleted after their retention.
--
-- A payload is in one of two columns.

-- name: events_insert
-- Writes one event. Unique: id, aggregate's version.
INSERT INTO {prefix}outbox_events (
  id, aggregate_type, aggregate_id, aggregate_version, type, payload, payload_bytes, content_type,
  headers, available_at, created_at)
VALUES (
  :id, :aggregate_type, :aggregate_id, :aggregate_version, :type, :payload, :payload_bytes,
  :content_type, :headers, :available_at,
  coalesce(:created_at, strftime('%Y-%m-%dT%H:%M:%f000Z', 'now')));

-- name: events_claim
-- The next events that are neither routed nor held. Index: outbox_events_unrouted, and for the
-- held rows outbox_deliveries_held. The caller stops reading at its bound of bytes.
SELECT {event_columns}
FROM {prefix}outbox_events AS e INDEXED BY {prefix}outbox_events_unrouted
WHERE e.seq > :after
  AND e.routed_at IS NULL
  AND NOT EXISTS (
    SELECT 1
    FROM {prefix}outbox_deliveries AS d
    WHERE d.event_seq = e.seq
      AND d.event_id = e.id
      AND d.status = 'held')
ORDER BY e.seq
LIMIT :limit;

-- name: events_held
-- Events that wait for a valid route, with the id of the row that holds them. Index:
-- outbox_deliveries_held, then the primary key; the plus keeps the index on id out of the plan.
SELECT {event_columns},
  d.id AS delivery_id
FROM {prefix}outbox_deliveries AS d INDEXED BY {prefix}outbox_deliveries_held
  CROSS JOIN {prefix}outbox_events AS e ON e.seq = d.event_seq AND +e.id = d.event_id
WHERE d.status = 'held'
  AND d.event_seq > :after
ORDER BY d.event_seq
LIMIT :limit;

-- name: events_last_seq
-- How far the table reaches; 0 when it is empty. Primary key.
SELECT coalesce(max(seq), 0)
FROM {prefix}outbox_events NOT INDEXED;

-- name: events_unrouted_ids
-- The events of a run of numbers that nobody has marked yet. Primary key.
-- Only here: PostgreSQL tells by RETURNING, and MariaDB has to lock them.
SELECT seq, id
FROM {prefix}outbox_events NOT INDEXED
WHERE seq BETWEEN :first AND :last
  AND routed_at IS NULL
ORDER BY seq;

-- name: events_set_routed
-- Marks a run of events that events_unrouted_ids has found in this transaction. Only the event of a job
-- is routed at its creation, so within that millisecond this adds a microsecond. Primary key.
UPDATE {prefix}outbox_events NOT INDEXED
SET routed_at = CASE created_at WHEN :now THEN replace(:now, '000Z', '001Z') ELSE :now END
WHERE seq BETWEEN :first AND :last;

-- name: events_owed
-- These events with their lengths. Those of over :max_bytes come without payload and headers.
-- Primary key.
SELECT e.seq, e.id, e.aggregate_type, e.aggregate_id, e.aggregate_version, e.type,
  CASE WHEN e.bytes <= :max_bytes THEN coalesce(e.payload, e.payload_bytes) END, e.content_type,
  CASE WHEN e.bytes <= :max_bytes THEN e.headers END, e.created_at, {event_available_at}, e.bytes
FROM (
  SELECT e.*, coalesce({byte_length e.payload}, length(e.payload_bytes), 0)
    + coalesce({byte_length e.headers}, 0) AS bytes
  FROM {prefix}outbox_events AS e {by_seq}
  WHERE e.seq {in :seqs}) AS e
ORDER BY e.seq;
