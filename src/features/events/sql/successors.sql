-- What has run behind a dead letter. See successors.hpp.

-- name: successors_keys
-- The dead letters of a range that have a key. A route that halts has sent nothing behind its own,
-- but a job can have been passed before it failed, or by an older worker. The index of dead letters.
SELECT CAST(d.id AS CHAR(36)), d.event_seq,
  CASE d.kind WHEN 'job' THEN d.serial_key ELSE d.ordering_key END, d.queue, d.route
FROM {schema}{prefix}outbox_deliveries AS d {by_failed_index}
WHERE d.status = 'failed'
  AND {current}
  AND d.event_seq >= :low
  AND d.event_seq <= :high
  AND (d.serial_key IS NOT NULL OR (d.ordering_key IS NOT NULL AND d.on_failed <> 'halt'));

-- name: successors_jobs_end
-- The last seq of the next slice. The unique index on (event_seq, route, generation).
SELECT max(slice.event_seq)
FROM (
  SELECT d.event_seq
  FROM {schema}{prefix}outbox_deliveries AS d
  WHERE d.event_seq > :after
  ORDER BY d.event_seq
  LIMIT :rows) AS slice;

-- name: successors_jobs
-- The jobs of a slice that have a serial key and have started. The same index.
SELECT CAST(d.id AS CHAR(36)), d.event_seq, d.serial_key, d.queue, d.route
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.event_seq > :after
  AND d.event_seq <= :last
  AND {current}
  AND length(d.serial_key) > 0
  AND (length(:key) = 0 OR coalesce(d.serial_key, '') = :key)
  AND (
    d.status IN ('dispatched', 'completed', 'failed')
    OR d.attempts + d.snoozes + d.interruptions + d.deaths > 0
    OR d.dispatched_at IS NOT NULL
    OR d.generation > 1);

-- name: successors_events_end
-- The last seq of the next slice. Primary key.
SELECT max(slice.seq)
FROM (
  SELECT e.seq
  FROM {schema}{prefix}outbox_events AS e
  WHERE e.seq > :after
  ORDER BY e.seq
  LIMIT :rows) AS slice;

-- name: successors_events
-- The events of a slice that the route has tried to send, or has no row for and is not owed. The
-- caller compares the key exactly, and applies the route's filter. Primary keys, and the unique index
-- on (event_seq, route, generation).
SELECT e.seq, e.type, e.aggregate_type, e.aggregate_id, CAST(d.id AS CHAR(36))
FROM {schema}{prefix}outbox_events AS e
  LEFT JOIN {schema}{prefix}outbox_deliveries AS d
    ON d.event_seq = e.seq AND d.event_seq > :after AND d.event_seq <= :last
      AND d.route = :route AND {current}
WHERE e.seq > :after
  AND e.seq <= :last
  AND (length(:key) = 0 OR {find}(:key, e.aggregate_id) > 0)
  AND CASE
    WHEN d.id IS NOT NULL
      THEN d.status IN ('dispatched', 'completed', 'failed') OR d.attempts > 0 OR d.generation > 1
    ELSE {routed_at} IS NOT NULL
      AND (
        SELECT count(*)
        FROM {schema}{prefix}outbox_owed AS owing
        WHERE owing.route = :route AND {owes_event}) = 0
      AND (
        SELECT count(*)
        FROM {schema}{prefix}outbox_deliveries AS j
        WHERE j.event_seq = e.seq AND j.route = '@enqueue') = 0
  END;
