-- The jobs of one route, and the retained events that a backfill gives it.

-- name: route_jobs_last_seq
-- Primary key.
SELECT max(seq)
FROM {schema}{prefix}outbox_events;

-- name: route_jobs_rows
-- An event can have a job only once in a queue, whatever the route. The index on (event_seq, route,
-- generation).
SELECT d.event_seq, CAST(d.id AS CHAR(36)), d.status, CASE WHEN {current} THEN 1 ELSE 0 END
FROM {schema}{prefix}outbox_deliveries AS d {by_index outbox_deliveries_generation_key}
WHERE d.event_seq > :after
  AND d.event_seq <= :last
  AND d.kind = 'job'
  AND (d.route = :route OR (d.job = :job AND d.queue = :queue AND d.route <> '@enqueue'));

-- name: route_jobs_keyed
-- The same index, and the primary key.
SELECT e.seq, CAST(e.id AS CHAR(36)), e.aggregate_type, e.aggregate_id, e.type, e.headers,
  CASE WHEN d.serial_limit = 1 THEN d.serial_key END
FROM {schema}{prefix}outbox_deliveries AS d {by_index outbox_deliveries_generation_key}
  INNER JOIN {schema}{prefix}outbox_events AS e {by_seq}
    ON e.seq = d.event_seq AND e.seq >= :first AND e.seq <= :last
WHERE d.event_seq >= :first
  AND d.event_seq <= :last
  AND d.route = :route
  AND d.kind = 'job'
  AND {current}
  AND d.status NOT IN ('cancelled', 'discarded');

-- name: route_jobs_delete
-- Primary key.
DELETE FROM {schema}{prefix}outbox_deliveries
WHERE id {in :id_list};

-- name: route_jobs_delete_mariadb
-- The same. A scan of a small table would wait for the locks of writers.
DELETE d
FROM {prefix}outbox_deliveries AS d {by_id}
WHERE d.id {in :id_list};

-- name: route_backfill_selection
-- Primary key.
SELECT since_at, until_at, type, aggregate_type, aggregate_id, with_empty
FROM {schema}{prefix}outbox_replays
WHERE id = :id
  AND state = 'running'
{for_update};

-- name: route_backfill_progress
-- Primary key.
UPDATE {schema}{prefix}outbox_replays
SET done_seq = :done_seq, sent = sent + :events, leased_until = :leased_until, updated_at = {now}
WHERE id = :id
  AND state = 'running';

-- name: route_backfill_complete
-- Counted events may have got a job meanwhile. Primary key.
UPDATE {schema}{prefix}outbox_replays
SET state = 'completed', total = sent, detail = '', leased_until = {now}
WHERE id = :id
  AND state = 'running';

-- name: route_backfill_sizes
-- Bounds a page in rows and bytes. Primary key.
SELECT e.seq, CAST({headers_size} AS {integer})
FROM {schema}{prefix}outbox_events AS e {by_seq}
WHERE e.seq > :after
  AND e.seq <= :last
ORDER BY e.seq
LIMIT :limit;

-- name: route_backfill_events
-- Primary key.
SELECT e.seq, CAST(e.id AS CHAR(36)), e.aggregate_type, e.aggregate_id, e.type, e.headers,
  e.created_at, {event_available_at}, CASE WHEN {routed_at} IS NULL THEN 0 ELSE 1 END,
  CASE WHEN e.erased_at IS NULL THEN 0 ELSE 1 END
FROM {schema}{prefix}outbox_events AS e {by_seq}
WHERE e.seq > :after
  AND e.seq <= :last
ORDER BY e.seq;

-- name: route_backfill_carriers
-- The events that only carry the payload of a job, as in `carries_job`. The index on (event_seq,
-- route, generation).
SELECT d.event_seq
FROM {schema}{prefix}outbox_deliveries AS d {by_index outbox_deliveries_generation_key}
WHERE d.event_seq > :after
  AND d.event_seq <= :last
  AND (d.route = '@enqueue' OR d.id = d.event_id)
ORDER BY d.event_seq;

-- name: route_backfill_owed
-- Primary key.
SELECT first_seq, bits
FROM {schema}{prefix}outbox_owed
WHERE route = :route
  AND first_seq >= :first_seq
  AND first_seq <= :last;

-- name: route_backfill_lock_jobs
-- Primary key.
SELECT CAST(d.id AS CHAR(36))
FROM {schema}{prefix}outbox_deliveries AS d {by_id}
WHERE d.id {in :id_list}
  AND {current}
  AND d.status <> 'dispatched'
{for_update};

-- name: route_backfill_end_witness
-- The witness of jobs relies on their going only with their events. Primary key.
DELETE FROM {schema}{prefix}outbox_witnesses
WHERE subject = 'deliveries'
  AND name = 'job'
  AND last_seq <= :last
  AND is_lost = 0;

-- name: route_backfill_first_event
-- The first event that was written at or after a time, among the next ones. Primary key.
SELECT min(CASE WHEN s.created_at >= :since THEN s.seq END), max(s.seq)
FROM (
  SELECT e.seq, e.created_at
  FROM {schema}{prefix}outbox_events AS e {by_seq}
  WHERE e.seq > :after
  ORDER BY e.seq
  LIMIT 50000) AS s;

-- name: route_backfill_unaware_workers
-- The live workers that may not have read a pause yet. The table has a row for each worker.
SELECT count(*)
FROM {schema}{prefix}outbox_workers
WHERE state IN ('running', 'quiet', 'stopping')
  AND started_at <= :paused_at
  AND last_seen_at <= :read_by
  AND last_seen_at > :alive_since;
